#include "harness/search/run_timeline.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>

#include "harness/check/oracle/record_names.h"
#include "harness/core/text/text.h"
#include "harness/process/faults/table.h"
#include "harness/process/services/surroundings.h"

namespace wt::harness::search {
namespace {

using TopicPartition = std::pair<std::string, std::int32_t>;

bool belongs_in_timeline(const ClientRequest& request) {
  const faults::RequestRow* const row = faults::find_request(request.api);
  const bool is_telling_error = row != nullptr && row->role != faults::Role::lookup &&
                                !request.error.empty() && request.error != "MEMBER_ID_REQUIRED";
  const bool gives_up = request.traits().has(requests::gives_up);
  const bool only_fetches = request.api == "ShareFetch" && request.details.empty();
  return request.hit || is_telling_error || gives_up || (faults::changes_state(request.api) && !only_fetches);
}

class TimelineMaker {
 public:
  TimelineMaker(const History& history, const oracle::Roles& roles) : history_(history), roles_(roles) {
    for (const auto* records : {&history.loaded, &history.records}) {
      for (const WrittenRecord& record : *records) {
        by_topic_[record.at.topic].push_back(&record);
        stored_[{record.at.topic, record.at.partition}][record.at.offset] = &record;
        if (record.request) written_[*record.request].push_back(&record);
      }
    }
    match_pulsar_sends();
    for (const WrittenRecord& record : history.hit_records) {
      if (record.request) unwritten_[*record.request].push_back(&record);
    }
  }

  RunTimeline make() && {
    add_deliveries();
    if (history_.events) add_process_events();
    add_requests();
    add_cluster_events();
    // A rule kills a process at the instant of its request.
    std::ranges::stable_sort(events_, {}, [](const RunEvent& one) {
      return std::pair(one.time_ns, one.kind == RunEvent::Kind::end);
    });
    return std::move(events_);
  }

 private:
  using Records = std::vector<const WrittenRecord*>;

  // In one partition without batches, each SEND has brought one message. A delayed one can be overtaken, so
  // the order counts only where the content does not tell.
  void match_pulsar_sends() {
    std::map<std::string, std::vector<std::size_t>> sends;
    for (std::size_t index = 0; index < history_.requests.size(); ++index) {
      const ClientRequest& request = history_.requests[index];
      if (request.api == "SEND" && request.error.empty() && !request.topics.empty())
        sends[request.topics[0]].push_back(index);
    }
    for (auto& [topic, indexes] : sends) {
      const Records& records = by_topic_[topic];
      if (indexes.size() > records.size())
        std::erase_if(indexes, [this](std::size_t one) { return history_.requests[one].hit; });
      if (indexes.size() != records.size() || stored_[{topic, 0}].size() != records.size()) continue;
      const bool is_told = std::ranges::all_of(records, [&own = indexes](const WrittenRecord* one) {
        return one->pulsar_send && std::ranges::binary_search(own, *one->pulsar_send);
      });
      for (std::size_t at = 0; at < records.size(); ++at)
        written_[is_told ? *records[at]->pulsar_send : indexes[at]].push_back(records[at]);
    }
  }

  RunEvent& add(RunEvent::Kind kind, TimeNs time_ns, const ClientRequest& by) {
    RunEvent event{kind, time_ns, by.client_id.empty() ? "client" : by.client_id};
    const auto process = history_.processes.find(by.pid);
    if (history_.events && process != history_.processes.end()) {
      event.service = process->second.arguments.at(0);
      event.instance = by.pid % kPidsPerService;
      event.is_of_service = !process->second.is_host;
    } else {
      event.is_of_service = by.topics.empty() || roles_.resembles_service(history_, by, by.topics[0]);
    }
    return events_.emplace_back(std::move(event));
  }

  void describe_records(const Records& records, RunEvent& event) {
    constexpr std::size_t kBriefRecord_bytes = 44;
    constexpr std::size_t kMostData_bytes = 4000;
    if (records.empty()) return;
    const std::string& topic = records[0]->at.topic;
    if (!names_.contains(topic)) {
      std::vector<oracle::Parts> examples = {oracle::leaves_of(*records[0])};
      for (const WrittenRecord* record : by_topic_[topic]) {
        if (examples.size() < oracle::RecordNames::kMostExamples)
          examples.push_back(oracle::leaves_of(*record));
      }
      names_.emplace(topic, examples);
    }
    const char* const joint = records.size() == 1 ? " " : " from ";
    event.brief = event.text + joint + names_.at(topic).of(*records[0], kBriefRecord_bytes);
    event.text += joint + oracle::quote(*records[0]);
    for (const WrittenRecord* record : records)
      event.data +=
          record->key.value_or("") + " " + record->readable_value().substr(0, kMostData_bytes) + " ";
  }

  void add_deliveries() {
    std::map<TopicPartition, std::int64_t> last_offsets;
    for (const Delivery& delivery : history_.deliveries) {
      std::int64_t& last = last_offsets[{delivery.at.topic, delivery.at.partition}];
      last = std::max(last, delivery.at.offset);
    }
    std::set<std::tuple<std::string, std::string, RecordPosition>> received;  // by service and group
    for (const Delivery& delivery : history_.deliveries) {
      const auto& [topic, partition, offset] = delivery.at;
      const ClientRequest& request = history_.requests[delivery.request];
      RunEvent& event = add(RunEvent::Kind::delivery,
                            delivery.time_ns + (history_.events ? process::kLinkLatency_ns : 0), request);
      event.topics = {topic};
      event.set_name("receives", topic);
      event.text = absl::StrCat(event.name, "-", partition, " at ", offset);
      const wt::traffic::Reader* const reader = delivery.reader.get();
      const bool is_known = reader == nullptr || reader->is_certain();
      if (is_known &&
          !received.emplace(event.service, reader == nullptr ? request.group : reader->group, delivery.at)
               .second)
        event.result = "again";
      const auto& stored = stored_[{topic, partition}];
      // Pulsar delivers entries, which are records only without batches.
      if (stored.contains(offset) &&
          (!request.pulsar || stored.rbegin()->first == last_offsets[{topic, partition}]))
        describe_records({stored.at(offset)}, event);
    }
  }

