#include "harness/core/control/session_commands.h"

#include "harness/core/control/state_waits.h"
#include "sim/cluster/commands/states.h"

namespace wt::harness {
namespace {

namespace commands = cluster::commands;
namespace json = cluster::json;
using commands::Command;
using commands::Table;

ControlCall call_of(ControlCall::Kind kind) {
  ControlCall call;
  call.kind = kind;
  return call;
}

template <ControlCall::Kind kKind>
ControlCall plan_plain(const json::object&) {
  return call_of(kKind);
}

struct AdvanceRequest {
  std::int64_t ms = 0;
  bool silence_counts = false;

  void describe(Table& table) {
    table.name("Advance");
    table.field("ms", ms, "How far the clock moves, which is at most ten years.").required().at_least(0);
    table.field("silence_counts", silence_counts,
                "Whether the skipped time counts as inactivity of outside clients, so that their sessions "
                "can expire.");
  }
};

struct ClockTime {
  std::int64_t now_ms = 0;

  void describe(Table& table) {
    table.name("ClockTime");
    table.field("now_ms", now_ms, "The virtual time, since 1970.");
  }
};

ControlCall plan_advance(const json::object& fields) {
  const AdvanceRequest request = *commands::read<AdvanceRequest>(fields);
  ControlCall call = call_of(ControlCall::Kind::advance);
  call.by_ns = from_ms(request.ms);
  call.silence_counts = request.silence_counts;
  return call;
}

struct RuleWaitRequest {
  std::int64_t rule = 0;
  std::optional<std::int64_t> hits;
  std::int64_t holding = 0;
  WaitTimeout timeout;

  void describe(Table& table) {
    table.name("RuleWait");
    table.field("rule", rule, "The id of the rule.")
        .required()
        .between(0, std::numeric_limits<RuleId>::max());
    table.field("hits", hits, "The number of hits to wait for. Without it and `holding`, one hit is meant.")
        .at_least(0);
    table.field("holding", holding, "The number of held requests or steps to wait for.").at_least(0);
    timeout.describe(table);
  }
};

struct RuleWaitOutcome {
  bool hit = false;
  std::int64_t hits = 0;
  std::int64_t holding = 0;
  std::optional<std::string> report;

  void describe(Table& table) {
    table.name("RuleWaitOutcome");
    table.field("hit", hit, "Whether the rule got that far before the timeout.");
    table.field("hits", hits, "How often the rule acted.");
    table.field("holding", holding, "How many requests or steps it holds.");
    table.field("report", report, "After a timeout, what each process is waiting for.");
  }
};

ControlCall plan_rule_wait(const json::object& fields) {
  const RuleWaitRequest request = *commands::read<RuleWaitRequest>(fields);
  ControlCall call = call_of(ControlCall::Kind::wait);
  call.wait.rule = static_cast<std::uint32_t>(request.rule);
  call.wait.holding = static_cast<std::uint64_t>(request.holding);
  call.wait.hits = static_cast<std::uint64_t>(request.hits.value_or(request.holding > 0 ? 0 : 1));
  call.wait.timeout_ns = from_ms(request.timeout.timeout_ms);
  return call;
}

struct LiveViewRequest {
  std::int64_t after = 0;

  void describe(Table& table) {
    table.name("LiveViewRequest");
    table.field("after", after, "The value of `change` in the previous response.").at_least(0);
  }
};

struct CutLink {
  std::string sender;
  std::string receiver;
  bool blocked = false;
  bool clogged = false;

  void describe(Table& table) {
    table.name("CutLink");
    table.field("sender", sender, "The sending node.");
    table.field("receiver", receiver, "The receiving node.");
    table.field("blocked", blocked, "Whether the link drops messages.");
    table.field("clogged", clogged, "Whether the link holds messages.");
  }
};

struct DiagnosedTrouble {
  std::string kind;
  std::string text;
  std::vector<std::string> partitions;

  void describe(Table& table) {
    table.name("Trouble");
    table.field("kind", kind,
                "One of `lost`, `leader`, `fenced`, `refused`, `duplicate`, `reordered`, `lso`, `silent`, "
                "`repeated`, `aborted`, `group` and `subscription`.");
    table.field("text", text, "What is wrong, in words that may change between releases.");
    table.field("partitions", partitions, "The partitions that it affects, such as `orders-1`.");
  }
};

struct LiveView : commands::Overview {
  std::string clock;
  std::int64_t change = 0;
  std::vector<commands::Json> events;
  std::vector<CutLink> links;
  std::vector<DiagnosedTrouble> diagnosis;
  std::vector<std::string> deliveries;

