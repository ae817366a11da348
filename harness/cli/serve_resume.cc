#include "harness/cli/serve_resume.h"

#include <cstdio>
#include <utility>

#include <algorithm>
#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/secrets/logins.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/core/text/text.h"
#include "harness/host/config/pulsar_settings.h"
#include "sim/formats/token/token.h"

namespace wt::harness::cli {
namespace {

// Brokers reject timestamps that are more than an hour ahead of their clock.
constexpr DurationNs kToleratedLag_ns = 30 * kMinute_ns;
constexpr const char* kAcceptAnyTimestamp =
    R"({"do":"set_configs","type":"broker","configs":{"log.message.timestamp.after.max.ms":"9223372036854775807"}})";
// A run without sockets has these addresses, and a response or the size of a request may depend on them.
constexpr const char* kAddressAdvice =
    ". If the run depends on the brokers' addresses, add --port 9092, and for Pulsar --pulsar-port 6650 "
    "--admin-port 8080";

Status cannot_resume(const std::string& path, StatusCode code, std::string_view reason) {
  return make_status(
      code, "Cannot resume '" + path + "': " + std::string(reason) + (reason.ends_with('.') ? "" : "."));
}

void print_note(const std::string& sentence) {
  std::fprintf(stderr, "wavetank: note: %s\n", printable(sentence).c_str());
}

void tell_state(SessionCore& core, const Resumption& resumption) {
  const ResumePoint& point = resumption.point;
  std::fprintf(
      stderr,
      "wavetank: resumed at %.3f s. The recorded connections are closed, and their group members stay "
      "until their sessions end.\n",
      static_cast<double>(point.time_ns - core.options().cluster.epoch_ns) / kSecond_ns);
  if (!point.problem.empty()) print_note("The recording is partial: " + point.problem + ".");
  if (!point.finding.empty())
    print_note("The run ended with a violation of the invariant " + point.finding +
               ". This is just before it.");
  if (core.options().clock == ClockMode::frozen) print_note("The clock is frozen; --clock flow lets it run.");
  const cluster::json::object rules = cluster::parse_answer(core.simulated().query(R"({"get":"rules"})"));
  if (!json_access::items(json_access::member(rules, "rules")).empty())
    print_note("The run's fault rules are still in place. DELETE /v1/rules removes them.");
}

void announce_moved_ports(SessionCore& core) {
  std::map<std::int32_t, std::int32_t> moved;
  std::string list;
  const std::vector<ListenerAddress>& open = core.runner().addresses();
  for (const ListenerAddress& recorded : core.options().resumed->listeners) {
    const auto own = std::ranges::find(open, recorded.name, &ListenerAddress::name);
    if (own == open.end() || own->port == recorded.port) continue;
    moved[recorded.port] = own->port;
    absl::StrAppend(&list, list.empty() ? "" : ", ", recorded.name, " from ", recorded.port, " to ",
                    own->port);
  }
  if (!moved.empty()) print_note("These listeners have moved from their recorded ports: " + list + ".");
  if (moved == core.simulated().cluster().continuation().moved_ports) return;
  core.runner().execute(SimulatedCluster::moved_ports_call(moved),
                        [](const StatusOr<std::string>& /*response*/) {});
}

// The clock goes on from the recorded date, whereas clients stamp their records with today's.
void accept_present_timestamps(SessionCore& core, WallClock& wall) {
  if (wall.unix_ns() - core.simulated().kernel().now() < kToleratedLag_ns) return;
  // The controller may be down at this point of the run, so its response is not awaited.
  core.runner().execute(kAcceptAnyTimestamp, [](const StatusOr<std::string>& /*response*/) {});
  print_note(
      "The clock goes on from the recorded date, so the controller is asked to lift "
      "log.message.timestamp.after.max.ms for today's producers.");
}

}  // namespace

StatusOr<Resumption> prepare_resumption(const ResumeArguments& arguments, SessionOptions& options) {
  const std::string& path = arguments.file;
  StatusOr<JournalReader> journal = JournalReader::open_file(path);
  if (!journal.ok()) return cannot_resume(path, StatusCode::kDataLoss, message_of(journal.status()));
  const JournalHead& head = journal->head();
  StatusOr<cluster::ClusterOptions> recorded = recorded_options(head);
  if (!recorded.ok()) return cannot_resume(path, StatusCode::kDataLoss, message_of(recorded.status()));
  const StatusOr<ResumePoint> point = find_resume_point(*journal, arguments.limit);
  const auto refuse = [&path](std::string_view reason) {
    return cannot_resume(path, StatusCode::kInvalidArgument, reason);
  };
  if (!point.ok()) return refuse(message_of(point.status()));

  RecordingOptions& recording = options.recording;
  const bool records_to_file = recording.where == RecordingOptions::Where::file;
  // The inputs of another release are adapted on their way in, so a copy of them would not replay.
  if (is_of_another_release(head)) {
    if (records_to_file) return refuse("Another version has made it, so the resumed run cannot be recorded.");
    recording.where = RecordingOptions::Where::off;
  }
  // The recording has stand-ins, and the user may know the real secrets.
  for (const auto& [name, secret] : options.cluster.security.users) {
    if (!recorded->security.users.contains(name))
      return refuse(name == kTokenPrefix ? "The run had no token key."
                                         : "The run had no user '" + name + "'.");
    // SCRAM goes on with the recorded verifier, so another password would work for PLAIN alone.
    if (name != kTokenPrefix && secrets::Logins(*recorded, *recorded).credential(name + ":" + secret) !=
                                    name + ":" + recorded->security.users.at(name))
      return refuse("The user '" + name + "' had another password in the run.");
    const StatusOr<std::string> real = name == kTokenPrefix ? read_token_key(secret) : secret;
    if (!real.ok()) return refuse(message_of(real.status()));
    recorded->security.users[name] = *real;
  }
  options.cluster = *std::move(recorded);
  options.resumed = head;
  // A clock that ran on would meet the violation again at once.
  const bool stands_still = head.clock == ClockMode::frozen || !point->finding.empty();
  if (!arguments.has_clock && stands_still) options.clock = ClockMode::frozen;
  return Resumption{path, *std::move(journal), *point};
}

Status resume(SessionCore& core, WallClock& wall, Resumption resumption) {
  const ReplayResult result = core.resume(std::move(resumption.journal), resumption.point);
  if (!result.finding.empty()) {
    return cannot_resume(
        resumption.path, StatusCode::kAborted,
        "The replay violated an invariant (" + result.finding + "). Stop before that with --until.");
  }
  if (result.difference && (result.made_by.empty() || result.difference->kind == DifferenceKind::unusable)) {
    const bool has_new_addresses = core.options().resumed->listeners.empty();
    return cannot_resume(
        resumption.path, StatusCode::kAborted,
        "The replay differs: " + result.difference->text + (has_new_addresses ? kAddressAdvice : ""));
  }
  if (!result.exact)
    print_note("The state may differ from the recorded one: " + other_release_notice(result) + ".");
  tell_state(core, resumption);
  announce_moved_ports(core);
  accept_present_timestamps(core, wall);
  return ok_status();
}

}  // namespace wt::harness::cli
