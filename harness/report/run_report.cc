#include "harness/report/run_report.h"

#include <absl/strings/escaping.h>

#include <charconv>
#include <optional>
#include <tuple>

#include "harness/embed/replay_session.h"
#include "harness/report/pages.h"
#include "harness/report/story.h"
#include "sim/formats/compression.h"
#include "sim/formats/schema/schema_text.h"

namespace wt::harness {
namespace {

constexpr std::size_t kMostEvents = 250'000;  // with what they said: some 200 MB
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

struct Point {
  TimeNs time_ns = 0;
  cluster::PartitionView view;
};

// Looks at the partitions again and again while a run is repeated.
class Samples final : public OutputReceiver {
 public:
  Samples(cluster::Cluster& cluster, Story& story, std::uint64_t entries)
      : cluster_(cluster), story_(story), every_(std::max<std::uint64_t>(1, entries / 3000)) {}

  void on_outputs(std::vector<Output>&) override {
    const std::uint64_t leaders = story_.leader_changes();
    if (++turns_ % 64 == 0) story_.give_up_lost();
    if (turns_ % every_ == 0 || std::exchange(leaders_seen_, leaders) != leaders) look();
  }
  void look() {
    const controller::ImagePtr image = cluster_.image();
    if (image == nullptr) return;
    image->for_each_topic([this](const controller::TopicState& topic) {
      if (topic.name.starts_with("__")) return;
      for (std::int32_t number = 0; number < topic.partition_count(); ++number) look(topic.name, number);
    });
  }
  void append_to(Text& out, TimeNs start_ns) const {
    out.raw("[");
    bool first = true;
    for (const auto& [name, points] : series_) {
      out.raw(first ? "" : ",").raw("{\"name\":").text(name.first + "-" + std::to_string(name.second));
      out.raw(",\"points\":[");
      for (std::size_t i = 0; i < points.size(); ++i) {
        const cluster::PartitionView& view = points[i].view;
        out.raw(i == 0 ? "[" : ",[").number((points[i].time_ns - start_ns) / kMicrosecond_ns);
        for (const std::int64_t value : {std::int64_t{view.leader}, std::int64_t{view.leader_epoch},
                                         view.log_start, view.leo, view.hw, view.lso}) {
          out.raw(",").number(value);
        }
        out.raw("]");
      }
      out.raw("]}");
      first = false;
    }
    out.raw("]");
  }

 private:
  void look(const std::string& topic, std::int32_t number) {
    const auto view = cluster_.partition(topic, number);
    if (!view) return;
    std::vector<Point>& points = series_[{topic, number}];
    const auto numbers = [](const cluster::PartitionView& of) {
      return std::tuple(of.leader, of.leader_epoch, of.log_start, of.leo, of.hw, of.lso);
    };
    if (!points.empty() && numbers(points.back().view) == numbers(*view)) return;
    points.push_back({cluster_.kernel().now(), *view});
  }

  cluster::Cluster& cluster_;
  Story& story_;
  const std::uint64_t every_;  // so many turns
  std::uint64_t turns_ = 0;
  std::uint64_t leaders_seen_ = 0;
  std::map<std::pair<std::string, std::int32_t>, std::vector<Point>> series_;
};

struct Jump {
  TimeNs from_ns = 0;
  DurationNs by_ns = 0;
};

// What the entries of a recording say by themselves.
struct Outline {
  JournalHead head;
  std::uint64_t entries = 0;
  TimeNs end_ns = 0;
  std::vector<Jump> jumps;
};

StatusOr<Outline> outline_of(const std::string& path) {
  StatusOr<JournalReader> journal = JournalReader::open_file(path);
  if (!journal.ok()) return journal.status();
  Outline out;
  out.head = journal->head();
  out.end_ns = out.head.epoch_ns;
  Entry entry;
  while (journal->next(entry)) {
    ++out.entries;
    out.end_ns = std::max(out.end_ns, entry.time_ns);
    AdvancePayload advance;
    if (entry.kind == EntryKind::advance && decode(entry.payload.bytes(), advance))
      out.jumps.push_back({entry.time_ns, advance.by_ns});
  }
  return out;
}

// A run that is repeated, with somebody who looks on.
class Repetition {
 public:
  static StatusOr<std::unique_ptr<Repetition>> run(const std::string& path, bool in_full) {
    StatusOr<Outline> outline = outline_of(path);
    if (!outline.ok()) return outline.status();
    StatusOr<cluster::ClusterOptions> options = cluster::options_from_json(outline->head.options_json);
    if (!options.ok()) return options.status();
    if (Status valid = cluster::validate(*options); !valid.ok()) return valid;
    auto out = std::unique_ptr<Repetition>(new Repetition(std::move(*outline), *options, in_full));
    StatusOr<JournalReader> journal = JournalReader::open_file(path);
    if (!journal.ok()) return journal.status();
    out->repeat(std::move(*journal));
    return out;
  }

  const Outline& outline() const noexcept { return outline_; }
  const Story& story() const noexcept { return story_; }
  const Samples& samples() const noexcept { return samples_; }
  const ReplayResult& result() const noexcept { return result_; }
  std::string problem() const {
    if (result_.difference && result_.made_by.empty()) return result_.difference->text;
    return result_.complete ? "" : "the recording is partial: " + result_.problem;
  }

