// What the user says may differ between runs, or must not. docs/reference/explore.md describes the words.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/check/oracle/verdict.h"
#include "sim/kernel/status.h"

namespace wt::harness::oracle {

struct Promise {
  std::string topic = "*";  // a shell pattern
  std::vector<std::string> varies{};
  std::vector<std::string> ids{};
  std::vector<std::string> latest{};
  std::string items{};
  bool dead_letters = false;
  bool ignore = false;
  bool exactly_once = false;
  std::vector<VerdictKind> allow{};
  std::string option{};                 // "--allow" or "--exactly-once", if it stems from one of them
  std::vector<std::string> failures{};  // "value.status=failed"
  bool clean_handover = false;

  bool covers(const std::string& name) const;
  // Returns `promise { topic: "invoices" varies: "value.attempt" }`, which Promises::add_text reads.
  std::string text() const;
};

struct Promises {
  std::vector<Promise> all;
  // These two concern a whole search: `--allow untried` and `--allow blind-check`.
  bool allows_untried = false;
  bool allows_blind_check = false;

  // Takes textproto with any number of `promise { … }`, or the bare fields of one. An error is
  // InvalidArgument, begins with `source` (a file's name, or "--promise") and the line, and adds nothing.
  Status add_text(std::string_view text, const std::string& source);
  // Takes the argument of --allow: VERDICT, VERDICT:TOPIC, "untried" or "blind-check".
  Status add_allowed(const std::string& entry);
  void add_exactly_once(const std::string& topic);

  // A verdict without a topic is allowed only by a promise for all topics.
  bool allows(VerdictKind kind, const std::string& topic = "") const;
  // Returns the words of all promises that cover the topic, as one promise.
  Promise about(const std::string& topic) const;
};

// A report prints `condition`, then "add" with the advice of its front end, and then `promise.text()`.
struct Proposal {
  std::string condition;  // "If no reader of invoices uses value.id to recognise a copy"
  Promise promise;
};

}  // namespace wt::harness::oracle
