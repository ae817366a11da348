#include "harness/check/oracle/proposals.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_join.h>

#include <absl/strings/ascii.h>
#include <algorithm>

#include "harness/check/oracle/excuses.h"
#include "harness/core/text/text.h"

namespace wt::harness::oracle {
namespace {

// Each candidate costs a judgement.
constexpr std::size_t kMostGroupings = 8;
constexpr std::size_t kMostInspected = 50;

Baseline with_promise(Baseline baseline, const Promise& promise) {
  baseline.promises.all.push_back(promise);
  if (promise.allow.empty() && baseline.outputs.contains(promise.topic))
    learn_output(promise.topic, baseline);
  return baseline;
}

bool is_reported(const Baseline& baseline, const Difference& difference) {
  return !baseline.promises.allows(verdict_kind_of(difference), difference.topic);
}

std::size_t distinct_texts(const std::vector<const Part*>& parts) {
  std::set<std::string_view> texts;
  for (const Part* part : parts) texts.insert(part->text);
  return texts.size();
}

// Returns the parts that tell the length of that array in every row.
std::vector<std::string> lengths_of(const std::string& array, const Rows& rows) {
  std::map<std::string, std::size_t> matches;
  for (const Row& row : rows) {
    std::set<std::string> elements;
    for (const Part& part : row.parts) {
      if (part.path.starts_with(array + "[]")) elements.insert(part.place.substr(0, part.place.find(']')));
    }
    for (const Part& part : row.parts) {
      if (!is_below(part.path, array) && is_below(part.path, "value") &&
          part.text == std::to_string(elements.size()))
        ++matches[part.path];
    }
  }
  std::vector<std::string> paths;
  for (const auto& [path, count] : matches) {
    if (count == rows.size()) paths.push_back(path);
  }
  return paths;
}

Proposal ignoring_periodic(const std::string& topic) {
  return {"If " + topic + " holds no results, as with heartbeats, metrics or a changelog",
          {.topic = topic, .ignore = true}};
}

// Where a text has changed, it names the words.
std::vector<std::string> narrowest_parts(const Difference& change) {
  Cuts cuts;
  for (const std::string& path : parts_at_issue(change)) cuts[path].into_words = true;
  const Row row{change.row->record, cut_parts(change.row->parts, cuts)};
  const Row other{change.other->record, cut_parts(change.other->parts, cuts)};
  return parts_at_issue({change.kind, "", &row, &other});
}

// Whether all records have one text there without faults, and the run's records still have the part.
bool is_constant(const Account& account, const std::string& topic, const std::string& path) {
  Cuts cuts;
  add_cut_for(path, cuts);
  const auto texts_in = [&](const Writes& run) {
    std::vector<std::string> texts;
    for (const WrittenRecord* record : run.of_service(topic)) {
      for (Part& part : cut_parts(leaves_of(*record), cuts)) {
        if (part.path == path && part.type != Part::Type::nothing) texts.push_back(std::move(part.text));
      }
    }
    return texts;
  };
  const std::vector<std::string> usual = texts_in(account.baseline.writes->runs.front());
  if (usual.size() < 2 || std::ranges::count(usual, usual.front()) < std::ssize(usual)) return false;
  // A count of attempts begins at 0 or 1. Any other number is an amount that the input happens to repeat.
  double number = 0;
  if (absl::SimpleAtod(usual.front(), &number) && usual.front() != "0" && usual.front() != "1") return false;
  return texts_in(account.writes).size() >= usual.size() && !is_below(path, "key") && path != "partition";
}

// Returns nothing unless the parts are whole numbers that differ from each other.
std::set<std::int64_t> distinct_numbers(const std::vector<const Part*>& parts) {
  std::set<std::int64_t> numbers;
  for (const Part* part : parts) {
    std::int64_t number = 0;
    if (!absl::SimpleAtoi(part->text, &number) || number < 0 || !numbers.insert(number).second) return {};
  }
  return numbers;
}

// Returns the parts that count the records without faults, and have skipped a number in this run.
std::vector<std::string> counters_with_gaps(const Account& account, const std::string& topic) {
  const Masks masks(account.baseline.promises.about(topic));
  const Writes& first_run = account.baseline.writes->runs.front();
  const Rows usual_rows = masks.unmasked_rows(first_run.of_service(topic), first_run);
  const Rows rows = masks.unmasked_rows(account.writes.of_service(topic), account.writes);
  Columns columns = columns_of(rows);
  std::vector<std::string> paths;
  for (const auto& [path, parts] : columns_of(usual_rows)) {
    const std::set<std::int64_t> usual = distinct_numbers(parts);
    if (path == "partition" || path == "value" || usual.empty()) continue;
    const std::int64_t first = *usual.begin();
    const std::int64_t last = *usual.rbegin();
    if (last - first != std::ssize(usual) - 1 || (first == last && first != 1)) continue;
    std::set<std::int64_t> numbers;
    // A copy has the number of its original.
    for (const Part* part : columns[path]) numbers.merge(distinct_numbers({part}));
    if (!numbers.empty() && *numbers.begin() >= first && *numbers.rbegin() > last) paths.push_back(path);
  }
  return paths;
}

// A candidate has one proposal for each part, so that a harmless part does not take a harmful one along.
using Candidate = std::vector<Proposal>;

// Returns "value.status=failed" if a new record has such a word in place of the usual one.
std::string failure_in(const Account& account, const std::string& topic) {
  constexpr std::array kWords = {"failed",   "failure",   "error",   "rejected",
                                 "declined", "cancelled", "canceled"};
  for (const Difference& one : account.differences) {
    if (one.topic != topic || one.kind != Difference::Kind::changed) continue;
    for (const Part& part : one.row->parts) {
      const auto ends_text = [text = absl::AsciiStrToLower(part.text)](const char* word) {
        return text.ends_with(word);
      };
      if (std::ranges::any_of(kWords, ends_text) && std::ranges::count(one.other->parts, part) == 0)
        return part.path + "=" + part.text;
    }
  }
  return "";
}

std::vector<Candidate> candidates_after_fault(const Account& account, const std::string& topic,
                                              bool has_loss) {
  const auto output = account.baseline.outputs.find(topic);
  const bool is_output = output != account.baseline.outputs.end();
  std::set<std::string> changed;
  std::set<std::string> new_ids;
  std::set<Difference::Kind> kinds;
  bool repeats_transaction = false;
  std::size_t inspected = 0;
  for (const Difference& one : account.differences) {
    if (one.topic != topic || ++inspected > kMostInspected) continue;
    kinds.insert(one.kind);
    if (one.kind == Difference::Kind::changed)
      std::ranges::copy(narrowest_parts(one), std::inserter(changed, changed.end()));
    if (one.kind == Difference::Kind::copy_with_new_id)
      std::ranges::copy(parts_at_issue(one), std::inserter(new_ids, new_ids.end()));
    repeats_transaction |= one.kind == Difference::Kind::copy && one.row->record->transactional &&
                           (account.progress.redelivery_ns || account.faults.fails_peer ||
                            account.history.has_change(ProcessChange::Kind::started));
  }
  std::vector<Candidate> candidates;
  const auto add = [&candidates](Proposal proposal) { candidates.push_back({std::move(proposal)}); };
  for (const auto& [path, mask] : is_output ? output->second->masks().all() : std::map<std::string, Mask>()) {
    if (mask.is_promised || !mask.pool.empty()) new_ids.erase(path);
    if (!mask.pool.empty())
      add({"If " + printable(path) + " in " + topic + " may be any value that no other record has",
           {.topic = topic, .ids = {path}}});
  }
  if (has_loss && kinds.contains(Difference::Kind::extra))
    add({"If " + topic + " is where the service parks a record that it cannot handle",
         {.topic = topic, .dead_letters = true}});
  if (const std::string failure = failure_in(account, topic); !failure.empty())
    add({"If " + printable(failure) +
             " is the result that the service gives by design when it cannot handle a record",
         {.topic = topic, .failures = {failure}}});
  Candidate varying;
  // If the check differs too, the new id has probably made a second row.
  for (const std::string& path :
       account.check_difference == Symptom::none ? new_ids : std::set<std::string>())
    varying.push_back({"If no reader of " + topic + " uses " + printable(path) + " to recognise a copy",
                       {.topic = topic, .varies = {path}}});
  for (const std::string& path : changed) {
    if (is_constant(account, topic, path))
      varying.push_back({"If " + printable(path) + " in " + topic +
                             " rightly changes after a fault, as a count of attempts does",
                         {.topic = topic, .varies = {path}}});
  }
  if (!varying.empty()) candidates.emplace_back(std::move(varying));
  // A database's sequence is not rolled back with the transaction that has drawn from it.
  Candidate serials;
  for (const std::string& path :
       account.history.has_peer ? counters_with_gaps(account, topic) : std::vector<std::string>())
    serials.push_back({"If " + printable(path) + " in " + topic +
                           " is the database's serial number, which has a gap after a rollback",
                       {.topic = topic, .ids = {path}}});
  if (!serials.empty()) candidates.emplace_back(std::move(serials));
  if (account.baseline.is_retry_topic(topic))
    add({"If " + topic + " only holds work that the service hands to itself, as a retry topic does",
         {.topic = topic, .ignore = true}});
  if (!is_output)
    add({"If " + topic + " only tells of incidents, and no record there stands for work",
         {.topic = topic, .ignore = true}});
  // The runs without faults may all have been too short to show that a record recurs.
  if (is_output && kinds == std::set{Difference::Kind::copy} && account.baseline.outputs.size() > 1 &&
      output->second->examples(false).size() == 1)
    add(ignoring_periodic(topic));
  if (kinds.contains(Difference::Kind::early))
    add({"If no reader of " + topic + " depends on the order of its records",
         {.topic = topic, .allow = {VerdictKind::reordered}}});
  if (repeats_transaction)
    add({"If the readers of " + topic + " expect copies although it is written in transactions",
         {.topic = topic, .allow = {VerdictKind::duplicate}}});
  return candidates;
}

}  // namespace

std::map<std::string, std::vector<std::string>> baseline_differences(const Baseline& baseline) {
  constexpr std::size_t kMostLines = 3;
  const FaultFacts none;
  std::map<std::string, std::vector<std::string>> lines;
  for (const Writes& run : baseline.writes->runs) {
    const Account account(baseline, *run.history, none);
    for (const Difference& one : account.differences) {
      if (!is_reported(baseline, one) || lines[one.topic].size() == kMostLines) continue;
      const std::string line = "In one of them, " + describe(one).sentence;
      if (std::ranges::count(lines[one.topic], line) == 0) lines[one.topic].push_back(line);
    }
  }
  return lines;
}

std::optional<Proposal> propose_for_baseline(const Baseline& baseline, const std::string& topic) {
  const Writes& first = baseline.writes->runs.front();
  const Rows rows = Masks(baseline.promises.about(topic)).unmasked_rows(first.of_service(topic), first);
  std::vector<Proposal> candidates;
  std::set<std::string> arrays;
  std::multimap<std::size_t, std::string, std::greater<>> groupings;  // The finest comes first.
  std::vector<std::string> headers;
  for (const auto& [path, parts] : columns_of(rows)) {
    if (is_below(path, "headers") && distinct_texts(parts) > 1) headers.push_back(path);
    if (!is_below(path, "value")) continue;
    if (const std::size_t bracket = path.find("[]"); bracket != std::string::npos)
      arrays.insert(path.substr(0, bracket));
    if (const std::size_t count = distinct_texts(parts); count > 1) groupings.emplace(count, path);
  }
  candidates.reserve(arrays.size());
  for (const std::string& array : arrays)
    candidates.push_back(
        {"If the elements of " + printable(array) + " in " + topic + " may be grouped into other records",
         {.topic = topic, .varies = lengths_of(array, rows), .items = array}});
  for (const auto& [count, path] : groupings) {
    if (candidates.size() < kMostGroupings)
      candidates.push_back(
          {"If only the last record for each key and " + printable(path) + " counts in " + topic,
           {.topic = topic, .latest = {path}}});
  }
  if (!rows.empty() && rows.front().record->key) {
    candidates.push_back(
        {"If a key of " + topic + " may be in any partition", {.topic = topic, .varies = {"partition"}}});
    candidates.push_back(
        {"If only the last record for each key counts in " + topic, {.topic = topic, .latest = {"key"}}});
    // A changelog's headers may say how far its writer had read.
    if (!headers.empty())
      candidates.push_back({"If only the last record for each key counts in " + topic + ", whatever its " +
                                printable(absl::StrJoin(headers, " and ")),
                            {.topic = topic, .varies = headers, .latest = {"key"}}});
  }
  for (Proposal& candidate : candidates) {
    if (!baseline_differences(with_promise(baseline, candidate.promise)).contains(topic))
      return std::move(candidate);
  }
  // No proposal may leave the search with nothing to compare.
  if (!baseline.check && !with_promise(baseline, ignoring_periodic(topic).promise).compares_records())
    return std::nullopt;
  return ignoring_periodic(topic);
}

std::vector<Proposal> propose_for_fault(const Account& account) {
  std::set<std::string> topics;
  bool has_loss = false;
  for (const Difference& one : account.differences) {
    if (!is_reported(account.baseline, one)) continue;
    // A second attempt may succeed where the first one without faults needed a retry.
    if (one.kind != Difference::Kind::missing || account.baseline.is_retry_topic(one.topic))
      topics.insert(one.topic);
    has_loss = has_loss || one.kind == Difference::Kind::missing;
  }
  std::vector<Proposal> proposals;
  for (const std::string& topic : topics) {
    for (Candidate& candidate : candidates_after_fault(account, topic, has_loss)) {
      Baseline promised = account.baseline;
      for (const Proposal& one : candidate) promised = with_promise(std::move(promised), one.promise);
      const Account after(promised, account.history, account.faults, account.check_output,
                          account.without_input);
      // Ignoring the place where records went must not make their loss look harmless.
      // Only a run without the failed input can explain what is missing beside its result.
      const bool awaits_control =
          !candidate.front().promise.failures.empty() && !after.diverted_inputs.empty();
      const bool must_be_whole = candidate.front().promise.dead_letters || candidate.front().promise.ignore;
      if (std::ranges::any_of(after.differences, [&](const Difference& one) {
            if (awaits_control && one.kind == Difference::Kind::missing) return false;
            return is_reported(promised, one) &&
                   (one.topic == topic || (must_be_whole && one.kind == Difference::Kind::missing));
          }))
        continue;
      std::ranges::move(candidate, back_inserter(proposals));
      break;
    }
  }
  return proposals;
}

}  // namespace wt::harness::oracle
