// The summary as text for people and as a JUnit report.
#include <absl/strings/ascii.h>

#include <algorithm>

#include "harness/explore/rule_text.h"
#include "harness/explore/summary.h"
#include "harness/timeline/text.h"

namespace wt::harness::explore {
namespace {

constexpr const char* kIndent = "    ";

std::string faults_in_words(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " fault" : " faults");
}

std::string labelled(std::string label, const std::string& text) {
  label.resize(std::max<std::size_t>(label.size() + 2, 10), ' ');
  return label + printable(text) + "\n";
}

std::string only_option(const std::string& fault, const std::string& language) {
  if (language == "cpp") return "options.only = {" + string_literal(fault) + "}";
  return "--only " + shell_quoted(fault);
}

std::string finding_text(const Finding& finding, const std::string& language) {
  const Outcome& example = finding.example;
  const std::string name = verdict_name(example.verdict.kind);
  std::string text = labelled(counts(finding) ? absl::AsciiStrToUpper(name) : name, example.verdict.sentence);
  const auto add = [&text](const std::string& line) { text += kIndent + printable(line) + "\n"; };
  std::string facts = "Caused by " + faults_in_words(finding.faults.size()) + ". ";
  if (finding.repeats > 0)
    facts += "It recurred in " + std::to_string(finding.recurrences) + " of " +
             std::to_string(finding.repeats) + " repeats. ";
  add(facts + (example.test.empty() ? "" : "The test " + example.test + "."));
  if (!finding.confirmed) add("It is not confirmed and does not count.");
  if (!example.verdict.known_defect.empty())
    add("This is a known defect: " + example.verdict.known_defect + ".");
  if (counts(finding)) {
    std::for_each(example.timeline.begin(), example.timeline.end(), add);
    if (example.verdict.kind >= VerdictKind::stuck) {
      for (const std::string& line : example.output) add("| " + line);
    }
  }
  add("Repeat:   " + only_option(example.fault, language));
  if (!finding.confirmed) return text;
  for (const json::value& rule : example.rules) add("Rule:     " + rule_text(rule, language));
  if (!example.steps.empty()) add("Then:     " + example.steps);
  if (example.recording.empty()) return text;
  add("Details:  " + (finding.page.empty() ? "wavetank report " : finding.page + ", ") + example.recording);
  return text;
}

std::string notes_text(const std::vector<Outcome>& outcomes, const std::string& language) {
  std::vector<std::pair<const Outcome*, std::size_t>> notes;
  for (const Outcome& outcome : outcomes) {
    const Verdict& verdict = outcome.verdict;
    if (verdict.kind == VerdictKind::passed || is_failure(verdict.kind)) continue;
    const auto same = std::find_if(notes.begin(), notes.end(), [&](const auto& note) {
      return have_same_cause(note.first->verdict, verdict) &&
             (verdict.kind != VerdictKind::not_judged || note.first->verdict.sentence == verdict.sentence);
    });
    if (same == notes.end()) {
      notes.emplace_back(&outcome, 1);
    } else {
      ++same->second;
    }
  }
  std::string text;
  for (const auto& [first, count] : notes) {
    text += labelled("note", verdict_name(first->verdict.kind) + ": " + first->verdict.sentence);
    text += kIndent + faults_in_words(count) + ", such as " + only_option(first->fault, language) +
            ". The test " + first->test + ".\n";
  }
  return text;
}

}  // namespace

std::string progress_text(const Sweep& sweep, std::optional<std::int64_t> left_s) {
  std::string line =
      std::to_string(sweep.outcomes().size()) + " of " + std::to_string(sweep.planned()) + " faults tried";
  for (const Finding& finding : sweep.findings())
    line += ", " + verdict_name(finding.example.verdict.kind) + (finding.confirmed ? "" : "?");
  return left_s ? line + "; about " + std::to_string(std::max<std::int64_t>(1, *left_s)) + " s left" : line;
}

std::string introduction_text(const Summary& summary) {
  std::string text;
  for (const std::string& role : summary.roles) text += printable(role) + "\n";
  for (const std::string& warning : summary.warnings) text += labelled("warning", warning);
  for (const std::string& limit : summary.limits) text += labelled("limit", limit);
  return text;
}

std::string results_text(const Summary& summary) {
  std::size_t passed = 0;
  std::size_t failed = 0;
  for (const Outcome& outcome : summary.outcomes) {
    passed += outcome.verdict.kind == VerdictKind::passed ? 1 : 0;
    failed += is_failure(outcome.verdict.kind) ? 1 : 0;
  }
  std::string text = notes_text(summary.outcomes, summary.language);
  for (const bool counting : {false, true}) {
    for (const Finding& finding : summary.findings) {
      if (counts(finding) == counting) text += "\n" + finding_text(finding, summary.language);
    }
  }
  const auto found = std::count_if(summary.findings.begin(), summary.findings.end(), counts);
  const std::size_t tried = summary.outcomes.size();
  text += "\n" + faults_in_words(tried) + ": " + std::to_string(passed) + " passed, " +
          std::to_string(tried - passed - failed) + " with a note, " + std::to_string(failed) + " failed. " +
          std::to_string(found) + (found == 1 ? " finding.\n" : " findings.\n");
  if (const std::int64_t left = summary.planned - static_cast<std::int64_t>(tried); left > 0)
    text +=
        "The exploration was cut short: " + faults_in_words(static_cast<std::size_t>(left)) + " not tried.\n";
  return text;
}

std::string junit_text(const Summary& summary) {
  std::string cases;
  std::size_t failures = 0;
  std::size_t skipped = 0;
  for (const Outcome& outcome : summary.outcomes) {
    const Verdict& verdict = outcome.verdict;
    const auto finding = std::find_if(
        summary.findings.begin(), summary.findings.end(),
        [&](const Finding& one) { return counts(one) && have_same_cause(one.example.verdict, verdict); });
    const std::string message = xml_escaped(verdict_name(verdict.kind) + ": " + verdict.sentence);
    cases += R"(  <testcase classname="wavetank.explore" name=")" + xml_escaped(outcome.fault) + "\">";
    if (finding != summary.findings.end()) {
      ++failures;
      cases += "<failure message=\"" + message + "\">" +
               xml_escaped(finding_text(*finding, summary.language)) + "</failure>";
    } else if (is_failure(verdict.kind) || verdict.kind == VerdictKind::missed ||
               verdict.kind == VerdictKind::not_judged) {
      ++skipped;
      cases += "<skipped message=\"" + message + "\"/>";
    }
    cases += "</testcase>\n";
  }
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"" + xml_escaped(summary.command) +
         "\" tests=\"" + std::to_string(summary.outcomes.size()) + "\" failures=\"" +
         std::to_string(failures) + "\" skipped=\"" + std::to_string(skipped) + "\">\n" + cases +
         "  <system-out>" + xml_escaped(introduction_text(summary) + results_text(summary)) +
         "</system-out>\n</testsuite>\n";
}

}  // namespace wt::harness::explore
