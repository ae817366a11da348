#include "harness/check/oracle/oracle.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <span>

#include "harness/check/oracle/account.h"
#include "harness/check/oracle/anomalies.h"
#include "harness/check/oracle/excuses.h"
#include "harness/check/oracle/inputs.h"
#include "harness/check/oracle/known_defects.h"
#include "harness/check/oracle/proposals.h"
#include "harness/check/oracle/stages.h"
#include "harness/check/oracle/untested.h"

namespace wt::harness::oracle {
namespace {

// A test that still reads a topic this long after the fault is waiting for a record.
constexpr DurationNs kWaitingAfter_ns = 3 * kSecond_ns;
constexpr std::size_t kMostAlike = 3;

// They are in the order of LogLoss::Cause.
constexpr std::array kLossCauses = {
    std::pair("acks", "The leader failed before its followers had the record; acks=all prevents this."),
    std::pair("unclean.leader.election.enable", "An unclean election made a stale replica the leader."),
    std::pair("replication.factor",
              "The leader had not flushed the record, and no other replica was in sync; more replicas "
              "prevent this.")};

class Judge {
  using Kind = VerdictKind;

 public:
  Judge(const Baseline& baseline, const Observation& run, const FaultFacts& faults,
        const Observation* without_input, Credit credit)
      : account_(baseline, run.history, faults, run.check ? &*run.check : nullptr, without_input, true,
                 credit),
        baseline_(baseline),
        history_(run.history),
        faults_(faults),
        progress_(account_.progress),
        test_(run.test),
        strike_(account_.strike),
        was_aborted_(run.abort.has_value()),
        unhandled_(run.unhandled),
        known_defect_(defect_behind_undone_work()) {
    // Nobody takes over from a service that has nothing left to do.
    has_work_left_ = !progress_.unread.empty() || !progress_.uncommitted.empty() ||
                     (progress_.awaited == AwaitedEffect::takeover && baseline.inputs.empty());
  }

  const std::string& uncertain_input() const { return progress_.uncertain_input; }

  Judgement judgement() && {
    Judgement result{with_test_result(with_forced_election(find_verdict()))};
    result.wants_run_without = std::move(account_.diverted_inputs);
    result.excuses = account_.excuses;
    result.has_handover_copies = account_.has_handover_copies;
    const bool is_unexplained = result.verdict.kind == Kind::unexplained;
    if (!is_failure(result.verdict.kind) && !is_unexplained) return result;
    if (baseline_.check && account_.check_output != nullptr)
      result.check_lines = differing_lines(*baseline_.check, *account_.check_output);
    if (is_unexplained) {
      result.differences = std::move(account_.unexplained);
      result.more_differences = result.differences.size() - std::min(result.differences.size(), kMostAlike);
      result.differences.resize(result.differences.size() - result.more_differences);
      return result;
    }
    if (is_proved(result.verdict)) result.proposals = propose_for_fault(account_);
    result.differences = failures_.empty() ? std::vector{result.verdict} : std::move(failures_);
    result.more_differences = unlisted_;
    return result;
  }

 private:
  // Only a finding, or a kind that the user has allowed by name, can be the verdict on a test that has
  // failed.
  Verdict with_test_result(Verdict found) const {
    if (found.kind == Kind::unexplained && is_allowed(found.kind, found.topic)) found.kind = Kind::allowed;
    if (is_failure(found.kind) || found.kind == Kind::allowed || !found.known_defect.empty()) return found;
    if (!test_.failed) {
      // Such a run has shown nothing even when the user accepts it.
      if (is_doubt(found.kind) && is_allowed(found.kind, found.topic)) found.kind = Kind::not_judged;
      return found;
    }
    if (found.kind == Kind::passed)
      return {is_allowed(Kind::test_fails, "") ? Kind::allowed : Kind::test_fails, "", unexplained_failure()};
    const bool is_accepted = is_allowed(Kind::test_fails, "") || is_allowed(found.kind, found.topic);
    // Accepting the failure does not turn a run that has shown nothing into one that the service has
    // survived.

    if (is_accepted && !is_survival(found.kind)) return found;
    return {is_accepted ? Kind::allowed : Kind::test_fails, found.topic, "The test fails. " + found.sentence,
            "", verdict_name(found.kind)};
  }

