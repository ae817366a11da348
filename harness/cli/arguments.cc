#include "harness/cli/arguments.h"

#include <CLI/CLI.hpp>
#include <charconv>

#include "harness/cli/scenario_arguments.h"
#include "sim/formats/token/token.h"

namespace wt::harness::cli {
namespace {

// What the flags of `serve` say, before it is put together.
struct ServeFlags {
  std::int32_t brokers = 3;
  std::int32_t first_broker_id = 1;
  std::uint16_t port = 0;
  std::uint16_t pulsar_port = 0;
  std::uint16_t admin_port = 0;
  std::uint16_t registry_port = 0;
  std::string pulsar_schema_rules = "streamnative";
  std::string token_key;
  std::string anonymous_role;
  std::uint16_t control_port = 0;
  std::uint64_t seed = 1;
  std::string clock = "flow";
  double rate = 1.0;
  std::int32_t partitions = 1;
  bool auto_create = true;
  std::vector<std::string> settings;
  std::vector<std::string> features;
  std::vector<std::string> topics;
  std::string record;
  bool no_record = false;
  std::string profile;
  std::string cluster_id;
  std::int64_t kept_bytes = 0;
  bool advertise_only_implemented = false;
  bool ursa = false;
  bool strict_entry_format = false;
  bool crash_by_session = false;
  bool real_delays = false;
  std::string ready_file;
  bool exit_with_parent = false;
  bool follow = false;
  std::string listen = "127.0.0.1";
  std::string advertise;
  std::string protocol = "PLAINTEXT";
  std::vector<std::string> mechanisms;
  std::vector<std::string> users;
  TlsOptions tls;
  std::string client_auth = "none";
};

constexpr const char* kServeExamples =
    "Examples:\n"
    "  wavetank serve --topic orders:3:3\n"
    "  wavetank serve --brokers 1 --port 9092 --control-port 8080\n"
    "  wavetank serve --clock frozen --record run.wtj\n"
    "  wavetank serve --security-protocol SASL_SSL --sasl-user alice:secret\n"
    "  wavetank serve --set num.partitions=6 --set auto.create.topics.enable=false\n"
    "  wavetank serve --topic orders -- pytest tests/\n"
    "\n"
    "The first line on standard output is one JSON object with all addresses; it is there once clients\n"
    "can connect. SIGTERM and SIGINT end the program and complete the recording.\n"
    "\n"
    "With '-- COMMAND' the command runs beside the cluster and finds the addresses in its environment:\n"
    "KAFKA_BOOTSTRAP_SERVERS, SPRING_KAFKA_BOOTSTRAP_SERVERS, PULSAR_SERVICE_URL, SCHEMA_REGISTRY_URL and\n"
    "WAVETANK_CONTROL. The cluster ends with it, and its exit code is the program's.";

constexpr const char* kReplayExamples =
    "Examples:\n"
    "  wavetank replay run.wtj\n"
    "  wavetank replay run.wtj --json\n"
    "\n"
    "Exit code 0: all came out as recorded; the hash is printed. 3: something differs; the first\n"
    "difference is printed. 4: the recording is damaged, partial or not there.";

constexpr const char* kDemoExamples =
    "Examples:\n"
    "  wavetank demo          the story, then the cluster serves until Ctrl-C\n"
    "  wavetank demo --once   the story only; exit code 1 when something was not as promised";

constexpr const char* kInspectExamples =
    "Examples:\n"
    "  wavetank inspect run.wtj\n"
    "  wavetank inspect run.wtj --most 20\n"
    "  wavetank inspect run.wtj --story";

constexpr const char* kReportExamples =
    "Examples:\n"
    "  wavetank report run.wtj -o run.html";

void add_security(CLI::App& app, ServeFlags& flags) {
  app.add_option("--security-protocol", flags.protocol, "How clients connect")
      ->check(CLI::IsMember({"PLAINTEXT", "SASL_PLAINTEXT", "SSL", "SASL_SSL"}))
      ->capture_default_str();
  app.add_option("--sasl-user", flags.users, "A user, NAME:PASSWORD (repeatable)");
  app.add_option("--token-key", flags.token_key,
                 "Secret, or public key (PEM), of the tokens by which clients of both protocols log in");
  app.add_option("--anonymous-role", flags.anonymous_role,
                 "Role of Pulsar's clients that do not log in, as anonymousUserRole; refused by default");
  app.add_option("--sasl-mechanisms", flags.mechanisms,
                 "Of PLAIN,SCRAM-SHA-256,SCRAM-SHA-512; all by default")
      ->delimiter(',');
  app.add_option("--tls-cert", flags.tls.certificate_file,
                 "Server certificate (PEM); made at the start by default");
  app.add_option("--tls-key", flags.tls.key_file, "Its key (PEM)");
  app.add_option("--tls-ca", flags.tls.client_ca_file, "Who signs the certificates of clients (PEM)");
  app.add_option("--tls-client-auth", flags.client_auth, "Whether clients are asked for certificates")
      ->check(CLI::IsMember({"none", "requested", "required"}))
      ->capture_default_str();
}

// One port for each broker, from the first on; none when it is 0.
Status take_ports(std::uint16_t first, std::string_view flag, std::int32_t brokers,
                  std::vector<std::uint16_t>& ports) {
  if (first == 0) return ok_status();
  if (first + brokers - 1 > 65'535) {
    return make_status(StatusCode::kInvalidArgument,
                       std::string(flag) + ": there are not enough ports above it for all brokers.");
  }
  for (std::int32_t i = 0; i < brokers; ++i) ports.push_back(static_cast<std::uint16_t>(first + i));
  return ok_status();
}

Status take_security(const ServeFlags& flags, SessionOptions& session) {
  cluster::SecurityOptions& security = session.cluster.security;
  const StatusOr<cluster::SecurityProtocol> protocol = cluster::protocol_from_name(flags.protocol);
  if (!protocol.ok()) return protocol.status();
  security.protocol = *protocol;
  security.mechanisms = flags.mechanisms;
  for (const std::string& user : flags.users) {
    if (Status added = cluster::add_user(security, user); !added.ok()) return added;
  }
  if (!flags.token_key.empty()) security.users[std::string(kTokenPrefix)] = flags.token_key;
  if (!flags.anonymous_role.empty()) {
    if (flags.token_key.empty())
      return make_status(StatusCode::kInvalidArgument,
                         "--anonymous-role needs --token-key: without it nobody logs in.");
    security.users[std::string(kAnonymousUser)] = flags.anonymous_role;
  }
  const bool wants_tls = !flags.tls.certificate_file.empty() || !flags.tls.key_file.empty() ||
                         !flags.tls.client_ca_file.empty() || flags.client_auth != "none";
  if (wants_tls && !security.tls()) {
    return make_status(StatusCode::kInvalidArgument,
                       "The brokers do not speak TLS: --tls-… needs "
                       "--security-protocol SSL or SASL_SSL.");
  }
  session.tls = flags.tls;
  if (flags.client_auth == "requested") session.tls.client_auth = ClientAuth::requested;
  if (flags.client_auth == "required") session.tls.client_auth = ClientAuth::required;
  return ok_status();
}

void add_serve(CLI::App& app, ServeFlags& flags) {
  app.footer(kServeExamples);
  app.add_option("--brokers", flags.brokers, "Number of brokers")
      ->check(CLI::Range(1, 64))
      ->capture_default_str();
  app.add_option("--first-broker-id", flags.first_broker_id, "Id of the first broker; the others follow")
      ->check(CLI::Range(0, 1'000'000))
      ->capture_default_str();
  app.add_option("--port", flags.port,
                 "Port of the first broker, the others on the next ones; 0: any free ports")
      ->check(CLI::Range(0, 65'535))
      ->capture_default_str();
  app.add_option("--pulsar-port", flags.pulsar_port, "The same for Pulsar clients")->capture_default_str();
  app.add_option("--admin-port", flags.admin_port, "The same for Pulsar's admin interface")
      ->capture_default_str();
  app.add_option("--registry-port", flags.registry_port, "Port of the schema registry; 0: any free one")
      ->check(CLI::Range(0, 65'535));
  app.add_option("--pulsar-schema-rules", flags.pulsar_schema_rules,
                 "Whose defaults apply to Pulsar's schemas while no compatibility strategy is set")
      ->check(CLI::IsMember({"streamnative", "apache"}))
      ->capture_default_str();
  app.add_option("--control-port", flags.control_port, "Port of the control API; 0: any free one")
      ->check(CLI::Range(0, 65'535))
      ->capture_default_str();
  app.add_option("--listen", flags.listen, "Address to listen on; 0.0.0.0: all, as in a container")
      ->capture_default_str();
  app.add_option(
      "--advertise", flags.advertise,
      "HOST[:PORT] that clients are told, where they come through a proxy or from elsewhere; the port is "
      "that of the first broker");
  app.add_option("--seed", flags.seed, "Seed of everything random")
      ->check([](const std::string& text) {
        return std::string(text.starts_with('-') ? "A seed is not negative." : "");
      })
      ->capture_default_str();
  app.add_option("--clock", flags.clock,
                 "flow: time follows the wall clock; frozen: it moves on advance only")
      ->check(CLI::IsMember({"flow", "frozen"}))
      ->capture_default_str();
  app.add_option("--rate", flags.rate, "How much faster than the wall clock time flows")
      ->check(CLI::Range(0.001, 1'000'000.0))
      ->capture_default_str();
  app.add_option("--partitions", flags.partitions, "Partitions of a topic that is created without a count")
      ->check(CLI::Range(1, 100'000))
      ->capture_default_str();
  auto* create = app.add_flag("--auto-create", flags.auto_create);
  create->description("Create topics when they are first used: the default");
  app.add_flag_callback(
         "--no-auto-create", [&flags] { flags.auto_create = false; }, "Do not create topics by themselves")
      ->excludes(create);
  app.add_option("--set", flags.settings, "A broker config, KEY=VALUE as in server.properties (repeatable)");
  app.add_option("--feature", flags.features,
                 "A level of a feature to begin with, NAME=LEVEL such as group.version=0 (repeatable)");
  app.add_option("--topic", flags.topics,
                 "A topic to begin with, NAME[:PARTITIONS[:REPLICATION]] (repeatable)");
  auto* record = app.add_option("--record", flags.record, "Write the recording to this file");
  app.add_flag("--no-record", flags.no_record, "Record nothing")->excludes(record);
  app.add_option("--profile", flags.profile, "Release to behave like, such as kafka-4.4");
  app.add_option("--cluster-id", flags.cluster_id, "Cluster id; drawn from the seed by default");
  app.add_option("--keep-bytes", flags.kept_bytes,
                 "Of each partition at most so many; the oldest records go when there are more. 0: all stay")
      ->check(CLI::NonNegativeNumber)
      ->capture_default_str();
  app.add_flag("--advertise-only-implemented", flags.advertise_only_implemented,
               "Tell clients only of the APIs that there are");
  app.add_flag("--ursa", flags.ursa,
               "As on StreamNative's engine Ursa: the format pulsar_non_batched means pulsar, and the "
               "statistics of topics lack Kafka's clients");
  app.add_flag("--strict-entry-format", flags.strict_entry_format,
               "Refuse Pulsar producers on topics in the format kafka");
  app.add_flag("--crash-by-session", flags.crash_by_session,
               "A crashed broker is missed when its session expires, not at once");
  app.add_flag("--real-delays", flags.real_delays, "Links between brokers and services take time");
  add_security(app, flags);
  app.add_option("--ready-file", flags.ready_file, "Write the first line of output to this file as well");
  app.add_flag("--follow", flags.follow, "Tell on standard error what happens, as it happens");
  app.add_flag("--exit-with-parent", flags.exit_with_parent,
               "End when the process that started this one has ended, however it did");
}

bool is_bare_topic_name(const std::string& name) {
  return !name.empty() && name.size() <= 249;
}

// The cluster's options are checked later: here it is only about the form.
Status take_feature(const std::string& text, cluster::ClusterOptions& options) {
  const std::size_t equals = text.find('=');
  const std::string level = equals == std::string::npos ? "" : text.substr(equals + 1);
  std::int16_t number = 0;
  const auto [end, error] = std::from_chars(level.data(), level.data() + level.size(), number);
  if (equals == 0 || error != std::errc() || end != level.data() + level.size()) {
    return make_status(StatusCode::kInvalidArgument, "--feature: '" + text + "' is not NAME=LEVEL.");
  }
  options.features[text.substr(0, equals)] = number;
  return ok_status();
}

StatusOr<ServeArguments> serve_arguments(const ServeFlags& flags) {
  ServeArguments out;
  cluster::ClusterOptions& cluster = out.session.cluster;
  cluster.seed = flags.seed;
  cluster.brokers = flags.brokers;
  cluster.first_broker_id = flags.first_broker_id;
  cluster.cluster_id = flags.cluster_id;
  cluster.default_partitions = flags.partitions;
  cluster.auto_create_topics = flags.auto_create;
  cluster.kept_bytes = flags.kept_bytes;
  cluster.advertise_only_implemented = flags.advertise_only_implemented;
  cluster.ursa = flags.ursa;
  cluster.strict_entry_format = flags.strict_entry_format;
  cluster.apache_schema_rules = flags.pulsar_schema_rules == "apache";
  out.session.registry_port = flags.registry_port;
  cluster.crash_by_session = flags.crash_by_session;
  if (!flags.profile.empty()) cluster.profile = flags.profile;
  out.session.real_delays = flags.real_delays;
  out.session.clock = flags.clock == "frozen" ? ClockMode::frozen : ClockMode::flow;
  out.session.rate = flags.rate;
  if (out.session.clock == ClockMode::frozen && flags.rate != 1.0)
    return make_status(StatusCode::kInvalidArgument, "--rate: a frozen clock has none.");
  for (const auto& [first, flag, ports] :
       {std::tuple(flags.port, "--port", &out.session.ports),
        std::tuple(flags.pulsar_port, "--pulsar-port", &out.session.pulsar_ports),
        std::tuple(flags.admin_port, "--admin-port", &out.session.admin_ports)}) {
    if (Status taken = take_ports(first, flag, flags.brokers, *ports); !taken.ok()) return taken;
  }
  out.session.recording.where = RecordingOptions::Where::off;
  if (!flags.record.empty()) {
    out.session.recording.where = RecordingOptions::Where::file;
    out.session.recording.path = flags.record;
    out.session.recording.limit_bytes = kDefaultJournalLimit_bytes;
  }
  if (Status taken = take_security(flags, out.session); !taken.ok()) return taken;
  for (const std::string& setting : flags.settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos || equals == 0) {
      return make_status(StatusCode::kInvalidArgument, "--set: '" + setting + "' is not KEY=VALUE.");
    }
    Status applied = apply_broker_config(out.session, setting.substr(0, equals), setting.substr(equals + 1));
    if (!applied.ok()) return make_status(applied.code(), "--set: " + std::string(message_of(applied)));
  }
  for (const std::string& feature : flags.features) {
    if (Status taken = take_feature(feature, cluster); !taken.ok()) return taken;
  }
  for (const std::string& topic : flags.topics) {
    StatusOr<TopicArgument> parsed = parse_topic(topic);
    if (!parsed.ok()) return parsed.status();
    out.topics.push_back(std::move(*parsed));
  }
  out.control_port = flags.control_port;
  out.ready_file = flags.ready_file;
  out.exit_with_parent = flags.exit_with_parent;
  out.follow = flags.follow;
  out.session.listen = flags.listen;
  out.session.advertise = flags.advertise;
  if (Status valid = cluster::validate(cluster); !valid.ok()) return valid;
  return out;
}

// "serve, replay, demo"
std::string commands_of(const CLI::App& app) {
  std::string names;
  for (const CLI::App* command : app.get_subcommands({}))
    names += (names.empty() ? "" : ", ") + command->get_name();
  return names;
}

bool has_command(const CLI::App& app, const std::string& name) {
  const std::vector<const CLI::App*> commands = app.get_subcommands({});
  return std::any_of(commands.begin(), commands.end(),
                     [&name](const CLI::App* command) { return command->get_name() == name; });
}

Arguments usage_error(std::string sentence) {
  Arguments out;
  out.exit_code = kExitUsage;
  out.error = "wavetank: " + std::move(sentence) + "\nRun 'wavetank --help' for what there is.\n";
  return out;
}

}  // namespace

StatusOr<TopicArgument> parse_topic(const std::string& text) {
  const auto bad = [&](const std::string& why) {
    return make_status(StatusCode::kInvalidArgument, "--topic: '" + text + "': " + why);
  };
  TopicArgument topic;
  std::vector<std::string> parts;
  std::size_t from = 0;
  for (std::size_t colon; (colon = text.find(':', from)) != std::string::npos; from = colon + 1) {
    parts.push_back(text.substr(from, colon - from));
  }
  parts.push_back(text.substr(from));
  if (parts.size() > 3) return bad("write NAME[:PARTITIONS[:REPLICATION]].");
  if (!is_bare_topic_name(parts[0])) return bad("the name is empty or too long.");
  topic.name = parts[0];
  std::int32_t* const numbers[] = {&topic.partitions, &topic.replication_factor};
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string& part = parts[i];
    std::int32_t& number = *numbers[i - 1];
    const auto [end, error] = std::from_chars(part.data(), part.data() + part.size(), number);
    if (error != std::errc() || end != part.data() + part.size() || number < 1) {
      return bad("'" + part + "' is no positive number.");
    }
  }
  return topic;
}

Arguments parse_arguments(std::vector<std::string> arguments) {
  CLI::App app("A Kafka and Pulsar cluster in one process, with a clock and faults that the test owns.",
               "wavetank");
  app.require_subcommand(1);
  app.footer(
      "Examples:\n  wavetank demo\n  wavetank serve --topic orders:3:3\n  wavetank run scenarios/\n"
      "  wavetank replay run.wtj\n"
      "\n'wavetank COMMAND --help' explains a command.");
  ServeFlags serve;
  Arguments out;
  CLI::App& serve_app =
      *app.add_subcommand("serve", "Run a cluster for clients to connect to, with a control API");
  add_serve(serve_app, serve);
  CLI::App& replay_app = *app.add_subcommand("replay", "Repeat a recorded run without sockets and compare");
  replay_app.footer(kReplayExamples);
  replay_app.add_option("file", out.replay.file, "The recording")->required();
  replay_app.add_flag("--json", out.replay.json, "Answer as one JSON object");
  CLI::App& demo_app = *app.add_subcommand("demo", "Play a short story that shows what Wavetank does");
  demo_app.footer(kDemoExamples);
  demo_app.add_flag("--once", out.demo.once, "End after the story");
  CLI::App& inspect_app = *app.add_subcommand("inspect", "Print the entries of a recording as text");
  inspect_app.footer(kInspectExamples);
  inspect_app.add_option("file", out.inspect.file, "The recording")->required();
  auto* most = inspect_app.add_option("--most", out.inspect.most, "Print at most so many entries");
  inspect_app.add_flag("--story", out.inspect.story, "Tell what happened instead, for people")
      ->excludes(most);
  CLI::App& report_app =
      *app.add_subcommand("report", "Make a page of a recording: who asked what, and what came of it");
  report_app.footer(kReportExamples);
  report_app.add_option("file", out.report.file, "The recording")->required();
  report_app.add_option("-o,--out", out.report.out,
                        "The page to write; by default the recording's name with .html");
  add_scenario_commands(app, out);
  CLI::App& version_app = *app.add_subcommand("version", "Print the version");
  version_app.footer("Examples:\n  wavetank version");
  if (arguments.size() == 1 && arguments.front() == "--version") arguments.front() = "version";
  if (arguments.empty()) return usage_error("Say what to do: " + commands_of(app) + ".");
  if (!arguments.front().starts_with('-') && !has_command(app, arguments.front())) {
    return usage_error("There is no command '" + arguments.front() + "'; there are " + commands_of(app) +
                       ".");
  }
  std::vector<std::string> command;
  const auto dashes = std::find(arguments.begin(), arguments.end(), "--");
  if ((arguments.front() == "serve" || arguments.front() == "run") && dashes != arguments.end()) {
    command.assign(dashes + 1, arguments.end());
    arguments.erase(dashes, arguments.end());
    if (command.empty()) return usage_error(arguments.front() + ": behind '--' there must be a command.");
    out.run.command = command;
  }
  std::reverse(arguments.begin(), arguments.end());
  try {
    app.parse(std::move(arguments));
  } catch (const CLI::CallForHelp&) {
    const std::vector<CLI::App*> chosen = app.get_subcommands();
    out.out = chosen.empty() ? app.help() : chosen.front()->help("wavetank");
    return out;
  } catch (const CLI::ParseError& error) {
    return usage_error(error.what());
  }
  if (serve_app.parsed()) {
    StatusOr<ServeArguments> parsed = serve_arguments(serve);
    if (!parsed.ok()) return usage_error(std::string(message_of(parsed.status())));
    out.serve = std::move(*parsed);
    out.serve.command = std::move(command);
    out.command = Arguments::Command::serve;
  }
  if (replay_app.parsed()) out.command = Arguments::Command::replay;
  if (demo_app.parsed()) out.command = Arguments::Command::demo;
  if (inspect_app.parsed()) out.command = Arguments::Command::inspect;
  if (Status taken = take_scenario_command(app, out); !taken.ok())
    return usage_error(std::string(message_of(taken)));
  if (report_app.parsed()) out.command = Arguments::Command::report;
  if (version_app.parsed()) out.command = Arguments::Command::version;
  return out;
}

}  // namespace wt::harness::cli
