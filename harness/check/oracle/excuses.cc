#include "harness/check/oracle/excuses.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/match.h>
#include <absl/strings/str_split.h>

#include <algorithm>

#include "harness/check/oracle/account.h"

namespace wt::harness::oracle {
namespace {

bool names_dead_letters(const std::string& topic) {
  const std::set<std::string> words = absl::StrSplit(absl::AsciiStrToLower(topic), absl::ByAnyChar("._-"));
  return std::ranges::any_of(std::array{"dlq", "dlt", "dead", "deadletter", "deadletters"},
                             [&words](const char* word) { return words.contains(word); });
}

std::set<std::string> words_in_value(const WrittenRecord& record) {
  std::set<std::string> words;
  for (const Part& leaf : leaves_of(record)) {
    const std::vector<std::string_view> all =
        is_below(leaf.path, "value") ? words_of(leaf.text) : std::vector<std::string_view>();
    for (std::size_t i = 0; i < all.size(); i += 2) words.emplace(all[i]);
  }
  words.erase("");
  return words;
}

bool has_failure_mark(Account& account, const WrittenRecord& record) {
  const std::vector<std::string>& failures = account.expected(record.at.topic).masks().promise().failures;
  Cuts cuts;
  for (const std::string& failure : failures) add_cut_for(failure.substr(0, failure.find('=')), cuts);
  return !failures.empty() &&
         std::ranges::any_of(cut_parts(leaves_of(record), cuts), [&failures](const Part& part) {
           return std::ranges::count(failures, part.path + "=" + part.text) > 0;
         });
}

// Whether the letter has the whole value of the original, perhaps in an envelope.
bool carries(const WrittenRecord& letter, const WrittenRecord& original) {
  constexpr std::size_t kUnmistakable_bytes = 8;
  if (letter.value == original.value) return true;
  if (!letter.value || !original.value) return false;
  if (original.value->size() >= kUnmistakable_bytes &&
      (absl::StrContains(*letter.value, absl::Base64Escape(*original.value)) ||
       (is_binary(*original.value) && absl::StrContains(*letter.value, *original.value))))
    return true;
  const std::set<std::string> wanted = words_in_value(original);
  return !wanted.empty() && std::ranges::includes(words_in_value(letter), wanted);
}

// Such a process is still at work on what it has committed last.
bool commits_before_writing(const History& history, int pid, const std::string& topic) {
  const auto first = std::ranges::find_if(history.deliveries, [&](const Delivery& one) {
    return one.at.topic == topic && history.requests[one.request].pid == pid;
  });
  for (std::size_t i = first == history.deliveries.end() ? 0 : first->next_request;
       i < history.requests.size(); ++i) {
    const ClientRequest& request = history.requests[i];
    if (request.pid == pid && (request.writes() || request.commits())) return request.commits();
  }
  return false;
}

// Returns the inputs that the service had received and not committed when it sent that request.
Records inputs_in_flight(const Account& account, std::size_t request) {
  const History& history = account.history;
  Sides sides(account.baseline.roles, history);
  std::set<RecordPosition> open;
  std::set<std::string> of_pulsar;  // The numbers of its entries do not tell the messages in them.
  for (const Delivery& delivery : history.deliveries) {
    const ClientRequest& fetch = history.requests[delivery.request];
    if (delivery.next_request > request || !sides.is_service(fetch, delivery.at.topic)) continue;
    open.insert(delivery.at);
    if (fetch.pulsar) of_pulsar.insert(delivery.at.topic);
  }
  const int pid = history.requests[request].pid;
  std::vector<const OffsetCommit*> commits;
  for (const OffsetCommit& commit : history.commits) {
    if (commit.request < request && commit.state == WriteState::committed &&
        history.requests[commit.request].pid == pid)
      commits.push_back(&commit);
  }
  if (!commits.empty() && commits_before_writing(history, pid, commits.back()->at.topic))
    std::erase_if(commits,
                  [last = commits.back()->request](const OffsetCommit* one) { return one->request == last; });
  for (const OffsetCommit* commit : commits) {
    const RecordPosition& at = commit->at;
    if (at.offset > 0 && sides.is_service(history.requests[commit->request], at.topic))
      open.erase(open.lower_bound({at.topic, at.partition, 0}), open.lower_bound(at));
  }
  Records inputs;
  for (const auto* records : {&history.loaded, &history.records}) {
    for (const WrittenRecord& record : *records) {
      if (open.contains(record.at) || of_pulsar.contains(record.at.topic)) inputs.push_back(&record);
    }
  }
  return inputs;
}

// A result that names only inputs which the service was not handling is a wrong one.
bool is_failure_result(Account& account, const WrittenRecord& result) {
  if (!has_failure_mark(account, result) || !result.write()) return false;
  const Records open = inputs_in_flight(account, *result.write());
  const auto names_other = [&](const auto& is_named) {
    return std::ranges::none_of(open, is_named) &&
           std::ranges::any_of(account.writes.by_test, [&](const auto& topic) {
             const auto is_of_topic = [&topic](const WrittenRecord* one) {
               return one->at.topic == topic.first;
             };
             return std::ranges::any_of(open, is_of_topic) && std::ranges::any_of(topic.second, is_named);
           });
  };
  return !names_other([&result](const WrittenRecord* input) { return carries(result, *input); }) &&
         !names_other(
             [&result](const WrittenRecord* input) { return input->key && input->key == result.key; });
}

// Returns the test's record behind an input, which may be that of a later stage, or null if it is not
// certain.
const WrittenRecord* first_input_of(const Account& account, const WrittenRecord& input) {
  Records alike;
  for (const auto& [topic, records] : account.writes.by_test) {
    for (const WrittenRecord* record : records) {
      if (record == &input) return record;
      if (input.key ? record->key == input.key : carries(input, *record)) alike.push_back(record);
    }
  }
  if (alike.size() > 1)
    std::erase_if(alike, [&input](const WrittenRecord* one) { return !carries(input, *one); });
  return alike.size() == 1 ? alike.front() : nullptr;
}

// Returns whether it has found a dead letter for the record. `inputs` are those that may be its own.
bool take_dead_letter(Account& account, const WrittenRecord& hit, const Rows& rows, Records inputs) {
  const auto has_other_key = [&hit](const WrittenRecord* input) { return input->key != hit.key; };
  if (!std::ranges::all_of(inputs, has_other_key)) std::erase_if(inputs, has_other_key);
  std::vector<Difference>& differences = account.differences;
  const auto input_in = [&inputs](const WrittenRecord& letter) {
    return std::ranges::find_if(inputs,
                                [&letter](const WrittenRecord* one) { return carries(letter, *one); });
  };
  const auto letter = std::ranges::find_if(differences, [&](const Difference& one) {
    if (one.kind == Difference::Kind::extra && is_failure_result(account, *one.row->record)) return true;
    if (one.kind != Difference::Kind::extra || one.topic == hit.at.topic) return false;
    if (account.expected(one.topic).masks().promise().dead_letters) return true;
    return (!account.baseline.outputs.contains(one.topic) || names_dead_letters(one.topic)) &&
           (carries(*one.row->record, hit) || input_in(*one.row->record) != inputs.end());
  });
  if (letter == differences.end()) return false;
  const WrittenRecord& dead = *letter->row->record;
  differences.erase(letter);
  // A service works in order, so the oldest input is the likeliest. A wrong choice excuses nothing.
  const auto own = input_in(dead) == inputs.end() ? inputs.begin() : input_in(dead);
  if (const WrittenRecord* const first = own == inputs.end() ? nullptr : first_input_of(account, **own))
    account.diverted_inputs.push_back(*first);
  for (const Row& row : rows) {
    const auto missing = std::ranges::find_if(differences, [&](const Difference& one) {
      // No schema has decoded the message of a Pulsar command.
      return one.kind == Difference::Kind::missing && one.topic == hit.at.topic &&
             (one.row->form == row.form ||
              (one.row->record->key == hit.key && one.row->record->value == hit.value));
    });
    if (missing != differences.end()) differences.erase(missing);
  }
  account.excuses.insert(Excuse::dead_letter_of_write);
  account.note({VerdictKind::diverted, hit.at.topic,
                quote(hit) + " of " + hit.at.topic + " went to " + dead.at.topic + "."});
  return true;
}

// Returns the input for which the record is a dead letter, or null. Under a promise, a letter need not carry
// its input, and a wrong choice excuses nothing.
const WrittenRecord* input_of_letter(Account& account, const WrittenRecord& letter) {
  const std::string& topic = letter.at.topic;
  const bool is_promised =
      account.expected(topic).masks().promise().dead_letters || is_failure_result(account, letter);
  if (!letter.write() || account.history.time_of_write(letter) < account.strike.first_ns ||
      (!is_promised && account.baseline.outputs.contains(topic) && !names_dead_letters(topic)))
    return nullptr;
  const Records inputs = inputs_in_flight(account, *letter.write());
  const std::set<std::string> words = words_in_value(letter);
  const auto best = std::ranges::max_element(inputs, {}, [&](const WrittenRecord* input) {
    return std::tuple(
        carries(letter, *input), letter.value == input->value, letter.key == input->key,
        std::ranges::count_if(words_in_value(*input), [&](const auto& word) { return words.contains(word); }),
        std::ranges::count(account.diverted_inputs, input->at, &WrittenRecord::at) == 0);
  });
  if (best == inputs.end() || (!is_promised && !carries(letter, **best))) return nullptr;
  return first_input_of(account, **best);
}

bool has_output_after(const Account& account, TimeNs time_ns) {
  return std::ranges::any_of(account.baseline.outputs, [&](const auto& output) {
    return !account.baseline.is_written_idly(output.first) &&
           std::ranges::any_of(account.writes.of_service(output.first), [&](const WrittenRecord* record) {
             return account.history.time_of_write(*record) > time_ns &&
                    std::ranges::count(account.letters, record) == 0;
           });
  });
}

// A write can reach the service's own deadline before it is sent, while its client looks for a broker.
bool delays_unsent_writes(const Account& account) {
  constexpr std::array kPreparations = {"Metadata", "InitProducerId", "AddPartitionsToTxn",
                                        "LOOKUP",   "PRODUCER",       "PARTITIONED_METADATA"};
  return account.faults.fails_broker ||
         std::ranges::any_of(account.history.requests, [&kPreparations](const ClientRequest& request) {
           return request.hit && std::ranges::count(kPreparations, request.api) > 0;
         });
}

// Takes the dead letters of inputs whose handling has failed elsewhere than at a write. Returns their number.
std::size_t take_letters_of_inputs(Account& account) {
  const FaultFacts& faults = account.faults;
  if (!faults.fails_peer && !faults.delays_response && !faults.lasts && !delays_unsent_writes(account))
    return 0;
  std::vector<Difference> letters;
  std::erase_if(account.differences, [&](const Difference& one) {
    const WrittenRecord* const input =
        one.kind == Difference::Kind::extra ? input_of_letter(account, *one.row->record) : nullptr;
    if (input == nullptr) return false;
    if (std::ranges::count(account.diverted_inputs, input->at, &WrittenRecord::at) > 0)
      return account.progress.redeliveries.contains(input->at);
    account.diverted_inputs.push_back(*input);
    account.excuses.insert(Excuse::dead_letter_of_input);
    account.note({VerdictKind::diverted, input->at.topic,
                  quote(*input) + " of " + input->at.topic + " went to " + one.topic + "."});
    letters.push_back(one);
    account.letters.push_back(one.row->record);
    return true;
  });
  // One request may have been for a batch, but a service that never reconnects leaves the same letters.
  if (!faults.lasts && letters.size() > faults.count &&
      !has_output_after(account, account.history.time_of_write(*letters.back().row->record))) {
    for (const Difference& letter : letters) account.unexplained.push_back(describe(letter));
    account.note(
        {.kind = VerdictKind::unexplained,
         .topic = letters.back().topic,
         .sentence = "More records went to dead letters than requests have failed, and no later output shows "
                     "that the service has recovered.",
         .symptom = Symptom::recovery_unseen});
  }
  return letters.size();
}

std::int64_t records_of_missing_input(const Account& account, const Writes& without,
                                      const std::string& topic) {
  return std::ssize(account.baseline.writes->runs.front().of_service(topic)) -
         std::ssize(without.of_service(topic));
}

// What the run without the diverted inputs has is as right as what the baseline has. The service may also
// have counted those inputs, so that it lacks only as many of the baseline's records as that run does.
void accept_run_without_input(Account& account) {
  Writes other(account.without_input->history, account.baseline.roles);
  other.names = account.writes.names;
  std::set<std::string> topics;
  for (const Difference& one : account.differences) topics.insert(one.topic);
  for (const std::string& topic : topics) {
    const ExpectedOutput& expected = account.expected(topic);
    std::map<std::string, std::int64_t> lacking;
    for (const Row& row : expected.masks().rows(other.of_service(topic), other)) {
      if (!expected.is_periodic(row)) ++lacking[row.form];
    }
    for (const Row& row : expected.masks().rows(account.writes.of_service(topic), account.writes)) {
      if (lacking.contains(row.form)) --lacking[row.form];
    }
    const bool has_all = std::ranges::none_of(lacking, [](const auto& form) { return form.second > 0; });
    std::int64_t fewer = records_of_missing_input(account, other, topic);
    std::erase_if(account.differences, [&](const Difference& one) {
      if (one.topic != topic) return false;
      const bool is_there = lacking.contains(one.row->form);
      if (one.kind == Difference::Kind::missing) return has_all || (!is_there && fewer-- > 0);
      return one.kind == Difference::Kind::extra && has_all && is_there;
    });
  }
  const std::optional<CheckOutput>& check = account.without_input->check;
  if (!check || account.check_difference == Symptom::none) return;
  const CheckOutput& usual = *account.baseline.check;
  const std::vector<std::string> missing = lines_only_in(usual, *account.check_output);
  const std::vector<std::string> absent = lines_only_in(usual, *check);
  if (check_symptom(*check, *account.check_output) == Symptom::none ||
      (account.check_difference == Symptom::check_lacks_lines && std::ranges::includes(absent, missing) &&
       missing.size() + lines_only_in(*check, usual).size() <= absent.size()))
    account.check_difference = Symptom::none;
}

// Whether the record has the key of a diverted input, which no other input has.
bool has_key_of_diverted_input(const Account& account, const WrittenRecord& record) {
  std::ptrdiff_t inputs = 0;
  for (const auto& [topic, records] : account.writes.by_test)
    inputs += std::ranges::count(records, record.key, &WrittenRecord::key);
  return record.key && inputs > 0 &&
         std::ranges::count(account.diverted_inputs, record.key, &WrittenRecord::key) == inputs;
}

// Without that run, one absent effect in each other place may or may not be that of a dead letter.
void leave_effects_unexplained(Account& account, const std::set<std::string>& hit_topics,
                               std::size_t letters) {
  const auto may_be_own = [&hit_topics](const Difference& one) {
    return one.kind == Difference::Kind::missing && !hit_topics.contains(one.topic);
  };
  std::map<std::string, std::size_t> missing;
  for (const Difference& one : account.differences) missing[one.topic] += may_be_own(one) ? 1 : 0;
  std::erase_if(account.differences, [&](const Difference& one) {
    return may_be_own(one) && has_key_of_diverted_input(account, *one.row->record);
  });
  account.leave_unexplained(
      [&](const Difference& one) { return may_be_own(one) && missing[one.topic] <= letters; },
      account.check_difference == Symptom::check_lacks_lines,
      "A record went to dead letters, and only a run without its input, as with --load, "
      "can show "
      "whether the other effects that are missing were its own.");
}

// An unreadable record may have as many effects in a place as the readable one had, and at least one.
bool is_surplus(const Account& account, std::int64_t added, std::int64_t own) {
  return added > std::max<std::int64_t>(own, std::ssize(account.faults.unreadable_inputs));
}

constexpr const char* kSurplus =
    "There is more that is new than the unreadable record can explain by itself.";

// Whether the line has the key of a readable input, or its value if it has no key, and none of an unreadable
// one.
bool names_readable_input(const Account& account, const std::string& line) {
  constexpr std::size_t kShortestName_bytes = 3;
  const std::vector<std::string_view> words = words_of(line);
  const auto is_named = [&words](const WrittenRecord& input) {
    const std::string name = input.key.value_or(input.readable_value());
    return name.size() >= kShortestName_bytes && std::ranges::count(words, name) > 0;
  };
  return std::ranges::none_of(account.faults.unreadable_inputs, is_named) &&
         std::ranges::any_of(account.baseline.first().loaded, is_named);
}

// A line that the check has without that record, and has more often now, is the effect of another record.
void excuse_lines_of_unreadable_input(Account& account) {
  const std::optional<CheckOutput>& check = account.without_input->check;
  if (!check || account.check_difference == Symptom::none ||
      !lines_only_in(*check, *account.check_output).empty())
    return;
  const CheckOutput& usual = *account.baseline.check;
  const std::vector<std::string> all = lines_only_in(*check, {});
  const std::vector<std::string> own = lines_only_in(usual, *check);
  const std::vector<std::string> added = lines_only_in(*account.check_output, *check);
  const bool has_copy =
      std::ranges::any_of(lines_only_in(*account.check_output, usual), [&](const auto& line) {
        return std::ranges::binary_search(all, line) && std::ranges::binary_search(added, line);
      });
  account.check_difference = has_copy ? Symptom::check_has_more_lines : Symptom::none;
  if (is_surplus(account, std::ssize(added), std::ssize(own)) ||
      std::ranges::any_of(
          added, [&account](const std::string& line) { return names_readable_input(account, line); }))
    account.note({VerdictKind::unexplained, "", kSurplus});
}

}  // namespace

// A retry topic that is not drained counts as unfinished input. One that has records without faults may as
// well hold events, so only a further record with the whole value of an input is a retry there.
void excuse_retries(Account& account) {
  const std::size_t retries = std::erase_if(account.differences, [&](const Difference& one) {
    if (!account.baseline.is_retry_topic(one.topic)) return false;
    if (!account.baseline.outputs.contains(one.topic)) return true;
    const WrittenRecord& record = *one.row->record;
    return one.kind == Difference::Kind::extra && account.faults.count > 0 && record.write() &&
           std::ranges::any_of(inputs_in_flight(account, *record.write()),
                               [&record](const WrittenRecord* input) { return carries(record, *input); });
  });
  if (retries > 0) account.excuses.insert(Excuse::retry_topic);
}

void excuse_dead_letters(Account& account) {
  if (std::ranges::count(account.differences, Difference::Kind::extra, &Difference::kind) == 0) return;
  Sides sides(account.baseline.roles, account.history);
  std::map<std::pair<std::string, std::string>, std::size_t> first_requests;  // by topic and form
  std::map<std::size_t, Records> in_flight;
  std::set<std::string> hit_topics;
  std::size_t letters = 0;
  for (const WrittenRecord& hit : account.history.hit_records) {
    const std::size_t request = hit.request.value();
    const Rows rows = account.expected(hit.at.topic).masks().rows({&hit}, account.writes);
    // A record that is sent and rejected again is still one record.
    if (rows.empty() || sides.of(account.history.requests[request], hit.at.topic) == Side::test ||
        first_requests.try_emplace({hit.at.topic, rows.front().form}, request).first->second != request)
      continue;
    if (!in_flight.contains(request)) in_flight[request] = inputs_in_flight(account, request);
    if (!take_dead_letter(account, hit, rows, in_flight[request])) continue;
    hit_topics.insert(hit.at.topic);
    ++letters;
  }
  letters += take_letters_of_inputs(account);
  if (letters == 0) return;
  if (account.without_input != nullptr) accept_run_without_input(account);
  if (account.without_input != nullptr ||
      (account.differences.empty() && account.check_difference == Symptom::none))
    return account.diverted_inputs.clear();
  leave_effects_unexplained(account, hit_topics, letters);
}

// What a service makes of such a record is its own choice: a dead letter, an error event, or a copy.
void excuse_unreadable_input(Account& account) {
  if (account.faults.unreadable_inputs.empty()) return;
  account.excuses.insert(Excuse::unreadable_input);
  const auto is_new = [](const Difference& one) { return one.kind == Difference::Kind::extra; };
  std::erase_if(account.differences, [&](const Difference& one) {
    if (!is_new(one) || (account.baseline.outputs.contains(one.topic) && !names_dead_letters(one.topic)))
      return false;
    account.note(
        {VerdictKind::diverted, one.topic, "The unreadable record led to one in " + one.topic + "."});
    return true;
  });
  if (account.differences.empty() && account.check_difference == Symptom::none) return;
  if (account.without_input == nullptr) {
    account.diverted_inputs = account.faults.unreadable_inputs;
    return account.leave_unexplained([](const Difference&) { return true; }, true,
                                     "The run without the unreadable record has failed.");
  }
  excuse_lines_of_unreadable_input(account);
  accept_run_without_input(account);
  const Writes other(account.without_input->history, account.baseline.roles);
  std::map<std::string, std::int64_t> added;
  for (const Difference& one : account.differences) added[one.topic] += is_new(one) ? 1 : 0;
  account.leave_unexplained(
      [&](const Difference& one) {
        return is_new(one) &&
               is_surplus(account, added[one.topic], records_of_missing_input(account, other, one.topic));
      },
      false, kSurplus);
  std::erase_if(account.differences, is_new);
}

// Each further connection of a pool may be stale, and fail one record long after the fault.
std::optional<Verdict> find_lasting_diversion(const Account& account) {
  const History& history = account.history;
  const auto written_ns = [&history](const WrittenRecord* letter) { return history.time_of_write(*letter); };
  if (account.letters.empty() || !history.events) return std::nullopt;
  const WrittenRecord& last = *std::ranges::max(account.letters, {}, written_ns);
  const TimeNs last_ns = written_ns(&last);
  const auto is_later_work = [last_ns](const RunEvent& one) {
    return one.is_of_service && one.effects > 0 && !one.is_poll && one.time_ns > last_ns;
  };
  const bool goes_on = account.baseline.compares_records()
                           ? has_output_after(account, last_ns)
                           : std::ranges::any_of(*history.events, is_later_work);
  if (last_ns < history.release_ns || goes_on) return std::nullopt;
  const bool has_pool = std::ranges::any_of(*history.events, [&account](const RunEvent& one) {
    return one.connection > 1 && one.time_ns <= account.strike.last_ns;
  });
  const std::string what = "after the fault, new input still goes to " + last.at.topic + " as " + quote(last);
  return Verdict{.kind = has_pool ? VerdictKind::unexplained : VerdictKind::stuck,
                 .sentence = has_pool ? "Nothing shows that the service recovers: " + what +
                                            ", perhaps because of a stale connection."
                                      : "The service does not recover: " + what + ".",
                 .symptom = Symptom::diverts_for_good};
}

}  // namespace wt::harness::oracle
