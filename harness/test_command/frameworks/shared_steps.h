// The steps that several frameworks take to start a program and to read its report.
#pragma once

#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {

// Removes each option whose name matches the pattern, and returns the last value.
std::string take_options(Words& arguments, const std::string& names);
bool has_word(const Words& words, const std::string& pattern);
// Returns the words between an interpreter and its script, whose own options may look the same. A word that
// matches `with_value` is followed by its value, and one that matches `last` by the script's arguments.
Words interpreter_options(const Words& command, const std::string& with_value,
                          const std::string& last = "--");

// Lets a shell run the script, in which "$@" is the program with these arguments, and "$0" the report.
void start_shell(ProgramStart& start, const std::string& script, const Words& arguments);
// A shell notes the exit code, which make or CTest would replace. `redirection` applies to the program, and
// the commands of `then` follow it.
void run_below_shell(ProgramStart& start, const Words& arguments, const std::string& redirection = "",
                     const std::string& then = "");
// Takes the exit code of a compiled program whose tests have been read. One that no test explains is a
// failure outside the tests.
void take_exit_code(int status, TestProgram& program);

// Tells the probes of Python, Node and Java where to report.
void set_probe_variables(ProgramStart& start);
// Their reports are lines of JSON. A test may have several, and its first failure counts.
void read_probe_report(const std::string& report, TestProgram& program);

// Sets ReportedTest::selected. Tests with the same key can only run together.
void count_selected(TestProgram& program, const std::function<std::string(const ReportedTest&)>& key_of);
Words report_lines(const std::string& text);
// Returns the lines of a source file without their indentation, or none.
Words source_lines(const std::string& folder, const std::string& file);

}  // namespace wt::harness::launch
