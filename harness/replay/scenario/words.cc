// Steps and their outcomes in the timeline's words.
#include "harness/core/timeline/command_phrases.h"
#include "harness/replay/scenario/scenario.h"

namespace wt::harness::scenario {

std::string in_words(const Step& step) {
  const CommandPhrase phrase = describe_command(step.call);
  return phrase.who == kTestActor ? phrase.what : phrase.who + " " + phrase.what;
}

std::string outcome_in_words(const cluster::json::object& answer, const Step& step) {
  return describe_outcome(answer, step.looks() && step.expect ? &*step.expect : nullptr);
}

}  // namespace wt::harness::scenario
