#include "harness/core/report/run_report.h"

#include <absl/strings/escaping.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <memory>
#include <span>
#include <utility>

#include "harness/core/journal/paths.h"
#include "harness/core/journal/payloads.h"
#include "harness/core/report/pages.h"
#include "harness/core/report/partition_samples.h"
#include "harness/core/report/usual_conditions.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/core/text/text.h"
#include "harness/core/timeline/delivery_lines.h"
#include "harness/core/timeline/timeline.h"
#include "sim/cluster/replication.h"
#include "sim/formats/compression/compression.h"
#include "sim/formats/schema/schema_text.h"

namespace wt::harness {
namespace {

using Form = ReportOptions::Form;

constexpr std::size_t kEventsInChunk = 512;

// Appends to JSON text without building a document first: there may be a million events.
class Text {
 public:
  Text& raw(std::string_view text) {
    out_ += text;
    return *this;
  }
  Text& number(std::int64_t value) {
    char digits[24];
    const auto [end, error] = std::to_chars(std::begin(digits), std::end(digits), value);
    out_.append(digits, error == std::errc() ? end : digits);
    return *this;
  }
  Text& text(std::string_view value) {
    schema::append_json_string(out_, value);
    return *this;
  }
  std::string take() { return std::exchange(out_, {}); }