  // No setting protects a topic from an operator who forces an unclean election.
  Verdict with_forced_election(Verdict found) const {
    const auto is_forced = [&all = baseline_.first().replication](const std::string& topic) {
      return all.contains(topic) && !all.at(topic).allows_unclean_election;
    };
    if (is_failure(found.kind) && found.kind != Kind::internal_error &&
        std::ranges::any_of(faults_.unclean_elections, is_forced)) {
      found.kind = Kind::forced;
      found.sentence += " The topic does not permit unclean elections, so only an operator can cause this.";
    }
    return found;
  }

  // It returns what the run shows besides the result of the test.
  Verdict find_verdict() {
    if (std::optional<Verdict> obstacle = obstacle_to_verdict(account_, strike_)) return *obstacle;
    for (const Difference& difference : account_.differences) judge_difference(difference);
    if (const auto read = find_aborted_read(history_, baseline_.roles, true);
        read && !baseline_.has_aborted_read)
      add({Kind::aborted_read, read->topic, read->what});

    judge_check();
    judge_skip();
    if (std::optional<Verdict> diversion = find_lasting_diversion(account_)) add(*std::move(diversion));
    const std::optional<Verdict> excused_stall = judge_stall();
    judge_foreign_commit();
    const Stages stages(baseline_.first());
    std::ranges::stable_sort(failures_, {}, [&stages](const Verdict& one) {
      return std::pair(one.kind, stages.depth_of(one.topic));
    });
    if (!failures_.empty()) {
      if (!strike_.has_struck) failures_.front().sentence += " No fault had been injected in this run.";
      return failures_.front();
    }
    for (const Verdict& note : account_.notes) {
      if (note.kind == Kind::unexplained && !is_allowed(note.kind, note.topic)) return note;
    }
    if (!strike_.has_struck) return {Kind::missed, "", "The request that the fault was aimed at never came."};
    if (excused_stall) return *excused_stall;
    return test_.failed ? explain_failed_test() : judge_passed_test();
  }

  bool is_allowed(Kind kind, const std::string& topic) const {
    return baseline_.promises.allows(kind, topic);
  }

  void add(Verdict found) {
    if (is_failure(found.kind) && is_allowed(found.kind, found.topic)) found.kind = Kind::allowed;
    if (!is_failure(found.kind)) return account_.note(std::move(found));
    if (++alike_[{found.kind, found.topic, found.symptom}] > kMostAlike) {
      ++unlisted_;
    } else {
      failures_.push_back(std::move(found));
    }
  }

  const traffic::LogLoss* loss_in(const std::string& topic) const {
    const auto found = std::ranges::find(history_.losses, topic, &traffic::LogLoss::topic);
    return found == history_.losses.end() ? nullptr : &*found;
  }

  std::string input_with_loss() const {
    for (const auto& [topic, input] : baseline_.inputs) {
      if (loss_in(topic) != nullptr) return topic;
    }
    return "";
  }

  // --- topics and the check ---

  void judge_difference(const Difference& difference) {
    // Without processes no log has the whole record, so the sentence quotes it.
    Verdict found = history_.events ? describe(difference, account_.expected(difference.topic).names())
                                    : describe(difference);

    if (difference.kind == Difference::Kind::missing) return judge_missing(difference, std::move(found));
    if (found.kind == Kind::wrong_value && progress_.input_grew && !is_allowed(found.kind, found.topic)) {
      account_.unexplained.push_back(found);
      return add(
          {Kind::unexplained, found.topic,
           "The test wrote more input than without faults, so " + found.topic + " cannot be compared."});
    }
    // Until the work is done, the latest record is an intermediate one.
    const bool is_of_latest = difference.kind == Difference::Kind::stale ||
                              !account_.expected(found.topic).masks().promise().latest.empty();
    if (found.kind == Kind::wrong_value && is_of_latest && has_work_left_) return expect(found.sentence);
    if (difference.kind == Difference::Kind::copy) explain_copy(account_, difference, found);
    add(std::move(found));
  }

