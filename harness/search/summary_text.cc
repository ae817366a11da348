// The summary as text for people and as a JUnit report.
#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>
#include <span>
#include <tuple>
#include <utility>

#include "harness/core/diagnosis/trouble.h"
#include "harness/core/text/text.h"
#include "harness/search/rule_text.h"
#include "harness/search/summary.h"
#include "harness/search/test_names.h"
#include "harness/search/timeline_views.h"

namespace wt::harness::search {
namespace {

constexpr const char* kIndent = "    ";
// This does not count the lines to copy.
constexpr std::size_t kMostFindingLines = 25;
constexpr const char* kHandoverAdvice = "The promise 'clean_handover: true' forbids that.";

std::string labelled(std::string label, const std::string& text) {
  label.resize(std::max<std::size_t>(label.size() + 2, 10), ' ');
  return label + printable(text) + "\n";
}

std::string labelled_lines(const std::string& label, const std::string& text) {
  const std::size_t end = std::min(text.find('\n'), text.size());
  return labelled(label, text.substr(0, end)) +
         (end < text.size() ? printable_lines(text.substr(end + 1)) + "\n" : "");
}

std::string only_option(const Outcome& outcome, const Summary& summary) {
  if (summary.is_of_tests() && outcome.fault.empty()) return summary.repeat_head + summary.repeat_tail;
  if (summary.is_of_tests())
    return summary.repeat_head + " --only " + shell_quoted(outcome.fault) + summary.repeat_tail;
  const bool has_seed = outcome.seed != 0;
  return "--only " + shell_quoted(outcome.fault) +
         (has_seed ? " --seed " + std::to_string(outcome.seed) : "");
}

std::string indented(const std::string& line) {
  return kIndent + printable(line) + "\n";
}

std::string wrapped_text(const std::string& line, std::size_t most_lines) {
  return kIndent + absl::StrJoin(wrapped_lines(printable(line), kReportColumns - 6, most_lines), "\n      ") +
         "\n";
}

// A process's failure may quote its last output, of which the timeline shows the part that matters.
std::string headline(const std::string& label, const Verdict& verdict) {
  // The last words of a process that has crashed have lines of their own.
  if (verdict.kind == VerdictKind::test_fails && verdict.sentence.find('\n') != std::string::npos)
    return labelled_lines(label, verdict.sentence);
  std::string line = labelled(label, verdict.sentence);
  if (line.size() <= kReportColumns + 1) return line;
  line = diagnosis::shortened_in_middle(line.substr(0, line.size() - 1), 4 * (kReportColumns - 4));
  return absl::StrJoin(wrapped_lines(line, kReportColumns - 4, SIZE_MAX), "\n    ") + "\n";
}

std::size_t line_count(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

// Returns as much of the rest as fits into `room` lines.
std::string further_evidence(const Finding& finding, std::size_t room) {
  const Outcome& example = finding.example;
  std::vector<std::string> lines = changed_writes(example);
  std::ranges::copy(example.differences, back_inserter(lines));
  // Only the timeline of a run with a course has the output.
  for (const std::string& line :
       example.course.empty() || example.timeline.empty() ? example.output : std::vector<std::string>())
    lines.push_back("| " + line);
  std::string text;
  for (std::size_t index = 0; index < lines.size(); ++index) {
    const std::size_t left = room - std::min(room, line_count(text));
    const std::size_t rest = lines.size() - index;
    if (left <= 1 && rest > left)
      return text + indented("… and " + counted(static_cast<std::int64_t>(rest), "more line"));
    text += wrapped_text(lines[index], left > rest ? 2 : 1);
  }
  std::vector<std::string> others = finding.others;
  std::erase(others, example.fault);
  const std::size_t shown =
      std::min<std::size_t>({others.size(), 3, room - std::min(room, line_count(text))});
  for (std::size_t index = 0; index < shown; ++index) {
    const bool is_cut = index + 1 == shown && shown < others.size();
    text += wrapped_text(
        (index == 0 ? "Also:     " : "          ") + others[index] +
            (is_cut ? ", and " + counted(static_cast<std::int64_t>(others.size() - shown), "more kind") : ""),
        1);
  }
  return text;
}

std::string evidence_text(const Outcome& outcome) {
  std::string text;
  for (const std::string& line : outcome.differences) text += indented(line);
  for (const std::string& line : outcome.output) text += indented("| " + line);
  return text;
}

std::string acceptance_of(const Verdict& verdict, const Summary& summary) {
  if (summary.command.empty())
    return "add to Campaign::promises: " +
           oracle::Promise{.topic = verdict.topic.empty() ? "*" : verdict.topic, .allow = {verdict.kind}}
               .text();
  return "--allow " + oracle::verdict_name(verdict.kind) + (verdict.topic.empty() ? "" : ":" + verdict.topic);
}

// A further run that has shown nothing leaves no class untried, so only the last line counts it.
std::string notes_text(const Summary& summary, bool of_survivals) {
  constexpr std::size_t kMostNotes = 8;
  std::vector<std::pair<const Outcome*, std::int64_t>> notes;
  for (const Outcome& outcome : summary.outcomes) {
    const Verdict& verdict = outcome.verdict;
    if ((verdict.kind == VerdictKind::passed && verdict.sentence.empty() && verdict.known_defect.empty()) ||
        oracle::is_failure(verdict.kind) || oracle::is_survival(verdict.kind) != of_survivals)
      continue;
    const bool is_gap = verdict.kind == VerdictKind::missed || verdict.kind == VerdictKind::not_judged;
    if (is_gap && !outcome.is_required) continue;
    const auto same = std::ranges::find_if(notes, [&](const auto& note) {
      const Verdict& other = note.first->verdict;
      return oracle::have_same_cause(other, verdict) && note.first->test == outcome.test &&
             ((verdict.kind != VerdictKind::not_judged && verdict.kind != VerdictKind::unexplained) ||
              other.sentence == verdict.sentence);
    });
    if (same == notes.end())
      notes.emplace_back(&outcome, 1);
    else
      ++same->second;
  }
  std::ranges::stable_partition(notes,
                                [](const auto& note) { return oracle::is_doubt(note.first->verdict.kind); });
  std::string text;
  for (const auto& [first, count] : std::span(notes).first(std::min(notes.size(), kMostNotes))) {
    const Verdict& verdict = first->verdict;
    text += verdict.known_defect.empty()
                ? labelled(of_survivals ? "note" : "unjudged",
                           oracle::verdict_name(verdict.kind) + ": " + verdict.sentence)
                : labelled("client", (verdict.topic.empty() ? "The client library has stopped its work."
                                                            : verdict.sentence) +
                                         " This is a documented defect: " + verdict.known_defect + ".");
    const std::string example =
        summary.command.empty() ? shell_quoted(first->fault) : only_option(*first, summary);
    text += indented(counted(count, "fault") + ", such as " + example +
                     (first->test == TestEnd::none ? "" : ". The test " + test_words(first->test)) + ".");
    if (first->has_handover_copies) text += indented(kHandoverAdvice);
    if (oracle::is_doubt(verdict.kind)) text += evidence_text(*first);
    if (verdict.kind == VerdictKind::unexplained)
      text += indented("Accept:   " + acceptance_of(verdict, summary) + ", if this result is right");
  }
  if (notes.size() > kMostNotes)
    text +=
        indented("There are " + counted(std::ssize(notes) - std::int64_t{kMostNotes}, "more reason") + ".");
  return text;
}

const Finding* counting_finding(const Summary& summary, const Outcome& outcome) {
  const auto found = std::find_if(summary.findings.begin(), summary.findings.end(), [&](const Finding& one) {
    return counts(one) && have_same_cause(one.example, outcome);
  });
  return found == summary.findings.end() ? nullptr : &*found;
}

std::int64_t untried_count(const Summary& summary) {
  return std::max<std::int64_t>(0, summary.planned - std::ssize(summary.outcomes));
}

std::string conclusion_line(const Summary& summary) {
  std::set<std::string> found;
  for (const Finding& finding : summary.findings) {
    if (counts(finding)) found.insert(oracle::verdict_name(finding.example.verdict.kind));
  }
  if (!found.empty()) return labelled("result", "The search fails: " + absl::StrJoin(found, ", ") + ".");
  if (is_open(conclusion_of(summary))) return labelled("result", "The search is inconclusive.");
  if (summary.is_of_tests()) return labelled("result", "The search passes.");
  const auto survived = std::ranges::count_if(
      summary.outcomes, [](const Outcome& one) { return oracle::is_survival(one.verdict.kind); });
  return labelled("result",
                  "The search passes: the service has survived " + counted(survived, "fault") + ".");
}

// A whole search that passes has one line for each kind of note, and one for all that it has not tested.
std::string folded_remarks(const Summary& summary) {
  std::map<std::pair<VerdictKind, bool>, std::vector<const Outcome*>> notes;
  std::set<std::string> defects;
  for (const Outcome& one : summary.outcomes) {
    const VerdictKind kind = one.verdict.kind;
    if (!one.verdict.sentence.empty() && oracle::is_survival(kind))
      notes[{kind, one.verdict.symptom == oracle::Symptom::handover_copy}].push_back(&one);
    if (!one.verdict.known_defect.empty()) defects.insert(one.verdict.known_defect);
  }
  std::string text;
  for (const auto& [kind, all] : notes) {
    text += labelled(
        "note", absl::StrCat(oracle::verdict_name(kind.first), ": ", all[0]->verdict.sentence, " ",
                             counted(std::ssize(all), "fault"), ", such as ", only_option(*all[0], summary),
                             kind.second ? ". " : ".", kind.second ? kHandoverAdvice : ""));
  }
  if (!defects.empty())
    text += labelled(
        "client", "The service is not blamed for its client library: " + absl::StrJoin(defects, "; ") + ".");
  if (untried_count(summary) > 0 && !summary.unseen.empty())
    text += labelled("untested", summary.unseen.back());
  for (const std::string& line : std::span(summary.classes).subspan(1)) {
    if (line != kLeftOutPairs) text += labelled("coverage", line);
  }
  return text +
         labelled("untested", "--list names " + counted(std::ssize(summary.absent), "group") +
                                  " of faults and " + counted(std::ssize(summary.unseen), "situation") +
                                  " that no run covers. --json has every run.");
}

// A harmless note must not stand for another, so each test and line has its own.
std::string note_lines(const std::vector<const Outcome*>& runs, const Summary& summary) {
  constexpr std::size_t kMaxSentence_bytes = 400;
  std::map<std::pair<std::string, std::string>, std::vector<const Outcome*>> by_place;
  for (const Outcome* one : runs) by_place[{one->verdict.test, one->place}].push_back(one);
  std::string text;
  for (const auto& [place, all] : by_place) {
    const Outcome& first = *all.front();
    const std::string fault = name_within_test(first.fault, place.first);
    text += indented(absl::StrCat(
        diagnosis::shortened_in_middle(first.verdict.sentence, place.first.size() + kMaxSentence_bytes), " [",
        fault, all.size() > 1 ? absl::StrCat(", and ", all.size() - 1, " more") : "", "]"));
  }
  return text + indented("Repeat:   " + only_option(*by_place.begin()->second.front(), summary));
}

// A test that reads on after a refused write may not have been told of it, so such notes come first.
std::string notes_of_tests(const Summary& summary) {
  std::map<std::tuple<bool, VerdictKind, std::string>, std::vector<const Outcome*>> notes;
  for (const Outcome& one : summary.outcomes) {
    const Verdict& verdict = one.verdict;
    if (verdict.kind != VerdictKind::passed && verdict.kind != VerdictKind::missed &&
        !oracle::is_failure(verdict.kind))
      notes[{!one.reads_after_refusal, verdict.kind, verdict.cause}].push_back(&one);
  }
  std::string text;
  for (const auto& [key, all] : notes) {
    const Verdict& first = all.front()->verdict;
    const char* const label = first.known_defect.empty() ? "note" : "client";
    const char* const warning =
        all.front()->reads_after_refusal
            ? "a write was refused, but the test went on to read, so the error may have "
              "been swallowed. Then "
            : "";
    text +=
        headline(oracle::is_doubt(first.kind) ? "unjudged" : label,
                 {.sentence = "In " + counted(std::ssize(all), "run") + ", " + warning + first.cause + "."}) +
        note_lines(all, summary);
  }
  return text;
}

}  // namespace

std::string classes_text(const Summary& summary) {
  std::string text;
  for (const std::string& line : summary.classes) text += labelled("coverage", line);
  return text;
}

std::string last_line(const Summary& summary) {
  enum Column : std::uint8_t {
    passed,
    noted,
    failed,
    unconfirmed,
    known,
    defect,
    unexplained,
    timed_out,
    not_restarted,
    unchecked
  };
  // Beside the findings of --known, that word would have two meanings.
  const char* const met_defect = summary.known.empty() ? "met a known client defect" : "met a client defect";
  const std::array words = {
      "passed",   "with a note", "failed",    "failed without recurring",      "failed as before",
      met_defect, "unexplained", "timed out", "could not restart the service", "checked nothing"};
  const auto column_of = [&summary](const Outcome& outcome) {
    const VerdictKind kind = outcome.verdict.kind;
    if (outcome.is_known) return known;
    if (!outcome.verdict.known_defect.empty()) return defect;
    if (oracle::is_survival(kind)) return kind == VerdictKind::passed ? passed : noted;
    if (kind == VerdictKind::unexplained) return unexplained;
    if (kind == VerdictKind::timed_out) return timed_out;
    if (kind == VerdictKind::not_restarted) return not_restarted;
    if (!oracle::is_failure(kind)) return unchecked;
    return counting_finding(summary, outcome) == nullptr ? unconfirmed : failed;
  };
  std::array<std::size_t, unchecked + 1> tally{};
  for (const Outcome& outcome : summary.outcomes) ++tally.at(column_of(outcome));
  const std::int64_t untried = untried_count(summary);
  std::string line = counted(std::ssize(summary.outcomes) + untried, "fault") + ": ";
  for (std::size_t column = 0; column < tally.size(); ++column) {
    if (column <= failed || tally.at(column) > 0)
      line += std::to_string(tally.at(column)) + " " + words.at(column) + ", ";
  }
  const std::int64_t found = std::count_if(summary.findings.begin(), summary.findings.end(), counts);
  line += std::to_string(untried) + " left untried. " +
          counted(found, summary.known.empty() ? "finding" : "new finding");
  return line + (!is_open(conclusion_of(summary)) ? ".\n" : ", but the result is inconclusive.\n");
}

std::vector<std::string> changed_writes(const Outcome& outcome) {
  const Signature& steps = outcome.signature;
  std::vector<std::string> lines;
  if (!steps.lacking.empty()) lines.push_back("Missing:  " + absl::StrJoin(steps.lacking, "; "));
  if (!steps.repeated.empty()) lines.push_back("Extra:    " + absl::StrJoin(steps.repeated, "; "));
  return lines;
}

std::string sighting_text(const Outcome& outcome, const Summary& summary) {
  if (oracle::is_failure(outcome.verdict.kind))
    return labelled("seen",
                    oracle::verdict_name(outcome.verdict.kind) + ", by " + shell_quoted(outcome.fault));
  return labelled("seen", oracle::verdict_name(outcome.verdict.kind) + ": " + outcome.verdict.sentence) +
         evidence_text(outcome) +
         indented(summary.command.empty() ? "Fault:    " + outcome.fault
                                          : "Repeat:   " + only_option(outcome, summary));
}

std::string introduction_text(const Summary& summary, bool all_limits) {
  std::string text;
  for (const std::string& role : summary.roles) text += printable(role) + "\n";
  for (const std::string& mask : summary.masks) text += labelled("masked", mask);
  for (const std::string& promise : summary.promises) text += labelled("promised", promise);
  for (const std::string& topic : summary.uncompared) text += labelled("ignored", topic);
  for (const std::string& warning : summary.warnings) text += labelled("warning", warning);
  std::vector<std::string> limits = summary.limits;
  if (!all_limits && limits.size() > 1)
    limits = {limits[0] + " --list shows " + counted(std::ssize(limits) - 1, "more limit") + "."};
  for (const std::string& limit : limits) text += labelled("limit", limit);
  return text;
}

std::string finding_evidence(const Finding& finding, const Summary& summary) {
  const Outcome& example = finding.example;
  std::string facts = finding.faults.size() == 1
                          ? "One fault causes it. "
                          : absl::StrCat("Each of ", finding.faults.size(), " faults causes it. ");
  facts += finding.repeats == 0 ? "No repeat was tried."
                                : absl::StrCat("It recurred in ", finding.recurrences, " of ",
                                               counted(finding.repeats, "repeat"), ".");
  if (example.test != TestEnd::none) facts += " The test " + test_words(example.test) + ".";
  std::string text = finding.faults.empty() ? "" : indented(facts);
  if (!finding.confirmed && summary.virtual_time && finding.repeats > 0)
    text += indented("It did not recur from a new start, so it depends on something outside the simulation.");
  if (!finding.confirmed && summary.virtual_time && finding.repeats == 0)
    text += indented("The search ended before a run could confirm it. Let a search run to its end.");
  if (!finding.confirmed && !summary.command.empty())
    text += indented("It is not confirmed, so it is no finding, but neither has the " +
                     std::string(summary.is_of_tests() ? "test" : "service") + " passed.");
  for (const std::string& line : example.timeline) text += indented(line);
  const std::size_t used =
      line_count(headline(oracle::verdict_name(example.verdict.kind), example.verdict) + text);
  // A result without a course has no log in which to find the rest.
  text += further_evidence(
      finding, example.course.empty() ? SIZE_MAX : kMostFindingLines - std::min(used, kMostFindingLines));
  for (const std::string& proposal : example.proposals) text += indented(proposal);
  return text;
}

std::string finding_text(const Finding& finding, const Summary& summary) {
  const Outcome& example = finding.example;
  const Verdict& verdict = example.verdict;
  const std::string name = oracle::verdict_name(verdict.kind);
  const std::string label = counts(finding) ? absl::AsciiStrToUpper(name) : name;
  const std::string repeat =
      indented("Repeat:   " + only_option(example, summary) +
               (example.input.empty() ? "" : " --load " + shell_quoted(example.input)));
  if (!verdict.known_defect.empty()) {
    return labelled("client", name + ": A defect of the client library is the cause. " + verdict.sentence) +
           indented("This is a documented defect: " + verdict.known_defect + ".") + repeat;
  }
  std::string text = headline(label, verdict) + finding_evidence(finding, summary);
  const std::optional<VerdictKind> note = oracle::verdict_from_name(verdict.cause);
  // A test that fails after a redelivery may have seen a double effect, which no topic shows.
  if (verdict.kind == VerdictKind::test_fails &&
      (note == VerdictKind::surfaced || note == VerdictKind::forced))
    text += indented("Accept:   --allow " + verdict.cause +
                     ", if the test demands more than the service promises");
  text += repeat;
  // A result that was read from a file has only the rules.
  const bool injects = summary.is_of_tests() && example.language == "cpp" && !finding.trial.faults.empty();
  if (injects) text += indented("Inject:   " + injection_text(finding.trial.faults));
  for (const json::value& rule : injects ? json::array() : example.rules)
    text +=
        indented("Rule:     " + rule_text(rule, summary.is_of_tests() ? example.language : summary.language));
  if (!example.paste.empty()) text += wrapped_text("Paste:    " + example.paste, 3);
  if (!example.steps.empty() && !injects) text += indented("Then:     " + example.steps);
  if (example.recording.empty()) return text;
  text += indented("Details:  " + (finding.page.empty() ? "wavetank report " : finding.page + ", ") +
                   example.recording);
  if (!example.log.empty()) text += indented("Log:      " + example.log);
  if (summary.is_of_tests()) return text;
  // The brokers of a run without sockets have advertised these ports, so only they repeat its responses.
  const char* const ports = summary.virtual_time ? " --port 9092 --pulsar-port 6650 --admin-port 8080" : "";
  return text + indented("Resume:   " + resume_command(example.recording) + ports);
}

std::string remarks_text(const Summary& summary) {
  std::string text = notes_text(summary, true) + notes_text(summary, false);
  for (const std::string& line : summary.absent) text += labelled("untested", line);
  for (const std::string& line : summary.unseen) text += labelled("untested", line);
  return text;
}

std::string doubts_text(const Summary& summary) {
  std::string text;
  for (const std::string& doubt : summary.doubts) text += "\n" + labelled_lines("inconclusive", doubt);
  return text;
}

std::string results_text(const Summary& summary) {
  std::string text;
  for (const bool counting : {false, true}) {
    for (const Finding& finding : summary.findings) {
      if (counts(finding) == counting) text += "\n" + finding_text(finding, summary);
    }
  }
  // A finding is the news. The gaps matter once it is repaired.
  const bool has_finding = std::ranges::any_of(summary.findings, counts);
  const bool is_folded = !summary.classes.empty() && summary.virtual_time && !summary.is_of_tests() &&
                         conclusion_of(summary) == Conclusion::passed;
  std::string remarks = is_folded ? folded_remarks(summary) : remarks_text(summary);
  if (has_finding) remarks = notes_text(summary, true) + notes_text(summary, false);
  if (summary.is_of_tests()) remarks = notes_of_tests(summary);
  text = has_finding ? remarks + text : text + (text.empty() ? "" : "\n") + remarks;
  for (const auto& [label, lines] :
       {std::pair("known", &summary.known), {"gone", &summary.gone}, {"log", &summary.logs}}) {
    for (const std::string& line : *lines) text += labelled(label, line);
  }
  text += doubts_text(summary);
  for (const std::string& path : summary.unwritten) text += "Cannot write '" + printable(path) + "'.\n";
  text.insert(0, "\n" + conclusion_line(summary));
  return text + (is_folded ? "" : "\n" + classes_text(summary)) + last_line(summary);
}

std::string junit_text(const Summary& summary) {
  std::string cases;
  std::size_t failures = 0;
  std::size_t errors = 0;
  std::size_t skipped = 0;
  for (const Outcome& outcome : summary.outcomes) {
    const Verdict& verdict = outcome.verdict;
    const Finding* const finding = counting_finding(summary, outcome);
    const std::string message = xml_escaped(oracle::verdict_name(verdict.kind) + ": " + verdict.sentence);
    cases += R"(  <testcase classname="wavetank.explore" name=")" + xml_escaped(outcome.fault) + "\">";
    if (finding != nullptr) {
      ++failures;
      cases += "<failure message=\"" + message + "\">" + xml_escaped(finding_text(*finding, summary)) +
               "</failure>";
    } else if (oracle::is_doubt(verdict.kind) ||
               (oracle::is_failure(verdict.kind) && verdict.known_defect.empty() && !outcome.is_known)) {
      ++errors;
      cases += "<error message=\"" + message + "\"/>";
    } else if (!oracle::is_survival(verdict.kind) ||
               (outcome.test != TestEnd::none && outcome.test != TestEnd::passed)) {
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

}  // namespace wt::harness::search
