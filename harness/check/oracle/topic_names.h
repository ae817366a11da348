// Recognises a topic that has another name in each run.
#pragma once

#include "harness/check/oracle/baseline.h"

namespace wt::harness::oracle {

// Gives the baseline the patterns with which generalize_topics works.
void learn_topic_names(const History& first, const History& second, Baseline& baseline);

}  // namespace wt::harness::oracle