  void describe(Table& table) {
    Overview::describe(table);
    table.name("LiveView");
    table.field("clock", clock, "The mode of the clock.");
    table.field("change", change, "The number of the latest change of the timeline.");
    table.field("events", events,
                "The latest 2,000 events of the timeline that have changed since `after`, and earlier "
                "important ones.");
    table.field("links", links, "The links that are blocked or clogged.");
    table.field("diagnosis", diagnosis, "What is wrong with the cluster. It is empty for a healthy one.");
    table.field("deliveries", deliveries,
                "The deliveries as the page shows them, in words that may change between releases.");
  }
};

ControlCall plan_live_view(const json::object& fields) {
  ControlCall call = call_of(ControlCall::Kind::overview);
  call.after = static_cast<std::uint64_t>(commands::read<LiveViewRequest>(fields)->after);
  return call;
}

struct FlushedRecording {
  commands::Nullable<std::string> path;

  void describe(Table& table) {
    table.name("FlushedRecording");
    table.field("path", path, "The file of the recording, or null for a recording in memory.");
  }
};

struct KeepRecordingRequest {
  std::string name;

  void describe(Table& table) {
    table.name("KeepRecording");
    table.field("name", name, "The name of the test, whose letters and digits go into the name of the file.");
  }
};

struct KeptRecording {
  std::string path;
  std::string text;

  void describe(Table& table) {
    table.name("KeptRecording");
    table.field("path", path, "The file, on the machine of the cluster.");
    table.field("text", text, "The lines that say how to replay and show it.");
  }
};

ControlCall plan_keep_recording(const json::object& fields) {
  ControlCall call = call_of(ControlCall::Kind::keep);
  call.name = commands::read<KeepRecordingRequest>(fields)->name;
  return call;
}

struct AskedOptions {
  std::vector<std::string> arguments;

  void describe(Table& table) {
    table.name("AskedOptions");
    table.field("arguments", arguments, "Arguments of `wavetank serve`, such as `--brokers` and `1`.");
  }
};

ControlCall plan_option_check(const json::object& fields) {
  ControlCall call = call_of(ControlCall::Kind::check_options);
  call.arguments = commands::read<AskedOptions>(fields)->arguments;
  return call;
}

struct LinkAction {
  std::string action;
  bool both_ways = false;

  void describe(Table& table) {
    table.name("LinkAction");
    table.field("action", action, "The command, where `latency` stands for `set_latency`.")
        .required()
        .one_of({"block", "unblock", "clog", "unclog", "heal", "latency"});
    table.field("both_ways", both_ways, "Whether the command is run for the opposite direction too.");
  }
};

// The request has the fields of the command that it names, of which set_latency has the most. It is only
// validated with this type, and never read into a struct.
const commands::Type& link_change_type() {
  static const commands::Type* const kType = [] {
    auto* const type = new commands::Type(commands::type_of<LinkAction>());
    for (const commands::Field& field :
         commands::find(Command::Kind::change, "set_latency")->request().fields) {
      commands::Field& added = type->fields.emplace_back(field);
      added.is_required = false;
    }
    return type;
  }();
  return *kType;
}

ControlCall plan_link_change(const json::object& request) {
  const std::string_view action = cluster::view(request.at("action").get_string());
  const Command& command =
      *commands::find(Command::Kind::change, action == "latency" ? "set_latency" : action);
  json::object fields = request;
  fields.erase("action");
  fields.erase("both_ways");
  ControlCall call = plan_command(command, fields);
  const bool both_ways = request.contains("both_ways") && request.at("both_ways").get_bool();
  if (!both_ways || call.requests.empty() || !fields.contains("from")) return call;
  std::swap(fields["from"], fields["to"]);
  call.requests.push_back(plan_command(command, fields).requests.front());
  return call;
}

struct SessionCommands {
  commands::Subject subject{"The clock, waits and the recording"};
  std::vector<ControlCall (*)(const json::object&)> plans;  // These are in the order of the commands.