  void expect(const std::string& sentence) {
    if (unfinished_output_.empty()) unfinished_output_ = sentence.substr(0, sentence.size() - 1);
  }

  // The record is nowhere, so what remains to decide is whether it can still come.
  void judge_missing(const Difference& missing, Verdict lost) {
    const traffic::LogLoss* const loss = loss_in(missing.topic);
    if (history_.blocked_topics.contains(missing.topic)) return expect(lost.sentence);
    if (loss != nullptr) {
      const auto& [cause, explanation] = kLossCauses.at(static_cast<std::size_t>(loss->cause));
      lost.add_clause("although a broker had acknowledged it");
      return add(
          {Kind::lost, lost.topic, lost.sentence + " " + explanation, "", cause, Symptom::lost_by_broker});
    }
    if (was_told_to_test(missing.topic)) {
      expect(lost.sentence);
      lost.add_clause("and the test did not wait for it, as after an error");
      return add({Kind::surfaced, lost.topic, lost.sentence});
    }
    const bool commits = std::ranges::any_of(
        baseline_.inputs, [](const auto& one) { return one.second.is_committed && !one.second.is_internal; });
    if (progress_.skip) {
      blame_skip(lost, "because");
    } else if (commits && !has_work_left_ && progress_.awaited != AwaitedEffect::takeover) {
      lost.add_clause("although the service has committed all its input");
    } else if (missing.is_overtaken && commits && !progress_.uncommitted.empty() &&
               !has_committed_since_fault()) {
      // A restart would bring the record. But a library that hangs does not skip one.
      known_defect_.clear();
      return expect(lost.sentence);
    } else if (missing.is_overtaken) {
      lost.add_clause("and its producer went on without it");
    } else if (test_.has_known_calls && !has_work_left_) {
      lost.add_clause("although the test's calls are over and the service is idle");
    } else {
      return expect(lost.sentence);
    }
    add(std::move(lost));
  }

  bool has_committed_since_fault() const {
    std::set<RecordPosition> known;
    return std::ranges::any_of(history_.commits, [&](const OffsetCommit& commit) {
      return commit.state == WriteState::committed && known.insert(commit.at).second &&
             history_.requests[commit.request].time_ns > strike_.first_ns;
    });
  }

  // Libraries such as kafka-go commit a revoked partition under their new generation.
  void judge_foreign_commit() {
    const std::optional<Anomaly> commit = find_foreign_commit(history_, baseline_.roles);
    if (!commit || baseline_.has_foreign_commit) return;
    const bool is_harmless =
        failures_.empty() && !test_.failed && (baseline_.compares_records() || is_checked_);
    if (is_harmless) account_.excuses.insert(Excuse::foreign_commit);
    add({is_harmless ? Kind::harmless_commit : Kind::foreign_commit, commit->topic,
         commit->what + (is_harmless ? " No record has suffered." : "")});
  }

  void blame_skip(Verdict& verdict, const std::string& conjunction) {
    const auto& [first, last_offset, has_unreceived] = *progress_.skip;
    verdict.add_clause(absl::StrCat(
        conjunction, " the service has ",
        faults_.adds_partition ? "begun at the end of the new partition of " : "resumed at the end of ",
        first.topic));
    absl::StrAppend(&verdict.sentence, " It has skipped ",
                    first.offset == last_offset ? "offset " : absl::StrCat("offsets ", first.offset, " to "),
                    last_offset, " of partition ", first.partition, ", as auto.offset.reset=latest does.");
    verdict.symptom = Symptom::skipped_input;
    is_skip_blamed_ = true;
  }