 private:
  Repetition(Outline outline, const cluster::ClusterOptions& options, bool in_full)
      : outline_(std::move(outline)),
        simulated_(options),
        story_(simulated_, {kMostEvents, true, in_full}),
        samples_(simulated_.cluster(), story_, outline_.entries) {}

  void repeat(JournalReader journal) {
    ReplayOptions options;
    options.outputs = &samples_;
    result_ = replay_on(simulated_, std::move(journal), options);
    samples_.look();
    story_.give_up_lost();
    for (const Jump& jump : outline_.jumps) story_.tell_jump(jump.from_ns, jump.by_ns);
  }

  Outline outline_;
  SimulatedCluster simulated_;
  Story story_;
  Samples samples_;
  ReplayResult result_;
};

std::vector<const StoryEvent*> in_order(const Story& story, TimeNs (*time_of)(const StoryEvent&)) {
  std::vector<const StoryEvent*> events;
  for (const StoryEvent& event : story.events()) events.push_back(&event);
  std::stable_sort(events.begin(), events.end(),
                   [=](const StoryEvent* a, const StoryEvent* b) { return time_of(*a) < time_of(*b); });
  return events;
}

// Rows of numbers; texts are named by their place in a list.
std::string run_as_json(const Repetition& run, const std::vector<const StoryEvent*>& events,
                        const std::string& name) {
  const Outline& outline = run.outline();
  const TimeNs start_ns = outline.head.epoch_ns;
  Texts texts;
  Text rows;
  for (const StoryEvent* event : events) {
    const std::int64_t flags = (event->failed ? 1 : 0) + (event->routine ? 2 : 0);
    rows.raw(event == events.front() ? "[" : ",[").number((event->time_ns - start_ns) / kMicrosecond_ns);
    for (const std::int64_t value :
         {event->took_ns < 0 ? -1 : event->took_ns / kMicrosecond_ns, static_cast<std::int64_t>(event->kind),
          std::int64_t{event->broker}, texts.index(event->who), texts.index(event->what),
          texts.index(event->result), flags}) {
      rows.raw(",").number(value);
    }
    rows.raw("]");
  }
  Text out;
  out.raw("{\"name\":").text(name).raw(",\"version\":").text(outline.head.code_version);
  out.raw(",\"seed\":").text(std::to_string(outline.head.seed));
  out.raw(",\"clock\":").text(clock_mode_name(outline.head.clock));
  out.raw(",\"start_ms\":").number(start_ns / kMillisecond_ns);
  out.raw(",\"end_us\":").number((outline.end_ns - start_ns) / kMicrosecond_ns);
  out.raw(",\"dropped\":").number(static_cast<std::int64_t>(run.story().dropped()));
  out.raw(",\"problem\":").text(run.problem()).raw(",\"finding\":").text(run.result().finding);
  out.raw(",\"kinds\":[");
  for (std::size_t i = 0; i <= static_cast<std::size_t>(StoryEvent::Kind::time); ++i)
    out.raw(i == 0 ? "" : ",").text(story_kind_name(static_cast<StoryEvent::Kind>(i)));
  out.raw("],\"texts\":");
  texts.append_to(out);
  out.raw(",\"chunk\":").number(kEventsInChunk);
  out.raw(",\"events\":[").raw(rows.take()).raw("],\"partitions\":");
  run.samples().append_to(out, start_ns);
  return out.raw("}").take();
}

// What requests and answers said, by the row of their event.
std::string details_as_json(std::span<const StoryEvent* const> events) {
  Text out;
  for (std::size_t i = 0; i < events.size(); ++i)
    out.raw(i == 0 ? "[[" : ",[").text(events[i]->request).raw(",").text(events[i]->answer).raw("]");
  return out.raw("]").take();
}

std::string last_part(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

}  // namespace

StatusOr<RunReport> report_run(const std::string& path) {
  const StatusOr<std::unique_ptr<Repetition>> run = Repetition::run(path, true);
  if (!run.ok()) return run.status();
  const std::vector<const StoryEvent*> events =
      in_order((*run)->story(), [](const StoryEvent& event) { return event.time_ns; });
  RunReport out;
  out.events = events.size();
  out.problem = (*run)->problem();
  if (!(*run)->result().made_by.empty()) out.notices.push_back(other_release_notice((*run)->result()));
  out.text = report_page_before();
  out.text += "<script type=\"text/plain\" id=\"run\">" +
              packed(run_as_json(**run, events, last_part(path))) + "</script>\n";
  for (std::size_t from = 0; from < events.size(); from += kEventsInChunk) {
    const auto chunk = std::span(events).subspan(from, std::min(kEventsInChunk, events.size() - from));
    out.text +=
        "<script type=\"text/plain\" class=\"details\">" + packed(details_as_json(chunk)) + "</script>\n";
  }
  out.text += report_page_after();
  return out;
}

StatusOr<RunReport> tell_run(const std::string& path) {
  const StatusOr<std::unique_ptr<Repetition>> run = Repetition::run(path, false);
  if (!run.ok()) return run.status();
  RunReport out;
  out.problem = (*run)->problem();
  if (!(*run)->result().made_by.empty()) out.notices.push_back(other_release_notice((*run)->result()));
  for (const StoryEvent* event : in_order((*run)->story(), listed_at)) {
    out.text += to_text(*event, (*run)->outline().head.epoch_ns) + "\n";
    ++out.events;
  }
  return out;
}

}  // namespace wt::harness
