#include "harness/cli/launch/outside_check.h"

#include <signal.h>

#include <cstdio>
#include <filesystem>

#include "harness/cli/launch/signal_scope.h"
#include "harness/core/runner/wall_clock.h"
#include "harness/host/system/child.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/search/run_folder.h"

namespace wt::harness::launch {
namespace {

constexpr DurationNs kLongestCheck_ns = kMinute_ns;
constexpr std::size_t kMaxCheckOutput_bytes = std::size_t{16} << 20;

bool is_too_long(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size_bytes = std::filesystem::file_size(path, error);
  return !error && size_bytes > kMaxCheckOutput_bytes;
}

}  // namespace

search::CheckOutput run_check(const std::string& command, const std::string& folder,
                              const std::vector<std::string>& serve_options,
                              const std::vector<std::string>& variables) {
  constexpr int kTimedOut = 124;  // as timeout(1) reports it
  const std::string text = folder + "/check-output";
  const std::string errors = folder + "/check-errors";
  std::vector<std::string> words = {"/bin/sh", "-c", R"(exec "$@" >"$0-wrapper" 2>&1)", text};
  words.insert(words.end(), {own_program(), "serve", "--exit-with-parent"});
  words.insert(words.end(), serve_options.begin(), serve_options.end());
  words.insert(words.end(),
               {"--", "/bin/sh", "-c", R"(exec /bin/sh -c "$0" >"$1" 2>"$2")", command, text, errors});
  (void)std::remove(text.c_str());
  StatusOr<Child> child = Child::start(words, variables);
  if (!child.ok()) return {1, "", std::string(message_of(child.status()))};
  const TimeNs deadline_ns = system_wall_clock().monotonic_ns() + kLongestCheck_ns;
  for (;;) {
    const std::optional<int> code = child->exit_code();
    const bool floods = is_too_long(text) || is_too_long(errors);
    if (code && !floods)
      return {*code, search::read_file(text),
              search::read_file(search::file_exists(text) ? errors : text + "-wrapper")};
    if (floods || is_interrupt_pending() || system_wall_clock().monotonic_ns() >= deadline_ns) {
      if (!code) ::kill(child->target(), SIGKILL);
      return {kTimedOut, "",
              floods ? "The check printed more than 16 MiB." : "The check did not end within 60 s.", true};
    }
    await_end_of_child(100 * kMillisecond_ns);
  }
}

}  // namespace wt::harness::launch