 private:
  std::string out_;
};

// Packed for a page: it unpacks what it shows.
std::string packed(const std::string& text) {
  const std::vector<std::uint8_t> bytes = formats::compress(
      formats::Codec::kGzip, {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
  return absl::Base64Escape({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

// Every text once.
class Texts {
 public:
  std::int64_t index(const std::string& text) {
    const auto [place, is_new] = numbers_.emplace(text, numbers_.size());
    if (is_new) all_.push_back(&place->first);
    return static_cast<std::int64_t>(place->second);
  }
  void append_to(Text& out) const {
    out.raw("[");
    for (std::size_t i = 0; i < all_.size(); ++i) out.raw(i == 0 ? "" : ",").text(*all_[i]);
    out.raw("]");
  }

 private:
  std::map<std::string, std::size_t> numbers_;
  std::vector<const std::string*> all_;
};

void append_samples(Text& out, const PartitionSamples& samples, TimeNs start_ns) {
  out.raw("[");
  bool first = true;
  for (const auto& [name, series] : samples.series()) {
    const std::vector<PartitionSamples::Point>& points = series.points;
    out.raw(first ? "" : ",").raw("{\"name\":").text(name.first + "-" + std::to_string(name.second));
    out.raw(",\"points\":[");
    for (std::size_t i = 0; i < points.size(); ++i) {
      out.raw(i == 0 ? "[" : ",[").number((points[i].time_ns - start_ns) / kMicrosecond_ns);
      for (const std::int64_t value : points[i].values) out.raw(",").number(value);
      out.raw("]");
    }
    out.raw("]}");
    first = false;
  }
  out.raw("]");
}

// What the entries of a recording say by themselves.
struct Outline {
  JournalHead head;
  TimeNs end_ns = 0;
};

Outline outline_of(JournalReader journal) {
  Outline out{journal.head(), journal.head().epoch_ns};
  for (Entry entry; journal.next(entry);) out.end_ns = entry.time_ns;
  return out;
}

// A replay that a timeline has observed.
class ObservedRun final : public OutputReceiver {
 public:
  ObservedRun(SimulatedCluster& simulated, const JournalReader& journal, const ReportOptions& options)
      : outline_(outline_of(journal)),
        timeline_(
            simulated,
            {.most_events = options.most_events, .requests = true, .in_full = options.form == Form::page}) {
    if (options.form == Form::page) samples_ = std::make_unique<PartitionSamples>(simulated.cluster());
    ReplayOptions replay_options;
    replay_options.outputs = this;
    replay_options.on_input = [this](const Entry& input) { on_input(input); };
    result_ = replay_on(simulated, journal, replay_options);
    end_advance();
    timeline_.give_up_lost();
    troubles_ = timeline_.diagnose(diagnosis::kAtTheEnd);
    if (!troubles_.empty() && options.usual_run)
      troubles_ = timeline_.diagnose(diagnosis::kAtTheEnd, conditions_in(options.usual_run()));
    deliveries_ = delivery_lines(simulated.cluster());
    if (const cluster::Replication* const replication = simulated.cluster().replication()) {
      for (const auto& loss : replication->oracle().losses()) lost_acknowledged_ += loss.acknowledged;
    }
    for (const ResponseDifference& difference : result_.responses.listed) {
      TimelineEvent& event = timeline_.events().add(TimelineEvent::Kind::replay, "replay", difference.text);
      event.time_ns = event.last_ns = difference.time_ns;
    }
  }

  void on_outputs(std::vector<Output>&) override { take_turn(); }

  const Outline& outline() const noexcept { return outline_; }
  const EventList& events() const noexcept { return timeline_.events(); }
  const PartitionSamples& samples() const noexcept { return *samples_; }
  const ReplayResult& result() const noexcept { return result_; }
  std::int64_t lost_acknowledged() const noexcept { return lost_acknowledged_; }
  const std::vector<diagnosis::Trouble>& troubles() const noexcept { return troubles_; }
  const std::vector<std::string>& deliveries() const noexcept { return deliveries_; }
  std::string notice() const { return printable(other_release_notice(result_)); }
  std::string problem() const {
    if (result_.difference && result_.made_by.empty()) return printable(result_.difference->text);
    return result_.complete ? "" : printable(result_.problem);
  }

 private:
  void on_input(const Entry& input) {
    AdvancePayload advance;
    if (input.kind == EntryKind::advance && decode(input.payload.bytes(), advance))
      advance_ = timeline_.add_advance(advance.by_ns);
    if (input.kind == EntryKind::jump_ended) end_advance();
    // A run without sockets has no outputs.
    if (input.kind == EntryKind::execute || input.kind == EntryKind::advance) take_turn();
  }
  void take_turn() {
    if (++turns_ % 64 == 0) timeline_.give_up_lost();
  }
  void end_advance() { timeline_.end_advance(std::exchange(advance_, {})); }

  Outline outline_;
  Timeline timeline_;
  Timeline::Advance advance_;                  // the latest one
  std::unique_ptr<PartitionSamples> samples_;  // Only a page has them.
  ReplayResult result_;
  std::vector<diagnosis::Trouble> troubles_;
  std::vector<std::string> deliveries_;
  std::int64_t lost_acknowledged_ = 0;
  std::uint64_t turns_ = 0;
};

std::vector<const TimelineEvent*> in_order(const EventList& list, TimeNs (*time_of)(const TimelineEvent&)) {
  std::vector<const TimelineEvent*> events;
  events.reserve(list.all().size());
  for (const TimelineEvent& event : list.all()) events.push_back(&event);
  std::stable_sort(events.begin(), events.end(),
                   [=](const TimelineEvent* a, const TimelineEvent* b) { return time_of(*a) < time_of(*b); });
  return events;
}

// Returns the place of the event at which the page opens: the failure behind the first trouble, else what
// happened when it began, else the first failure. It is -1 for a healthy run.
std::int64_t opening_event(const std::vector<diagnosis::Trouble>& troubles,
                           const std::vector<const TimelineEvent*>& events) {
  const TimeNs began_ns = troubles.empty() ? 0 : troubles.front().time_ns;
  const auto end_of = [](const TimelineEvent* event) {
    return event->time_ns + std::max<DurationNs>(event->took_ns, 0);
  };
  auto found = events.end();
  if (began_ns == 0 && !troubles.empty() && !troubles.front().partitions.empty()) {
    const diagnosis::TroubledPartition& partition = troubles.front().partitions.front();
    found = std::ranges::find_if(events, [&](const TimelineEvent* event) {
      return is_important(*event) && event->topic == partition.topic && event->partition == partition.index;
    });
  }
  if (found == events.end()) {
    found = std::ranges::find_if(events, [&](const TimelineEvent* event) {
      return event->failed && (began_ns == 0 || end_of(event) == began_ns);
    });
  }
  if (found == events.end() && !troubles.empty()) {
    const auto last = std::find_if(events.rbegin(), events.rend(), [&](const TimelineEvent* event) {
      return !event->routine && (began_ns == 0 || event->time_ns <= began_ns + kMillisecond_ns);
    });
    if (last != events.rend()) found = std::prev(last.base());
  }
  return found == events.end() ? -1 : found - events.begin();
}

// Rows of numbers; texts are named by their place in a list.
std::string run_as_json(const ObservedRun& run, const std::vector<const TimelineEvent*>& events,
                        const std::string& name) {
  const Outline& outline = run.outline();
  const TimeNs start_ns = outline.head.epoch_ns;
  Texts texts;
  Text rows;
  for (const TimelineEvent* event : events) {
    const std::int64_t flags = (event->failed ? 1 : 0) + (event->routine ? 2 : 0);
    rows.raw(event == events.front() ? "[" : ",[").number((event->time_ns - start_ns) / kMicrosecond_ns);
    for (const std::int64_t value :
         {event->took_ns < 0 ? -1 : event->took_ns / kMicrosecond_ns, static_cast<std::int64_t>(event->kind),
          std::int64_t{event->broker}, texts.index(event->who), texts.index(event->what),
          texts.index(outcome_text(*event)), flags}) {
      rows.raw(",").number(value);
    }
    if (event->lost_first < event->lost_end) {
      rows.raw(",").number(texts.index(event->topic + "-" + std::to_string(event->partition)));
      rows.raw(",").number(event->lost_first).raw(",").number(event->lost_end - 1);
    }
    rows.raw("]");
  }
  Text out;
  out.raw("{\"name\":").text(name).raw(",\"version\":").text(outline.head.code_version);
  out.raw(",\"seed\":").text(std::to_string(outline.head.seed));
  out.raw(",\"clock\":").text(clock_mode_name(outline.head.clock));
  out.raw(",\"start_ms\":").number(start_ns / kMillisecond_ns);
  out.raw(",\"end_us\":").number((outline.end_ns - start_ns) / kMicrosecond_ns);
  out.raw(",\"dropped\":").number(static_cast<std::int64_t>(run.events().dropped()));
  out.raw(",\"problem\":").text(run.problem()).raw(",\"finding\":").text(run.result().finding);
  out.raw(",\"notice\":").text(run.notice());
  out.raw(",\"lost_acknowledged\":").number(run.lost_acknowledged());
  out.raw(",\"diagnosis\":").raw(cluster::json::serialize(describe_troubles(run.troubles())));
  out.raw(",\"deliveries\":")
      .raw(cluster::json::serialize(cluster::json::array(run.deliveries().begin(), run.deliveries().end())));
  out.raw(",\"opens_at\":").number(opening_event(run.troubles(), events));
  out.raw(",\"kinds\":[");
  for (std::size_t i = 0; i <= static_cast<std::size_t>(TimelineEvent::Kind::replay); ++i)
    out.raw(i == 0 ? "" : ",").text(kind_name(static_cast<TimelineEvent::Kind>(i)));
  out.raw("],\"texts\":");
  texts.append_to(out);
  out.raw(",\"chunk\":").number(kEventsInChunk);
  out.raw(",\"events\":[").raw(rows.take()).raw("],\"partitions\":");
  append_samples(out, run.samples(), start_ns);
  return out.raw("}").take();
}

// What requests and answers said, by the row of their event.
std::string details_as_json(std::span<const TimelineEvent* const> events) {
  Text out;
  for (std::size_t i = 0; i < events.size(); ++i)
    out.raw(i == 0 ? "[[" : ",[").text(events[i]->request).raw(",").text(events[i]->response).raw("]");
  return out.raw("]").take();
}

std::string page_of(const ObservedRun& run, const std::string& name) {
  const std::vector<const TimelineEvent*> events =
      in_order(run.events(), [](const TimelineEvent& event) { return event.time_ns; });
  std::string page(report_page_before());
  page += "<script type=\"text/plain\" id=\"run\">" + packed(run_as_json(run, events, name)) + "</script>\n";
  for (std::size_t from = 0; from < events.size(); from += kEventsInChunk) {
    const auto chunk = std::span(events).subspan(from, std::min(kEventsInChunk, events.size() - from));
    page += "<script type=\"text/plain\" class=\"details\">" + packed(details_as_json(chunk)) + "</script>\n";
  }
  page += report_page_after();
  return page;
}

std::string text_of(const ObservedRun& run) {
  std::string text = dropped_events_line(run.events().dropped());
  for (const TimelineEvent* event : in_order(run.events(), listed_at))
    text += to_text(*event, run.outline().head.epoch_ns) + "\n";
  return text;
}

}  // namespace

RunReport report_run(SimulatedCluster& simulated, const JournalReader& journal,
                     const ReportOptions& options) {
  const ObservedRun run(simulated, journal, options);
  RunReport out;
  if (options.form == Form::events) {
    for (const TimelineEvent* event : in_order(run.events(), listed_at)) out.listed.push_back(*event);
  } else {
    out.text = options.form == Form::page ? page_of(run, options.name) : text_of(run);
  }
  out.dropped = run.events().dropped();
  out.events = run.events().all().size();
  out.problem = run.problem();
  out.diagnosis = diagnosis_text(run.troubles());
  out.deliveries = run.deliveries();
  if (!run.notice().empty()) out.notices.push_back(run.notice());
  if (run.events().dropped() > 0) {
    out.notices.push_back("the first " + std::to_string(run.events().dropped()) +
                          " events are left out, because a timeline holds at most " +
                          std::to_string(options.most_events));
  }
  return out;
}

StatusOr<RunReport> report_run(const std::string& path, Form form) {
  return report_run(path, ReportOptions{.form = form});
}

StatusOr<RunReport> report_run(const std::string& path, ReportOptions options) {
  const StatusOr<JournalReader> journal = JournalReader::open_file(path);
  if (!journal.ok()) return journal.status();
  const StatusOr<cluster::ClusterOptions> of_cluster = recorded_options(journal->head());
  if (!of_cluster.ok()) return of_cluster.status();
  SimulatedCluster simulated(*of_cluster);
  options.name = to_path(path).filename().string();
  return report_run(simulated, *journal, options);
}

std::string dropped_events_line(std::uint64_t dropped) {
  return dropped == 0 ? "" : "  … " + std::to_string(dropped) + " earlier events\n";
}

std::string with_finding(std::string page, const std::string& json) {
  return page.insert(report_page_before().size(),
                     R"(<script type="text/plain" id="finding-data">)" + packed(json) + "</script>\n");
}

}  // namespace wt::harness
