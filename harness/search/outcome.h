// What is kept of one run with faults.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/check/oracle/excuses.h"
#include "harness/search/names.h"
#include "harness/search/trial.h"

namespace wt::harness::search {

// A run is given up when the search ends. The other values are those of stored results.
enum class TestEnd : std::uint8_t { none, passed, failed, timed_out, stopped_early, given_up };
// Completes a sentence that begins with "The test".
std::string test_words(TestEnd end);

// What the faults have done to the service. One verdict in two of these points to two bugs.
enum class Circumstance : std::uint8_t { unknown, at_start, redelivery, restart, undisturbed, handover };

// How the steps of a failure differ from those without faults. See Deviation.
struct Signature {
  std::vector<std::string> lacking{};
  std::vector<std::string> repeated{};
  std::vector<std::string> with_other_result{};
  std::set<std::string> harms{};  // the verdict and the topic of each difference
  // The number of records and lines that differ, and at least 1. The results of 0.6.0 and before have 0.
  std::int64_t extent = 0;
  bool recovers = true;  // The service works on later input, or nothing has tested that.
};

// What a result keeps of one fault of a trial.
struct NamedFault {
  Kind kind = Kind::own;
  std::string name{};
  std::string stem{};                // It is the name without the number.
  std::vector<std::string> steps{};  // It hits the step that has one of these names.
};

struct Outcome {
  std::string fault{};  // the name of the trial
  std::vector<NamedFault> faults{};
  bool has_flowing_input = false;
  std::uint64_t seed = 0;
  std::string course{};     // A hash of the times of the services' effects.
  std::size_t number = 0;   // in the plan; a stored result lacks it
  bool is_required = true;  // The search needs it for its verdict.
  Verdict verdict{};
  Circumstance circumstance = Circumstance::unknown;
  TestEnd test = TestEnd::none;
  std::vector<std::string> timeline{};  // the few lines around the fault
  std::vector<std::string> output{};    // the failed assertion, and what the service does not usually print
  std::vector<std::string> differences{};  // the further ones in topics, and those of the check
  std::vector<std::string> proposals{};    // Each is a sentence that ends with a promise.
  json::array rules{};
  std::string steps{};  // what a test must do besides arming the rules
  // These are the paths of the recording and of the whole timeline, and in a stored result that of the input.
  std::string recording{};
  std::string log{};
  std::string input{};
  Signature signature{};
  bool has_handover_copies = false;
  bool is_known = false;   // An earlier search has had this failure.
  json::object details{};  // They are the front end's own, and no report has them.
  bool ends_search = false;
  std::set<oracle::Excuse> excuses{};  // A stored result lacks them.
  std::string language{};              // of the rules, unless it is that of the summary
  // Only `wavetank test` has these.
  std::string place{};               // The file and the line at which the test has ended.
  std::string paste{};               // Where the rules belong.
  bool reads_after_refusal = false;  // The test has gone on to read although a write was refused.
};

// Gives the outcome the name and the faults of its trial.
void name_after(const Trial& trial, Outcome& outcome);
// Returns the name of the trial without the number of its last fault.
std::string stem_of(const Outcome& outcome);
// Whether two failures are one finding.
bool have_same_cause(const Outcome& one, const Outcome& other);

json::object outcome_to_json(const Outcome& outcome);
Outcome outcome_from_json(const json::value& value);

}  // namespace wt::harness::search
