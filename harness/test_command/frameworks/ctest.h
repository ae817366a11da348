// CTest starts the programs of other frameworks, often one for each test. A run of one test must not pay for
// the entries of all the others.
#pragma once

#include <map>

#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {

// Whether it is a CTest that runs the entries which its options select, and nothing else.
bool is_plain_ctest(const process::Program& program, const process::Variables& variables);
// Makes CTest write its entries to the report before it runs them.
void list_ctest_entries(ProgramStart& start);

class CtestEntries {
 public:
  CtestEntries(const std::string& report, const std::vector<TestProgram>& programs);
  // Returns the options that leave out the entries of all other known programs, or none.
  Words options_for(const TestProgram& program) const;

 private:
  std::map<std::string, std::string> patterns_;  // by the key of a program
  std::string unknown_;                          // These entries may set the tests up.
};

}  // namespace wt::harness::launch
