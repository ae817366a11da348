// The commands of the program. Each returns the program's exit code; results go to standard output, logs
// to standard error.
#pragma once

#include <functional>

#include "harness/cli/arguments.h"

namespace wt::harness::cli {

int serve(const ServeArguments& arguments);
int dump(const DumpArguments& arguments);
int replay(const ReplayArguments& arguments);
int demo(const DemoArguments& arguments);
int inspect(const InspectArguments& arguments);
int run(const RunArguments& arguments);
int explain(const RunArguments& arguments);
int format(const FormatArguments& arguments);
int judge(const JudgeArguments& arguments);
int convert_recording(const ConvertArguments& arguments);
int fuzz(const FuzzArguments& arguments);
int merge_parts(const FuzzArguments& arguments);
int report(const ReportArguments& arguments);
int version();

// Until SIGTERM or SIGINT comes, or `over` says so, which is asked now and then; then stops the session.
// False when there was a finding, whose report is printed. Signals must have been blocked by block_signals()
// before any thread was started.
void block_signals();
bool wait_for_end(Session& session, const std::function<bool()>& over = nullptr,
                  const std::function<void()>& before_stop = nullptr);

// The first line that `serve` prints.
std::string ready_line(Session& session, const std::string& control_url);
// The same for the environment of a command, NAME=VALUE.
std::vector<std::string> addresses_as_variables(const Session& session, const std::string& control_url);

}  // namespace wt::harness::cli
