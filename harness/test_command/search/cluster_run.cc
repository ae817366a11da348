#include "harness/test_command/search/cluster_run.h"

#include <re2/re2.h>

#include <fstream>
#include <span>
#include <tuple>

#include "harness/check/traffic/history_reader.h"
#include "harness/check/traffic/taps.h"
#include "harness/process/faults/table.h"
#include "harness/search/run_folder.h"

namespace wt::harness::launch {

using namespace traffic;

namespace {

bool is_of_consumer(const ClientRequest& request) {
  static const RE2 kPreparesRead("ListOffsets|OffsetFetch|JoinGroup|(Consumer|Share)GroupHeartbeat");
  return (request.reads() && !request.commits()) || request.shares() ||
         RE2::FullMatch(request.api, kPreparesRead);
}

}  // namespace

ClusterRun::ClusterRun(const std::filesystem::path& files, std::size_t number)
    : recording(search::cluster_folder(files, number) + "/run.wtj"),
      moments_(read_file(files.string() + search::kMomentsFile)) {
  std::ifstream events(search::cluster_folder(files, number) + "/events");
  for (std::string line; std::getline(events, line);) {
    const json::value event = parse_or_null(line);
    obstacle += text_at(event, "obstacle");
    has_lost_bootstrap = has_lost_bootstrap || flag_at(event, "bootstrap_is_down");
    if (member(event, "fired").is_null()) continue;
    fired[number_at<std::size_t>(event, "fired")] = number_at<std::uint64_t>(event, "rule");
    first_count_ns = number_at(event, "first_count_ns", kNever_ns);
  }
}

void ClusterRun::replay() {
  windows = {{}};
  const auto on_command = [this](const std::string& name, Taps& taps) {
    for (const auto& fault : fired) taps.plan_rule(fault.second);
    if (search::FaultWindow window = windows.back().first; window.follow(name))
      windows.emplace_back(window, taps.so_far().requests.size());
  };
  const StatusOr<JournalReader> journal = JournalReader::open_file(recording);
  StatusOr<History> replayed = journal.ok() ? read_history(*journal, on_command) : journal.status();
  history.problem = "a cluster has left no recording";
  if (replayed.ok()) history = *std::move(replayed);
}

std::int64_t ClusterRun::legal_copies() const {
  std::int64_t copies = 0;
  std::map<std::tuple<std::string, std::optional<std::string>, std::optional<std::string>>, std::uint64_t>
      writers;
  for (const WrittenRecord& record : history.records) {
    if (record.idempotent || record.transactional) continue;
    const std::uint64_t connection = record.request ? history.requests[*record.request].connection : 0;
    const auto [first, is_new] = writers.try_emplace({record.at.topic, record.key, record.value}, connection);
    if (!is_new && (first->second != connection || !record.request)) ++copies;
  }
  std::map<std::pair<std::string, RecordPosition>, std::uint64_t> readers;
  for (const Delivery& delivery : history.deliveries) {
    const ClientRequest& request = history.requests[delivery.request];
    if (request.pulsar &&
        readers.try_emplace({request.group, delivery.at}, request.connection).first->second !=
            request.connection)
      ++copies;
  }
  return copies;
}

// A member's polls go on beside whatever else its process does.
std::set<std::size_t> ClusterRun::administrative_lookups() const {
  static const RE2 kAdministrative(
      R"((Create|Delete|Describe|Alter|Incremental|Elect|List)\w+|\w+(Describe|Delete))");
  std::set<std::size_t> lookups;
  std::set<std::string> administering;
  for (std::size_t at = history.requests.size(); at-- > 0;) {
    const ClientRequest& request = history.requests[at];
    const faults::RequestRow* const row = faults::find_request(request.api);
    if (row == nullptr) {
      if (RE2::FullMatch(request.api, kAdministrative)) administering.insert(request.client_id);
    } else if (row->role == faults::Role::lookup) {
      if (administering.contains(request.client_id)) lookups.insert(at);
    } else if (row->role != faults::Role::heartbeat && request.api != "Fetch") {
      administering.erase(request.client_id);
    }
  }
  return lookups;
}

bool ClusterRun::has_given_up() const {
  const std::set<std::size_t> administrative = administrative_lookups();
  std::set<std::pair<std::string, std::string>> unrepeated;
  for (std::size_t at = 0; at < history.requests.size(); ++at) {
    const ClientRequest& request = history.requests[at];
    if (!administrative.contains(at)) unrepeated.erase({request.client_id, request.api});
    if (request.hit) unrepeated.emplace(request.client_id, request.api);
  }
  return !unrepeated.empty();
}

std::string_view ClusterRun::moments_since_last_fault(const TestEnding& ending) const {
  std::string_view moments = std::string_view(moments_).substr(0, ending.moment.value_or(moments_.size()));
  moments.remove_prefix(std::min(moments.rfind(search::kFaultMoment), moments.size()));
  return moments.substr(0, moments.find(search::kUnwindingMoment));
}

bool ClusterRun::has_consumer_from(std::size_t request) const {
  return std::ranges::any_of(std::span(history.requests).subspan(request), &is_of_consumer);
}

bool ClusterRun::has_read_result(const TestEnding& ending) const {
  const std::string_view moments = moments_since_last_fault(ending);
  if (moments.find(search::kRecordsMoment) != std::string_view::npos) return true;
  const auto end = std::ranges::find_if(
      windows, [](const auto& one) { return one.first.is_marked && !one.first.is_open; });
  if (moments.find(search::kEndOfFaultsMoment) == std::string_view::npos || end == windows.end())
    return false;
  // A consumer of Pulsar waits without any request.
  return has_consumer_from(end->second) ||
         std::ranges::count(history.requests, "SUBSCRIBE", &ClientRequest::api) > 0;
}

bool ClusterRun::reads_after_refusal(const TestEnding& ending, bool has_waited) const {
  const auto refused = std::ranges::find_if(history.requests, [](const ClientRequest& one) {
    return one.hit && one.writes() && !one.error.empty();
  });
  if (refused == history.requests.end()) return false;
  if (moments_since_last_fault(ending).find(search::kRecordsMoment) != std::string_view::npos) return true;
  // A consumer that was there before goes on fetching, whatever the test does.
  const bool had_consumer = std::any_of(history.requests.begin(), refused, &is_of_consumer);
  return has_consumer_from(static_cast<std::size_t>(refused - history.requests.begin())) &&
         (!had_consumer || has_waited);
}

}  // namespace wt::harness::launch
