// The summary as text for people and as a JUnit report.
#include <absl/strings/ascii.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/explore/rule_text.h"
#include "harness/explore/summary.h"
#include "harness/timeline/text.h"

namespace wt::harness::explore {
namespace {

constexpr const char* kIndent = "    ";

std::string labelled(std::string label, const std::string& text) {
  label.resize(std::max<std::size_t>(label.size() + 2, 10), ' ');
  return label + printable(text) + "\n";
}

std::string only_option(const std::string& fault, const std::string& language) {
  if (language == "cpp") return "options.only = {" + string_literal(fault) + "}";
  return "--only " + shell_quoted(fault);
}

std::string evidence_text(const Outcome& outcome) {
  std::string text;
  for (const std::string& line : outcome.differences) text += kIndent + printable(line) + "\n";
  for (const std::string& line : outcome.output) text += kIndent + ("| " + printable(line)) + "\n";
  return text;
}

std::string finding_text(const Finding& finding, const std::string& language) {
  const Outcome& example = finding.example;
  const std::string name = verdict_name(example.verdict.kind);
  std::string text =
      example.verdict.known_defect.empty()
          ? labelled(counts(finding) ? absl::AsciiStrToUpper(name) : name, example.verdict.sentence)
          : labelled("known",
                     name + ": A defect of the client library is the cause. " + example.verdict.sentence);
  const auto add = [&text](const std::string& line) { text += kIndent + printable(line) + "\n"; };
  std::string facts = "Caused by " + counted(std::ssize(finding.faults), "fault") + ". ";
  if (finding.repeats > 0)
    facts += "It recurred in " + std::to_string(finding.recurrences) + " of " +
             std::to_string(finding.repeats) + " repeats. ";
  if (finding.repeats == 0 && example.verdict.known_defect.empty()) facts += "It was not repeated. ";
  add(facts + (example.test.empty() ? "" : "The test " + example.test + "."));
  if (!finding.confirmed && example.verdict.known_defect.empty())
    add("It is not confirmed, so it is no finding, but neither has the service passed.");
  if (!example.verdict.known_defect.empty())
    add("This is a known defect: " + example.verdict.known_defect + ".");
  if (example.verdict.known_defect.empty()) {
    std::for_each(example.timeline.begin(), example.timeline.end(), add);
    text += evidence_text(example);
  }
  const std::optional<VerdictKind> note = verdict_from_name(example.verdict.cause);
  // A test that fails after a redelivery may have seen a double effect, which no topic shows.
  if (example.verdict.kind == VerdictKind::test_fails &&
      (note == VerdictKind::surfaced || note == VerdictKind::forced))
    add("Accept:   --allow " + example.verdict.cause +
        ", if the test demands more than the service promises");
  add("Repeat:   " + only_option(example.fault, language) +
      (example.input.empty() ? "" : " --load " + shell_quoted(example.input)));
  if (!example.verdict.known_defect.empty()) return text;
  for (const json::value& rule : example.rules) add("Rule:     " + rule_text(rule, language));
  if (!example.steps.empty()) add("Then:     " + example.steps);
  if (example.recording.empty()) return text;
  add("Details:  " + (finding.page.empty() ? "wavetank report " : finding.page + ", ") + example.recording);
  add("Resume:   " + resume_command(example.recording));
  return text;
}

std::string notes_text(const std::vector<Outcome>& outcomes, const std::string& language) {
  std::vector<std::pair<const Outcome*, std::int64_t>> notes;
  for (const Outcome& outcome : outcomes) {
    const Verdict& verdict = outcome.verdict;
    if (verdict.kind == VerdictKind::passed || is_failure(verdict.kind)) continue;
    const auto same = std::find_if(notes.begin(), notes.end(), [&](const auto& note) {
      return have_same_cause(note.first->verdict, verdict) && note.first->test == outcome.test &&
             (verdict.kind != VerdictKind::not_judged || note.first->verdict.sentence == verdict.sentence);
    });
    if (same == notes.end()) {
      notes.emplace_back(&outcome, 1);
    } else {
      ++same->second;
    }
  }
  std::string text;
  // The faults are tried in the order of their importance, so the first gap is the one to show.
  bool has_gap = false;
  for (const auto& [first, count] : notes) {
    const bool is_gap =
        first->verdict.kind == VerdictKind::missed || first->verdict.kind == VerdictKind::not_judged;
    if (is_gap && std::exchange(has_gap, true)) continue;
    text += labelled(is_survival(first->verdict.kind) ? "note" : "unknown",
                     verdict_name(first->verdict.kind) + ": " + first->verdict.sentence);
    text += kIndent + counted(count, "fault") + ", such as " + only_option(first->fault, language) +
            (first->test.empty() ? "" : ". The test " + first->test) + ".\n" + evidence_text(*first);
  }
  return text;
}

const Finding* counting_finding(const Summary& summary, const Verdict& verdict) {
  const auto found = std::find_if(summary.findings.begin(), summary.findings.end(), [&](const Finding& one) {
    return counts(one) && have_same_cause(one.example.verdict, verdict);
  });
  return found == summary.findings.end() ? nullptr : &*found;
}

std::int64_t untried_count(const Summary& summary) {
  return std::max<std::int64_t>(0, summary.planned - std::ssize(summary.outcomes));
}

std::string last_line(const Summary& summary) {
  enum Column : std::uint8_t {
    passed,
    noted,
    failed,
    unconfirmed,
    defect,
    timed_out,
    not_restarted,
    unchecked
  };
  constexpr std::array kWords = {"passed",
                                 "with a note",
                                 "failed",
                                 "failed without recurring",
                                 "met a known client defect",
                                 "timed out",
                                 "could not restart the service",
                                 "checked nothing"};
  const auto column_of = [&summary](const Verdict& verdict) {
    if (is_survival(verdict.kind)) return verdict.kind == VerdictKind::passed ? passed : noted;
    if (verdict.kind == VerdictKind::timed_out) return timed_out;
    if (verdict.kind == VerdictKind::not_restarted) return not_restarted;
    if (!is_failure(verdict.kind)) return unchecked;
    if (!verdict.known_defect.empty()) return defect;
    return counting_finding(summary, verdict) == nullptr ? unconfirmed : failed;
  };
  std::array<std::size_t, kWords.size()> tally{};
  for (const Outcome& outcome : summary.outcomes) ++tally.at(column_of(outcome.verdict));
  const std::int64_t untried = untried_count(summary);
  std::string line = counted(std::ssize(summary.outcomes) + untried, "fault") + ": ";
  for (std::size_t column = 0; column < tally.size(); ++column) {
    if (column <= failed || tally.at(column) > 0)
      line += std::to_string(tally.at(column)) + " " + kWords.at(column) + ", ";
  }
  const std::int64_t found = std::count_if(summary.findings.begin(), summary.findings.end(), counts);
  line += std::to_string(untried) + " left untried. " + counted(found, "finding");
  return line + (found > 0 || is_conclusive(summary) ? ".\n" : ", but the result is inconclusive.\n");
}

}  // namespace

std::string progress_text(const Sweep& sweep, std::optional<std::int64_t> left_s) {
  std::string line =
      std::to_string(sweep.outcomes().size()) + " of " + std::to_string(sweep.planned()) + " faults tried";
  for (const Finding& finding : sweep.findings())
    line += ", " + verdict_name(finding.example.verdict.kind) + (finding.confirmed ? "" : "?");
  return left_s ? line + "; about " + std::to_string(std::max<std::int64_t>(1, *left_s)) + " s left" : line;
}

std::string sighting_text(const Outcome& outcome, const std::string& language) {
  return labelled("seen", verdict_name(outcome.verdict.kind) + ": " + outcome.verdict.sentence) +
         evidence_text(outcome) + kIndent + "Repeat:   " + only_option(outcome.fault, language) + "\n";
}

std::string introduction_text(const Summary& summary, bool all_limits) {
  std::string text;
  for (const std::string& role : summary.roles) text += printable(role) + "\n";
  for (const std::string& warning : summary.warnings) text += labelled("warning", warning);
  std::vector<std::string> limits = summary.limits;
  if (!all_limits) {
    // A wrong guess shows as a failed restart.
    std::erase_if(limits, [](const std::string& limit) { return limit.starts_with(kGuessedCommand); });
    if (limits.size() > 1)
      limits = {limits[0] + " --list shows " + counted(std::ssize(limits) - 1, "more limit") + "."};
  }
  for (const std::string& limit : limits) text += labelled("limit", limit);
  return text;
}

std::string results_text(const Summary& summary) {
  std::string text = notes_text(summary.outcomes, summary.language);
  for (const bool counting : {false, true}) {
    for (const Finding& finding : summary.findings) {
      if (counts(finding) == counting) text += "\n" + finding_text(finding, summary.language);
    }
  }
  for (const std::string& doubt : summary.doubts) text += "\n" + labelled("doubt", doubt);
  return text + "\n" + last_line(summary);
}

std::string junit_text(const Summary& summary) {
  std::string cases;
  std::size_t failures = 0;
  std::size_t errors = 0;
  std::size_t skipped = 0;
  for (const Outcome& outcome : summary.outcomes) {
    const Verdict& verdict = outcome.verdict;
    const Finding* const finding = counting_finding(summary, verdict);
    const std::string message = xml_escaped(verdict_name(verdict.kind) + ": " + verdict.sentence);
    cases += R"(  <testcase classname="wavetank.explore" name=")" + xml_escaped(outcome.fault) + "\">";
    if (finding != nullptr) {
      ++failures;
      cases += "<failure message=\"" + message + "\">" +
               xml_escaped(finding_text(*finding, summary.language)) + "</failure>";
    } else if (verdict.kind == VerdictKind::timed_out || verdict.kind == VerdictKind::not_restarted ||
               (is_failure(verdict.kind) && verdict.known_defect.empty())) {
      ++errors;
      cases += "<error message=\"" + message + "\"/>";
    } else if (!is_survival(verdict.kind) || (outcome.test != "passes" && !summary.virtual_time)) {
      ++skipped;
      cases += "<skipped message=\"" + message + "\"/>";
    }
    cases += "</testcase>\n";
  }
  for (const std::string& doubt : summary.doubts) {
    ++errors;
    cases += R"(  <testcase classname="wavetank.explore" name="doubt"><error message=")" +
             xml_escaped(doubt) + "\"/></testcase>\n";
  }
  const std::int64_t untried = untried_count(summary);
  if (untried > 0) {
    ++skipped;
    cases += R"(  <testcase classname="wavetank.explore" name="untried faults"><skipped message=")" +
             counted(untried, "fault") + " left untried\"/></testcase>\n";
  }
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"" + xml_escaped(summary.command) +
         "\" tests=\"" +
         std::to_string(summary.outcomes.size() + summary.doubts.size() + (untried > 0 ? 1 : 0)) +
         "\" failures=\"" + std::to_string(failures) + "\" errors=\"" + std::to_string(errors) +
         "\" skipped=\"" + std::to_string(skipped) + "\">\n" + cases + "  <system-out>" +
         xml_escaped(introduction_text(summary) + results_text(summary)) + "</system-out>\n</testsuite>\n";
}

}  // namespace wt::harness::explore
