// The `wavetank` program: parses its arguments and runs one command.
#include <algorithm>
#include <cstdio>
#include <string_view>

#include "harness/cli/commands.h"
#include "harness/cli/explore.h"
#include "harness/cli/program/small_objects.h"
#include "harness/cli/test_command.h"
#include "harness/host/system/test_run.h"
#include "harness/host/system/this_process.h"

using wt::harness::cli::Arguments;

static int run(const Arguments& arguments) {
  const bool plays_in_virtual_time = arguments.command == Arguments::Command::fuzz ||
                                     (arguments.command == Arguments::Command::run && !arguments.run.sockets);
  if (plays_in_virtual_time) wt::harness::cli::pool_small_objects();
  switch (arguments.command) {
    case Arguments::Command::serve:
      return wt::harness::cli::serve(arguments.serve);
    case Arguments::Command::dump:
      return wt::harness::cli::dump(arguments.dump);
    case Arguments::Command::replay:
      return wt::harness::cli::replay(arguments.replay);
    case Arguments::Command::demo:
      return wt::harness::cli::demo(arguments.demo);
    case Arguments::Command::inspect:
      return wt::harness::cli::inspect(arguments.inspect);
    case Arguments::Command::run:
      return wt::harness::cli::run(arguments.run);
    case Arguments::Command::explain:
      return wt::harness::cli::explain(arguments.run);
    case Arguments::Command::format:
      return wt::harness::cli::format(arguments.format);
    case Arguments::Command::judge:
      return wt::harness::cli::judge(arguments.judge);
    case Arguments::Command::convert:
      return wt::harness::cli::convert_recording(arguments.convert);
    case Arguments::Command::fuzz:
      if (wt::harness::is_in_test_run()) {
        std::fprintf(stderr, "wavetank: %s\n", wt::harness::kSearchInTestRun);
        return wt::harness::kExitUsage;
      }
      return arguments.fuzz.merged.empty() ? wt::harness::cli::fuzz(arguments.fuzz)
                                           : wt::harness::cli::merge_parts(arguments.fuzz);
    case Arguments::Command::report:
      return wt::harness::cli::report(arguments.report);
    case Arguments::Command::version:
      return wt::harness::cli::version();
    case Arguments::Command::none:
      break;
  }
  std::fputs(arguments.out.c_str(), stdout);
  std::fputs(arguments.error.c_str(), stderr);
  return arguments.exit_code;
}

int main(int argc, char** argv) {
  wt::harness::prepare_standard_streams();
  const bool explores = argc > 1 && std::string_view(argv[1]) == "explore";
  if (explores) wt::harness::cli::pool_small_objects();
  const bool tests = argc > 1 && std::string_view(argv[1]) == "test";
  const int code = tests      ? wt::harness::cli::run_test_command({argv + 2, argv + argc})
                   : explores ? wt::harness::cli::run_explore({argv + 2, argv + argc})
                              : run(wt::harness::cli::parse_arguments({argv + 1, argv + argc}));
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
  // Nobody has seen the results.
  std::fputs("wavetank: standard output could not be written\n", stderr);
  return std::max(code, wt::harness::kExitDamaged);
}