  // Input that never reaches the service is lost, also when no topic and no check shows it.
  void judge_skip() {
    if (!progress_.skip || !progress_.skip->has_unreceived || is_skip_blamed_) return;
    Verdict lost{Kind::lost, progress_.skip->first.topic, "Some input is never delivered."};
    blame_skip(lost, "because");
    add(std::move(lost));
  }

  // A service without input may have handed the error to its caller, and then nothing was promised. Whether
  // the caller has heard of a refusal is unknown.
  bool was_told_to_test(const std::string& topic) {
    if (!test_.failed || test_.has_known_calls || !baseline_.inputs.empty() ||
        history_.has_change(ProcessChange::Kind::killed) || faults_.refuses)
      return false;
    const auto [known, is_new] = awaited_topics_.try_emplace(topic, false);
    if (is_new)
      known->second = std::ranges::any_of(strike_.later, [&](const ClientRequest& request) {
        return request.reads() && std::ranges::count(request.topics, topic) > 0 &&
               request.time_ns > strike_.first_ns + kWaitingAfter_ns;
      });
    return !known->second;
  }

  void judge_check() {
    const Symptom symptom = account_.check_difference;
    if (!baseline_.check || account_.check_output == nullptr) return;
    is_checked_ = progress_.unread.empty() && (progress_.awaited == AwaitedEffect::none || !has_work_left_);
    if (symptom == Symptom::none) return;
    // What is missing may still come, and a stalled service has left its totals incomplete.
    const bool is_blocked = (!known_defect_.empty() && symptom != Symptom::check_has_more_lines) ||
                            !faults_.unreadable_inputs.empty();
    if (!is_checked_ || (has_work_left_ && (symptom == Symptom::check_lacks_lines || is_blocked))) {
      is_checked_ = false;
      if (has_work_left_) expect("the output of the check is incomplete.");
      if (!has_work_left_)
        add({Kind::unexplained, "",
             "The output of the check differs, and the fault has not had its whole effect."});
      return;
    }
    Verdict differs{.kind = Kind::check_differs,
                    .sentence = "The output of the check differs from that without faults.",
                    .symptom = symptom};
    if (progress_.skip && symptom != Symptom::check_has_more_lines && symptom != Symptom::check_fails) {
      blame_skip(differs, "after");
    } else if (progress_.redelivery_ns && symptom != Symptom::check_lacks_lines) {
      differs.add_clause("after input was delivered again");
    }
    add(std::move(differs));
  }

  // --- work that is left ---

  std::string defect_behind_undone_work() const {
    const KnownStall stall = known_stall(history_, faults_);
    return !stall.defect.empty() && explains_undone_work(stall, baseline_, history_, progress_) ? stall.defect
                                                                                                : "";
  }

  // Whether the service has received all of that input which the brokers still have.
  bool has_received_rest_of(const std::string& input) const {
    std::set<RecordPosition> delivered;
    for (const Delivery& delivery : history_.deliveries) delivered.insert(delivery.at);
    return std::ranges::all_of(history_.records, [&](const WrittenRecord& one) {
      return one.at.topic != input || one.state != WriteState::committed || !one.request ||
             delivered.contains(one.at);
    });
  }

