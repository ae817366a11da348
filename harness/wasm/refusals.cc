// This file also takes the place of the sources that declare Linux's commands and that read keys with
// OpenSSL.
#include "harness/wasm/refusals.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "harness/cli/scenario_arguments.h"
#include "harness/cli/test_command.h"
#include "harness/core/runner/command_effects.h"
#include "harness/host/config/key_sets.h"
#include "harness/host/config/key_stores.h"
#include "harness/host/system/signals.h"
#include "sim/cluster/key_store_configs.h"

namespace wt::harness {
namespace {

struct NativeCommand {
  const char* name;
  const char* reason;
};
constexpr const char* kReadsScenarios = "scenario files are read with the Protobuf library";
constexpr std::array kNativeCommands = {
    NativeCommand{"test", "it traps the system calls of your command"},
    NativeCommand{"explore", "it traps the system calls of your service"},
    NativeCommand{"fuzz", "it forks worker processes"},
    NativeCommand{"demo", "its clients run on threads"},
    NativeCommand{"dump", "it opens a connection of its own; --data and the fixtures can dump"},
    NativeCommand{"run", kReadsScenarios},
    NativeCommand{"explain", kReadsScenarios},
    NativeCommand{"fmt", kReadsScenarios},
    NativeCommand{"convert", kReadsScenarios},
    NativeCommand{"judge", "it is a part of the scenario runner"}};
constexpr const char* kNativeOnly = "Needs the native program for Linux";

Status needs_native(const std::string& what, const char* reason) {
  return make_status(StatusCode::kInvalidArgument,
                     absl::StrCat(what, " needs the native program for Linux, because ", reason,
                                  ". This is the WebAssembly module; the container image has that program."));
}

std::string without_effect(const std::string& name, const char* what) {
  return absl::StrCat("The broker config '", name,
                      "' has no effect, because the WebAssembly module reads no ", what, ".");
}

}  // namespace

Status wasm::check_command(const std::vector<std::string>& words) {
  if (std::ranges::any_of(
          words, [](const std::string& word) { return word == "--image" || word.starts_with("--image="); }))
    return needs_native("--image", "it reads the environment; --config takes a file of variables");
  for (const NativeCommand& command : kNativeCommands) {
    if (!words.empty() && words.front() == command.name)
      return needs_native(absl::StrCat("'", command.name, "'"), command.reason);
  }
  return ok_status();
}

Status wasm::check_request(const std::string& request) {
  if (!adds_rule_for_process(request)) return ok_status();
  return needs_native("A rule that kills or pauses a client", "it looks up the process of a connection");
}

const char* cli::summary_of_linux_command(const char* /*summary*/) {
  return kNativeOnly;
}

// This is called after `test`, `explore`, `demo` and `dump` have been added.
void cli::add_scenario_commands(CLI::App& app, Arguments& /*out*/) {
  std::vector<std::string> footer = absl::StrSplit(app.get_footer(), '\n');
  for (const NativeCommand& command : kNativeCommands) {
    const auto is_it = [&command](const CLI::App* known) { return known->get_name() == command.name; };
    const std::vector<CLI::App*> known = app.get_subcommands(std::function<bool(CLI::App*)>(is_it));
    (known.empty() ? app.add_subcommand(command.name) : known.front())->description(kNativeOnly);
    const std::string example = absl::StrCat("  wavetank ", command.name);
    std::erase_if(footer, [&example](const std::string& line) { return line.starts_with(example); });
  }
  app.footer(absl::StrJoin(footer, "\n"));
}

Status cli::take_scenario_command(const CLI::App& /*app*/, Arguments& /*out*/) {
  return ok_status();
}

// Signals reach only the module's host.
bool is_interrupted_by_signal() {
  return false;
}

void take_key_set(cluster::ClusterOptions& options, const std::string& name, const std::string& url) {
  options.warnings.erase(name);
  if (!url.empty()) options.warnings[name] = without_effect(name, "key set; use --token-key");
}

UnusableStore settle_key_stores(SessionOptions& options) {
  for (const auto& [name, value] : options.cluster.static_configs) {
    if (cluster::key_store_config(name).empty() || options.cluster.warnings.contains(name)) continue;
    const TlsOptions& tls = options.tls;
    const bool is_needed = name.find("ssl.truststore") == std::string::npos
                               ? tls.certificate_file.empty()
                               : tls.client_auth != ClientAuth::none && tls.client_ca_file.empty();
    if (is_needed && !value.empty() && !name.ends_with(".password") && !name.ends_with(".type"))
      return {name, "the WebAssembly module reads no key store; use --tls-cert and --tls-ca"};
    options.cluster.warnings[name] = without_effect(name, "key store");
  }
  return {};
}

}  // namespace wt::harness