  // Nobody has read the response to a step that a fault has cut off, but the peer has handled it.
  void add_process_events() {
    std::set<std::size_t> committed;
    for (const RunEvent& event : *history_.events) {
      if (event.has_arrived && event.verb == "COMMIT" && !event.failed) committed.insert(event.transaction);
    }
    for (const RunEvent& event : *history_.events) {
      events_.push_back(event);
      if (event.writes && !event.is_undone && committed.contains(event.transaction))
        events_.back().effects = 1;
    }
  }

  void add_requests() {
    std::set<std::size_t> foreign;
    for (const OffsetCommit& commit : history_.commits) {
      if (commit.foreign) foreign.insert(commit.request);
    }
    std::map<std::uint64_t, std::string> last_commits;
    for (std::size_t index = 0; index < history_.requests.size(); ++index) {
      const ClientRequest& request = history_.requests[index];
      if (!belongs_in_timeline(request)) continue;
      RunEvent& event = add(RunEvent::Kind::request, request.time_ns, request);
      event.api = request.api;
      event.topics = request.topics;
      event.set_name(request.api, absl::StrJoin(request.topics, ", "));
      event.text = event.name + request.details;
      event.result = request.handled ? request.error : "not handled";
      event.failed = !event.result.empty();
      event.writes = request.writes();
      event.commits = request.commits();
      if (request.hit) event.fault = "the fault";
      if (foreign.contains(index)) event.remark = "foreign";
      event.is_poll = request.api == "OffsetCommit" && !event.failed && !request.hit &&
                      event.remark.empty() &&
                      std::exchange(last_commits[request.connection], event.text) == event.text;
      const Records& written = written_[index];
      event.effects =
          static_cast<int>(std::ranges::count(written, WriteState::committed, &WrittenRecord::state));
      if (request.api == "SEND" && written.empty() && !event.failed && !request.hit) event.effects = 1;
      if (!written.empty() && event.effects == 0 && !event.failed)
        event.result = written[0]->state == WriteState::dropped
                           ? "not stored"
                           : (written[0]->state == WriteState::lost ? "lost later" : "never committed");
      describe_records(written.empty() ? unwritten_[index] : written, event);
    }
  }

  // The processes have noted their own faults, each at its step.
  void add_cluster_events() {
    std::set<TimeNs> noted;
    for (const RunEvent& event : events_) {
      if (event.kind == RunEvent::Kind::fault || (event.kind == RunEvent::Kind::step && !event.fault.empty()))
        noted.insert(event.time_ns);
    }
    for (const ClusterEvent& event : history_.cluster_events) {
      if (event.who == "cluster" || !noted.contains(event.time_ns))
        events_.push_back(
            {.kind = event.time_ns == history_.release_ns ? RunEvent::Kind::note : RunEvent::Kind::fault,
             .time_ns = event.time_ns,
             .service = event.who,
             .text = event.text});
    }
  }

  const History& history_;
  const oracle::Roles& roles_;
  std::map<std::string, Records> by_topic_;
  std::map<TopicPartition, std::map<std::int64_t, const WrittenRecord*>> stored_;
  std::map<std::size_t, Records> written_;    // by request
  std::map<std::size_t, Records> unwritten_;  // the same
  std::map<std::string, oracle::RecordNames> names_;
  RunTimeline events_;
};

}  // namespace

RunTimeline timeline_of_run(const History& history, const oracle::Roles& roles) {
  return TimelineMaker(history, roles).make();
}

bool is_work_step(const RunEvent& event) {
  using enum RunEvent::Kind;
  return event.is_of_service && !event.is_poll &&
         (event.kind == request || event.kind == step || event.kind == response || event.kind == file);
}

std::string action_text(const RunEvent& event, bool is_brief) {
  std::string text = printable(is_brief && !event.brief.empty() ? event.brief : event.text);
  if (event.kind == RunEvent::Kind::output) return "| " + text;
  if (event.kind == RunEvent::Kind::call) return "calls " + text;
  if (event.peer.empty()) return text;
  return absl::StrCat(event.peer, event.connection == 0 ? "" : absl::StrCat(" ", event.connection), ": ",
                      text);
}

std::string result_text(const RunEvent& event) {
  if (event.connection == 0 || event.failed) return event.result;
  if (event.writes && event.commits) return event.result + ", committed";
  if (event.writes && event.effects == 0 && event.verb != "SELECT") return event.result + ", never committed";
  return event.result == "ok" ? "" : event.result;
}

std::set<std::string> words_in(std::string_view text) {
  const auto belongs = [](unsigned char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '_' || c >= 0x80;
  };
  std::set<std::string> words;
  for (std::size_t begin = 0, at = 0; at <= text.size(); ++at) {
    if (at < text.size() && belongs(static_cast<unsigned char>(text[at]))) continue;
    if (at > begin) words.emplace(text.substr(begin, at - begin));
    begin = at + 1;
  }
  return words;
}

}  // namespace wt::harness::search