  // Returns the verdict on a stall that is not the service's fault, and adds any other as a failure.
  std::optional<Verdict> judge_stall() {
    const std::string silent = silent_successor(baseline_, history_);
    if (const std::string ended = was_aborted_ ? "" : ended_service(baseline_, history_); !ended.empty()) {
      add({.kind = Kind::stuck,
           .sentence = "The service makes no more progress: " + ended + " has exited for good" +
                       (unfinished_output_.empty() ? "" : ", and " + unfinished_output_) + ".",
           .symptom = Symptom::ended_for_good});
      return std::nullopt;
    }
    const bool is_unfinished = !unfinished_output_.empty() || !progress_.unread.empty() ||
                               progress_.withholds_commit || (test_.failed && !progress_.uncommitted.empty());
    if (test_.failed && (faults_.refuses || faults_.evicts) && !faults_.is_restartable && has_given_up())
      return Verdict{Kind::surfaced, "",
                     "The service gave up at the injected error, and it cannot be started again here."};
    if (const std::string input = input_with_loss(); !input.empty() && (is_unfinished || test_.failed))
      return Verdict{has_received_rest_of(input) ? Kind::not_judged : Kind::unexplained, "",
                     "The fault has also cost records of the input " + input + "."};
    if (silent.empty() && !is_unfinished) return judge_recovery();
    const std::set<std::string>& inputs = progress_.unread.empty() ? progress_.uncommitted : progress_.unread;
    std::string what = silent.empty() ? "" : silent + " has sent no request since it was started again";
    if (!unfinished_output_.empty() || !inputs.empty())
      what += (what.empty() ? "" : ", and ") +
              (unfinished_output_.empty() ? "input is left in " + *inputs.begin() : unfinished_output_);
    Verdict stuck{.kind = Kind::stuck,
                  .sentence = "The service makes no more progress: " + what + ".",
                  .symptom = silent.empty() ? Symptom::work_left : Symptom::silent_after_restart};
    if (silent.empty() && !known_defect_.empty()) {
      account_.excuses.insert(Excuse::known_stall);
      return Verdict{Kind::not_judged, "", stuck.sentence, known_defect_};
    }
    if (!silent.empty() && is_allowed(Kind::not_restarted, ""))
      return Verdict{Kind::not_judged, "", stuck.sentence};
    if (is_allowed(Kind::stuck, "")) return Verdict{Kind::allowed, "", stuck.sentence};
    add(std::move(stuck));
    return std::nullopt;
  }

  // Another failure is the graver finding, and mostly has the same cause.
  std::optional<Verdict> judge_recovery() {
    if (unhandled_.empty() || !failures_.empty()) return std::nullopt;
    Verdict stuck{.kind = Kind::stuck,
                  .sentence = "The service does not recover: when more input arrives, " + unhandled_ + ".",
                  .symptom = Symptom::not_recovered};
    if (!known_defect_.empty()) {
      account_.excuses.insert(Excuse::known_stall);
      return Verdict{Kind::not_judged, "", stuck.sentence, known_defect_};
    }
    if (is_allowed(Kind::stuck, "")) return Verdict{Kind::allowed, "", stuck.sentence};
    add(std::move(stuck));
    return std::nullopt;
  }

  // The service has stopped reading while the test went on.
  bool has_given_up() const {
    const TimeNs recently_ns = history_.end_ns - stuck_after(baseline_);
    Sides sides(baseline_.roles, history_);
    return !baseline_.inputs.empty() && strike_.last_ns < recently_ns &&
           std::ranges::none_of(strike_.later, [&](const ClientRequest& request) {
             return request.time_ns > recently_ns && !request.topics.empty() &&
                    sides.is_service(request, request.topics.front());
           });
  }

  // --- nothing is wrong ---

  const Verdict* note_of(Kind kind) const {
    const auto found = std::ranges::find(account_.notes, kind, &Verdict::kind);
    return found == account_.notes.end() ? nullptr : &*found;
  }