  template <class Response>
  Command& add(std::string_view name, commands::TypeOf request, ControlCall (*plan)(const json::object&),
               std::string_view summary) {
    plans.push_back(plan);
    return subject.commands.emplace_back(commands::detail::define(Command::Kind::session, name, summary,
                                                                  request, &commands::type_of<Response>));
  }
};

SessionCommands make_session_commands() {
  using commands::Nothing;
  using commands::type_of;
  SessionCommands all;
  all.add<ClockTime>("advance", &type_of<AdvanceRequest>, &plan_advance, "Advances the virtual clock.")
      .route("POST", "/v1/advance")
      .example(R"({"ms":900000,"silence_counts":false})");
  all.add<ClockTime>("end_advance", &type_of<Nothing>, &plan_plain<ControlCall::Kind::end_advance>,
                     "Interrupts the `advance` of another caller. The clock stays where it is.")
      .route("DELETE", "/v1/advance");
  all.add<RuleWaitOutcome>("wait_for_rule", &type_of<RuleWaitRequest>, &plan_rule_wait,
                           "Waits until a rule has acted often enough, or holds enough.")
      .route("POST", "/v1/rules/{id:rule}/wait")
      .route("GET", "/v1/rules/{id:rule}/wait")
      .example(R"({"rule":1,"hits":1,"timeout_ms":100})");
  all.add<StateWaitOutcome>(
         "wait_for_state", &type_of<StateWaitRequest>, &plan_state_wait,
         "Waits until a group, a partition, a subscription or a transaction has the given state.")
      .route("GET", "/v1/wait")
      .example(R"({"group":"totals","state":"Stable","members":1,"timeout_ms":100})");
  all.add<Nothing>("change_link", &link_change_type, &plan_link_change,
                   "Runs a command of the network, in one direction or in both.")
      .route("POST", "/v1/network")
      .example(R"({"action":"block","from":"broker-1","to":"controller","both_ways":true})");
  all.add<LiveView>("get_live_view", &type_of<LiveViewRequest>, &plan_live_view,
                    "Returns the overview with the new events of the timeline, which includes requests from "
                    "the first call on.")
      .route("GET", "/v1/overview");
  all.add<FlushedRecording>("flush_recording", &type_of<Nothing>, &plan_plain<ControlCall::Kind::flush>,
                            "Writes what has been recorded so far to the file.")
      .route("POST", "/v1/recording/flush");
  all.add<KeptRecording>("keep_recording", &type_of<KeepRecordingRequest>, &plan_keep_recording,
                         "Saves the run so far in the folder for the recordings of failed tests, unless it "
                         "is recorded to a file.")
      .route("POST", "/v1/recording/keep")
      .example(R"({"name":"test_orders"})");
  all.add<Nothing>("check_options", &type_of<AskedOptions>, &plan_option_check,
                   "Fails unless the cluster has these options. A fixture calls it when it attaches.")
      .route("POST", "/v1/options/check")
      .example(R"({"arguments":["--controllers","1"]})");
  return all;
}

const SessionCommands& session_commands() {
  static const auto* const kCommands = new SessionCommands(make_session_commands());
  return *kCommands;
}

}  // namespace

const std::vector<const commands::Subject*>& all_subjects() {
  static const auto* const kSubjects = [] {
    auto* const all = new std::vector<const commands::Subject*>();
    for (const commands::Subject& subject : commands::subjects()) all->push_back(&subject);
    all->push_back(&session_commands().subject);
    return all;
  }();
  return *kSubjects;
}

ControlCall plan_command(const Command& command, const json::object& fields) {
  const StatusOr<json::object> request = commands::prepare(command, fields);
  if (!request.ok()) return unprocessable(message_of(request.status()));
  if (command.kind == Command::Kind::session) {
    const SessionCommands& all = session_commands();
    return all.plans[static_cast<std::size_t>(&command - all.subject.commands.data())](*request);
  }
  ControlCall call =
      call_of(command.kind == Command::Kind::query ? ControlCall::Kind::query : ControlCall::Kind::execute);
  call.requests.push_back(json::serialize(*request));
  return call;
}

ControlCall unprocessable(std::string_view message) {
  ControlCall call;
  call.response = error_response(422, "invalid_argument", message);
  return call;
}

}  // namespace wt::harness