  Verdict judge_passed_test() const {
    const auto unjudged = [](const std::string& sentence) { return Verdict{Kind::not_judged, "", sentence}; };
    if (progress_.awaited == AwaitedEffect::redelivery)
      return unjudged("No input was delivered again, so that was not tested.");
    if (baseline_.check && !is_checked_)
      return unjudged("The service was stopped before it had finished the work that the check looks at.");
    // Where the calls have failed in the baseline too, the topics must stay empty, and that is compared.
    const bool compares = baseline_.compares_records() || baseline_.check || test_.has_known_calls;
    if (!compares) return unjudged("No topic is compared, so nothing shows the fault's effect. See --check.");
    for (const Kind kind : {Kind::allowed, Kind::unexplained, Kind::not_judged}) {
      if (const Verdict* const note = note_of(kind)) return *note;
    }
    if (!unfinished_output_.empty())
      return unjudged("The run ended before the service had written all its output.");
    if (const std::string reason = absent_effect(history_, faults_); !reason.empty()) return unjudged(reason);
    if (const Verdict* const note = note_of(Kind::diverted)) return *note;
    const auto handover = std::ranges::find(account_.notes, Symptom::handover_copy, &Verdict::symptom);
    if (handover != account_.notes.end()) return *handover;
    if (!account_.notes.empty()) return account_.notes.front();
    if (strike_.hits < faults_.at_requests) return {Kind::missed, "", "Not all of the faults were injected."};
    return {};
  }

  Verdict explain_failed_test() const {
    if (!account_.notes.empty()) return account_.notes.front();
    if (const auto read = find_aborted_read(history_, baseline_.roles, false))
      return {Kind::not_judged, read->topic, "Its own consumer " + read->what};
    if (const auto repeat = find_redelivery_to_test(history_, baseline_.roles, strike_.first_ns);
        repeat && faults_.fails_broker)
      return {Kind::redelivered, repeat->topic, repeat->what};
    return {};
  }

  std::string unexplained_failure() const {
    if (faults_.fails_broker)
      return "The test fails after a broker crash, which may also have hit its own clients.";
    if (history_.has_change(ProcessChange::Kind::killed) && baseline_.outputs.empty() && !baseline_.check &&
        !baseline_.inputs.empty() && progress_.unfinished.empty() &&
        progress_.idle_ns >= stuck_after(baseline_))
      return "The test fails after a kill, although the service has committed all its input. It may have "
             "lost or repeated the work for a record, which --check can show.";
    return progress_.redelivery_ns ? "The test fails after input was delivered again; no topic shows why."
                                   : "The test fails, and no topic shows why.";
  }

  Account account_;
  const Baseline& baseline_;
  const History& history_;
  const FaultFacts& faults_;
  const Progress& progress_;
  const TestResult test_;
  const Strike& strike_;
  const bool was_aborted_;
  const std::string& unhandled_;
  std::string known_defect_;
  bool has_work_left_ = false;
  bool is_skip_blamed_ = false;
  bool is_checked_ = false;        // The output of the check is that of finished work.
  std::string unfinished_output_;  // what is missing and may still come
  std::map<std::string, bool> awaited_topics_;
  std::vector<Verdict> failures_;
  std::map<std::tuple<Kind, std::string, Symptom>, std::size_t> alike_;
  std::size_t unlisted_ = 0;
};

}  // namespace

Judgement judge(const Baseline& baseline, const Observation& run, const FaultFacts& faults,
                const Observation* without_input) {
  Judge first(baseline, run, faults, without_input, Credit::spread);
  const std::string input = first.uncertain_input();
  Judgement spread = std::move(first).judgement();
  if (input.empty()) return spread;
  const Verdict bunched = Judge(baseline, run, faults, without_input, Credit::bunched).judgement().verdict;
  const auto [lighter, graver] = std::minmax({weight_of(spread.verdict.kind), weight_of(bunched.kind)});
  if (lighter == graver) return spread;
  // A run that may hide harm must not let its search pass.
  const bool is_doubtful =
      graver >= Weight::doubt && !baseline.promises.allows(VerdictKind::unexplained, input);
  return {
      .verdict = {is_doubtful ? VerdictKind::unexplained : VerdictKind::not_judged, input,
                  "The run is not judged, because it is unknown which group has received which records of " +
                      input + ". Give each consumer its own client.id."}};
}

}  // namespace wt::harness::oracle
