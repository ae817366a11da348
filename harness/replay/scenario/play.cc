#include "harness/replay/scenario/play.h"

#include <absl/strings/strip.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "harness/check/judge/damage_watch.h"
#include "harness/check/judge/judge.h"
#include "harness/check/judge/replica_checks.h"
#include "harness/check/judge/takeovers.h"
#include "harness/check/witness/witness.h"
#include "harness/core/diagnosis/diagnosis.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/runner/waiting_report.h"
#include "harness/core/secrets/logins.h"
#include "harness/core/simulation/check_names.h"
#include "harness/core/simulation/rule_request.h"
#include "harness/core/text/text.h"
#include "harness/core/timeline/delivery_lines.h"
#include "harness/core/timeline/timeline.h"
#include "harness/host/system/file_sink.h"
#include "harness/replay/scenario/expect.h"
#include "harness/replay/scenario/saved_values.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/failover.h"
#include "sim/cluster/recovery.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/topic_names.h"
#include "sim/cluster/transactions.h"
#include "sim/faults/points.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/transactions/settings.h"

namespace wt::harness::scenario {
using json_access::text_at;

namespace {

using cluster::commands::Trait;

using cluster::json::object;

constexpr DurationNs kPatience_ns = 5 * kMinute_ns;
// Longer than any session, transaction or time-out of a client.
constexpr DurationNs kJudgesPatience_ns = 10 * kMinute_ns;
constexpr std::size_t kLastEvents = 40;
constexpr std::size_t kMostOtherEvents = 2000;  // in the timeline, besides the steps

// The last one of that name; null: there is none.
template <class Items>
auto* find_last(Items& items, std::string_view name) {
  const auto found =
      std::find_if(items.rbegin(), items.rend(), [name](const auto& item) { return item.name == name; });
  return found == items.rend() ? nullptr : &*found;
}

// "PRODUCER_FENCED"; empty: it went well.
std::string error_code_of(const object& answer) {
  const cluster::json::value* const error = answer.if_contains("error");
  return error == nullptr || !error->is_object() ? std::string() : text_at(error->get_object(), "code");
}

// Whether a poll has returned fewer records than the step expects, as it does while a fault hides them.
bool is_short(const object& answer, const object& expected) {
  const auto count_of = [](const object& from) -> std::int64_t {
    if (const auto* const count = from.if_contains("count")) return count->to_number<std::int64_t>();
    const auto* const records = from.if_contains("records");
    return records != nullptr && records->is_array() ? std::ssize(records->get_array()) : 0;
  };
  return count_of(answer) < count_of(expected);
}

bool has_rule_for_registry(const Step& step) {
  const std::string pattern = text_at(step.call, "point");
  return pattern == "registry*" || (!pattern.empty() && point_needs(pattern, FaultNeed::registry));
}

constexpr const char* kUnifiedIsGone =
    "\nSince 0.10.0 there is no interop \"unified\": as on KoP, a reader ignores the other protocol's "
    "transactions.";

// That was also the default, so a scenario need not have named it.
bool may_expect_unified(const Scenario& scenario) {
  if (scenario.cluster.contains("interop")) return text_at(scenario.cluster, "interop") == "unified";
  const auto any_has = [&scenario](std::string_view kind) {
    return std::ranges::any_of(
        scenario.steps, [kind](const Step& step) { return step.call.contains(cluster::json_view(kind)); });
  };
  const auto is_transactional = [](const Step& step) { return step.has(Trait::steps_transaction); };
  return std::ranges::any_of(scenario.steps, is_transactional) &&
         ((any_has("kafka_producer") && any_has("pulsar_consumer")) ||
          (any_has("pulsar_producer") && any_has("kafka_consumer")));
}

bool has_storage_error(const cluster::json::value& value) {
  if (value.is_array()) return std::ranges::any_of(value.get_array(), has_storage_error);
  if (!value.is_object()) return value == "KAFKA_STORAGE_ERROR";
  return std::ranges::any_of(value.get_object(),
                             [](const auto& field) { return has_storage_error(field.value()); });
}

// Returns a line for a stored scenario that may have failed because it expects what real brokers do not do.
std::string change_behind(const Scenario& scenario, const Step& step, const object& answer) {
  if (step.expect && has_storage_error(answer) && !has_storage_error(*step.expect))
    return "\nSince 0.10.0 a refused or fenced append gives KAFKA_STORAGE_ERROR, as in Nereus.";
  return may_expect_unified(scenario) ? kUnifiedIsGone : "";
}

// Advances the clock without holding their silence against clients, as every jump behind sockets does.
using Skip = std::function<void(DurationNs by_ns)>;

Skip skip_on(SimulatedStage& stage, Recorder* recorder) {
  return [&kernel = stage.cluster().kernel(), recorder](DurationNs by_ns) {
    if (recorder != nullptr) {
      recorder->checkpoints();
      recorder->begin_batch();
      recorder->input_of(EntryKind::advance, AdvancePayload{.by_ns = by_ns, .silence_counts = false});
    }
    kernel.run_until(saturating_add(kernel.now(), by_ns), SilenceClock::stands);
  };
}

class Player {
 public:
  Player(const Scenario& scenario, Stage& stage, clients::History& history, Skip skip)
      : scenario_(scenario),
        stage_(stage),
        cluster_(stage.cluster()),
        history_(history),
        skip_(std::move(skip)) {
    if (std::ranges::count(scenario_.steps, "judge", &Step::word) > 0)
      damage_.emplace(cluster_, witness_.emplace(cluster_, history));
  }
  Player(const Player&) = delete;
  Player& operator=(const Player&) = delete;

  Played run(Story story) {
    stage_.begin();
    const TimelineOptions listed{.most_events = scenario_.steps.size() + kMostOtherEvents,
                                 .faults_only = true};
    if (story == Story::written) {
      timeline_ = std::make_unique<Timeline>(cluster_, listed);
      troubles_ = std::make_unique<diagnosis::Diagnosis>(cluster_);
    }
    Kernel& kernel = cluster_.kernel();
    bool prepared = false;
    for (const Step& step : scenario_.steps) {
      played_.line = step.line;
      if (!prepared && !step.has(Trait::sets_stage)) {
        prepared = true;
        let_in();
        if (played_.end != Played::End::good) break;
      }
      perform(step);
      if (kernel.finding()) end(Played::End::unsafe, kernel.finding()->check, kernel.finding()->message);
      listen();
      check_warnings();
      if (played_.end != Played::End::good) break;
    }
    if (played_.end == Played::End::good) {
      if (!prepared) let_in();
      if (!stage_.outsiders_done()) stage_.wait([this] { return stage_.outsiders_done(); }, kNever_ns);
      check_rules();
    }
    if (played_.end == Played::End::good) check_background();
    check_warnings();
    for (const Warning& warning : kernel.warnings().all())
      played_.warnings.push_back(printable(warning.message));
    if (timeline_) played_.story = timeline_lines();
    if (troubles_ && played_.end != Played::End::good && !kernel.finding())
      played_.diagnosis =
          printable_lines(diagnosis_text(abridged_troubles(troubles_->examine(diagnosis::kAtTheEnd)))) +
          deliveries_text(delivery_lines(cluster_));
    played_.hash = kernel.trace().hash();
    played_.events = kernel.steps();
    played_.duration_ns = kernel.now() - kernel.epoch();
    if (played_.end != Played::End::good) played_.last_events = kernel.last_events_text(kLastEvents);
    return std::move(played_);
  }

 private:
  struct Armed {
    std::string name;  // of the step
    std::uint64_t number = 0;
    bool must_hit = false;
    bool may_disrupt = false;
  };
  // A step whose answer nobody waited for.
  struct Background {
    std::string name;
    const Step* step = nullptr;
    std::uint64_t line = 0;  // its event in the timeline
    std::uint64_t operation = 0;
    std::optional<object> answer = std::nullopt;
    bool judged = false;
  };

  std::vector<StoryLine> timeline_lines() const {
    const EventList& events = timeline_->events();
    const TimeNs start_ns = cluster_.kernel().epoch();
    std::vector<StoryLine> lines;
    lines.reserve(events.all().size() + 1);
    if (events.dropped() > 0)
      lines.push_back({0, "… " + std::to_string(events.dropped()) + " earlier events"});
    for (const TimelineEvent& event : events.all())
      lines.push_back({event.time_ns - start_ns, to_sentence(event, start_ns)});
    return lines;
  }

  // The gravest is told.
  void end(Played::End how, std::string check, const std::string& problem) {
    if (how <= played_.end) return;
    played_.end = how;
    played_.check = std::move(check);
    played_.problem = printable_lines(problem);
  }
  void miss(const Step& step, const std::string& problem, const std::string& error_code = "",
            const object& answer = {}) {
    if (step.may_fail || played_.end != Played::End::good) return;
    if (is_derailed_ && step.word() != "judge") return;
    end(Played::End::missed, "expectation." + step.word() + (error_code.empty() ? "" : ".") + error_code,
        printable(problem) + change_behind(scenario_, step, answer));
    played_.line = step.line;
  }

  // Once a rule with `may_disrupt` has acted, the steps up to the next judge may fail. The hits of a rule go
  // with it, so they are looked at before each step.
  void note_disruption() {
    const auto has_acted = [this](const Armed& rule) {
      if (!rule.may_disrupt) return false;
      const auto state = cluster_.rules().state(static_cast<RuleId>(rule.number));
      return state && state->hits > 0;
    };
    if (!has_disrupting_rule_ || std::ranges::none_of(rules_, has_acted)) return;
    const auto is_judge = [](const Step& step) { return step.word() == "judge"; };
    const auto judge = std::find_if(scenario_.steps.begin() + position_, scenario_.steps.end(), is_judge);
    disrupted_end_ = judge - scenario_.steps.begin();
  }
  bool may_be_disrupted(const Step& step) {
    note_disruption();
    return &step - scenario_.steps.data() < disrupted_end_;
  }
  // The later steps build on a command that has failed, so nothing is expected of them.
  bool excuse(const Step& step) {
    if (step.may_fail || is_derailed_) return true;
    if (!may_be_disrupted(step)) return false;
    is_derailed_ = !step.looks() || step.word() == "operation";
    played_.disrupted = true;
    played_.gaps.insert(Gap::disrupted);
    leave_out("A fault has disrupted the step '" + in_words(step) + "'" +
              (is_derailed_ ? ", so the results of the later steps are not checked." : "."));
    return true;
  }
  void leave_out(const std::string& sentence) {
    if (timeline_) timeline_->events().add(TimelineEvent::Kind::warning, "judge", sentence);
    played_.not_judged.push_back(printable(sentence));
  }

  void check_warnings() {
    const Warnings& warnings = cluster_.kernel().warnings();
    if (warnings.failures() > 0) end(Played::End::missed, "warning", printable(warnings.last_failure()));
  }

  void let_in() {
    if (!stage_.let_in()) end(Played::End::missed, "clients", "The clients from outside cannot come.");
  }

  // With delays, a new leader takes a moment to open its log. Clients retry, but these commands do not.
  void wait_for_open_logs(const Step& step) {
    static const std::set<std::string> kOnLogs = {"write_records", "read_records", "load"};
    if (cluster_.options().link_latency.is_zero() || !kOnLogs.contains(step.word())) return;
    if (step.may_fail || (step.expect && step.expect->contains("error"))) return;
    const auto are_open = [this, topic = cluster::resolve_topic(cluster_, text_at(step.call, "topic"))] {
      if (topic.empty()) return cluster_.settled();
      for (std::int32_t number = 0;; ++number) {
        const auto partition = cluster_.partition(topic, number);
        if (!partition) return true;
        if (partition->leader >= 0 && !partition->writable) return false;
      }
    };
    if (!are_open()) stage_.wait(are_open, saturating_add(cluster_.kernel().now(), kSecond_ns));
  }

  // What goes on during a failover is what clients do, time and further crashes. Every other step is written
  // for the cluster as it is afterwards.
  void wait_for_cluster(const Step& step) {
    const bool goes_on =
        step.has(Trait::needs_leaders)
            ? !cluster::awaited_before_call(cluster_, step.call)
            : step.has(Trait::resets) || (step.call.contains("client") && step.word() != "poll") ||
                  step.word() == "advance" || step.word() == "crash_broker" || step.word() == "operation";
    if (!goes_on) wait_for_failover();
    if (const std::function<bool()> awaited = cluster::awaited_before_call(cluster_, step.call))
      stage_.wait(awaited, kNever_ns);
  }

  // An `advance` before a step is meant for the new leaders' work, so what the failover has taken of it
  // follows.
  void wait_for_failover() {
    const DurationNs owed_ns = std::exchange(advanced_in_failover_ns_, 0);
    if (!cluster::is_failing_over(cluster_)) return;
    stage_.wait([this] { return !cluster::is_failing_over(cluster_); }, kNever_ns);
    if (owed_ns > 0) stage_.pass(owed_ns);
  }

  void note_advance(DurationNs by_ns) {
    if (!cluster::is_failing_over(cluster_)) {
      advanced_in_failover_ns_ = 0;
      return;
    }
    advanced_in_failover_ns_ += std::min(by_ns, *cluster_.controllers().time_since_crash_ns());
  }

  void perform(const Step& step) {
    const std::string word = step.word();
    position_ = &step - scenario_.steps.data();
    wait_for_cluster(step);
    note_disruption();
    wait_for_open_logs(step);
    if (witness_) witness_->look();
    if (timeline_) line_ = timeline_->add_command(step.call);
    if (word == "advance") {
      cluster::Fields fields(step.call);
      const std::int64_t by_ms = fields.number("ms", 0, 0, to_ms(kLongestJump_ns));
      const bool silence_counts = fields.flag("silence_counts", true);
      if (!fields.ok()) return miss(step, fields.error(), "invalid_argument");
      silence_counts ? stage_.jump(from_ms(by_ms)) : skip_(from_ms(by_ms));
      note_advance(from_ms(by_ms));
    } else if (word == "judge") {
      decide(step);
    } else if (word == "operation") {
      look_at_background(step);
    } else if (step.looks()) {
      look(step);
    } else {
      act(step);
      // Like the call, the step ends when the broker has been admitted.
      if (word == "restart_broker") wait_for_failover();
    }
  }

  void decide(const Step& step) {
    // However long clients from outside take, the time is theirs.
    if (!stage_.outsiders_done()) stage_.wait([this] { return stage_.outsiders_done(); }, kNever_ns);
    check_rules();  // all of them are removed now
    JudgeOptions options;
    options.patience_ns = step.within_ms ? from_ms(*step.within_ms) : kJudgesPatience_ns;
    options.allows_zombie = json_access::flag_at(step.call, "allow_zombie");
    options.ends_run = options.takes_over = &step == &scenario_.steps.back();
    options.longest_delay_ns = longest_delay_ns_;
    if (const cluster::json::value* const fields = step.call.if_contains("keep_down")) {
      const StatusOr<Minority> down = read_minority(*fields, cluster_.options());
      if (!down.ok()) return miss(step, std::string(message_of(down.status())), "invalid_argument");
      options.keep_down = *down;
    }
    played_.takeovers = find_takeovers(history_, witness_->known());
    Judgement judgement = judge(stage_, history_, *witness_, options);
    played_.has_excused = played_.has_excused || judgement.has_excused;
    for (const auto& [gap, sentence] : judgement.left_out) {
      played_.gaps.insert(gap);
      leave_out(sentence);
    }
    if (!judgement.stuck.empty()) end(Played::End::stuck, judgement.check, judgement.stuck);
    if (const auto alarm = damage_->false_alarm())
      end(Played::End::unsafe, clients::check_name(clients::AnomalyKind::false_alarm), printable(*alarm));
    if (cluster::Fields(step.call).flag("no_loss", false))
      forbid_losses(stage_.cluster(), judgement.anomalies);
    const std::optional<clients::Anomaly>& stored = judgement.of_storage;
    if (step.expect) {
      const std::string wanted = text_at(*step.expect, "error");
      const auto is_it = [&wanted](const clients::Anomaly& one) {
        return clients::check_name(one.kind) == check_id(wanted);
      };
      if (std::ranges::any_of(judgement.anomalies, is_it)) {
        if (timeline_) timeline_->set_outcome(line_, wanted + ", as expected", false);
        return;
      }
      miss(step, "The history checker has not found " + wanted + ".", "");
    } else if (!judgement.anomalies.empty()) {
      const clients::Anomaly& first = judgement.anomalies.front();
      end(Played::End::unsafe, clients::check_name(first.kind),
          printable(first.what) + (stored ? "\nThe storage agrees: " + printable(stored->what) : ""));
    } else if (stored) {
      end(Played::End::unsafe, clients::check_name(stored->kind),
          printable(stored->what) + "\nAmong themselves clients agree.");
    }
  }

  // The name of the step that armed a rule gives way to the rule's number.
  bool resolve(const Step& step, object& call) {
    saved_.fill(call);
    auto* const rule = call.if_contains("rule");
    if (rule == nullptr || !rule->is_string()) return true;
    Armed* const found = find_last(rules_, cluster::view(rule->get_string()));
    if (found == nullptr) {
      miss(step, no_step(text_at(call, "rule")));
      return false;
    }
    *rule = found->number;
    // Whoever looks at a rule says himself how often it must have been hit.
    if (step.looks()) found->must_hit = false;
    return true;
  }
  static std::string no_step(const std::string& name) {
    return "No step before this one has the name \"" + name + "\".";
  }

  void note_coincidences(const Step& step) {
    const std::string word = step.word();
    const bool is_work = step.call.contains("client") && word != "delete_records" &&
                         text_at(step.call, "api") != "AlterPartitionReassignments";
    if (is_work || word == "add_rule" || word == "write_records") return;
    for (const RuleId id : holding_rules_) {
      const auto state = cluster_.rules().state(id);
      if (!state || state->holding == 0) continue;
      const auto view = cluster_.partition(state->rule.topic, *state->rule.partition);
      if (!view) continue;
      const bool names_it =
          text_at(step.call, "topic") == view->topic &&
          json_access::number_at(step.call, "partition", view->partition) == view->partition;
      if (names_it || (view->leader >= 0 && json_access::number_at(step.call, "broker", -1) == view->leader))
        played_.coincidences.insert(state->rule.point + " " +
                                    (word == "request" ? text_at(step.call, "api") : word));
    }
  }

  void act(const Step& step) {
    if (!holding_rules_.empty()) note_coincidences(step);
    object call = step.call;
    if (step.word() == "remove_rule") check_rule(find_last(rules_, text_at(call, "rule")));
    if (step.word() == "remove_rules") check_rules();
    // A rule that was allowed to be refused has left nothing to release or remove.
    if (refused_rules_.contains(text_at(call, "rule"))) return;
    if (!resolve(step, call)) return;
    if (step.word() == "add_rule") {
      call.erase("do");
      StatusOr<object> rule = rule_request(call);
      if (!rule.ok()) return miss(step, std::string(message_of(rule.status())), "invalid_argument");
      call = std::move(*rule);
    }
    Background work{step.name, &step, line_};
    object answer = cluster::parse_answer(stage_.execute(call));
    if (troubles_ && step.has(Trait::resets) && !answer.contains("error")) troubles_->forget();
    if (step.word() == "add_rule" && answer.contains("rule")) {
      arm(step, answer.at("rule"));
      refused_rules_.erase(step.name);
    } else if (step.word() == "add_rule" && step.may_fail && !step.name.empty()) {
      refused_rules_.insert(step.name);
    }
    if (const auto* const pending = answer.if_contains("pending")) {
      work.operation = pending->to_number<std::uint64_t>();
      if (!step.background) hear(step, work);
    } else {
      work.answer = std::move(answer);
    }
    if (step.background) {
      // Only a client's pending operations end in their order.
      const bool is_queued = !work.answer && call.contains("client");
      unheard_[{text_at(call, "client"), is_queued ? -1 : position_}].push_back(background_.size());
      background_places_[step.name] = background_.size();
      background_.push_back(std::move(work));
    } else if (work.answer) {
      expect(step, line_, *work.answer);
    }
  }

  void arm(const Step& step, const cluster::json::value& rule) {
    if (const auto state = cluster_.rules().state(rule.to_number<RuleId>())) {
      longest_delay_ns_ = std::max(longest_delay_ns_, state->rule.delay_ns);
      if (state->rule.action == FaultAction::hold && state->rule.partition)
        holding_rules_.push_back(state->id);
    }
    // A generated step has no line.
    const std::string place =
        step.line > 0 ? "of line " + std::to_string(step.line) : cluster::json::serialize(rule);
    const std::string& name = step.name.empty() ? place : step.name;
    const bool acts = !step.call.contains("action") || step.call.at("action") != "observe";
    const bool must_hit = acts && !step.may_fail && !json_access::flag_at(step.call, "may_stay_unused");
    rules_.push_back({name, rule.to_number<std::uint64_t>(), must_hit, step.may_disrupt});
    has_disrupting_rule_ = has_disrupting_rule_ || step.may_disrupt;
    if (timeline_) timeline_->name_rule(rule.to_number<RuleId>(), name);
  }

  // Takes the answer when it is there by now.
  void look_for_answer(Background& work) {
    if (work.answer || !stage_.answered(work.operation)) return;
    work.answer = cluster::parse_answer(stage_.query(object{{"get", "operation"}, {"id", work.operation}}));
  }
  // Waits for the answer, as long as `step` says.
  void hear(const Step& step, Background& work) {
    if (!work.answer) stage_.wait([&] { return stage_.answered(work.operation); }, limit_of(step));
    if (cluster_.kernel().finding()) return;
    look_for_answer(work);
    if (!work.answer && !excuse(step))
      end(Played::End::stuck, "liveness.step", "There is no response: " + waiting_report(cluster_));
  }
  TimeNs limit_of(const Step& step) {
    return saturating_add(cluster_.kernel().now(), step.within_ms ? from_ms(*step.within_ms) : kPatience_ns);
  }

  // Takes what was answered in the background meanwhile. What the step itself expects must hold.
  void listen() {
    std::set<std::size_t> heard;
    for (auto& [source, queue] : unheard_) {
      for (; !queue.empty(); queue.pop_front()) {
        look_for_answer(background_[queue.front()]);
        if (!background_[queue.front()].answer) break;
        heard.insert(queue.front());
      }
    }
    std::erase_if(unheard_, [](const auto& one) { return one.second.empty(); });
    for (const std::size_t index : heard) {
      Background& work = background_[index];
      if ((work.step->expect || !work.step->save.empty()) && !std::exchange(work.judged, true))
        expect(*work.step, work.line, *work.answer);
    }
  }
  // An answer that no step has looked at must be as if it had been waited for.
  void check_background() {
    for (Background& work : background_) {
      if (std::exchange(work.judged, true)) continue;
      if (work.answer) expect(*work.step, work.line, *work.answer);
      if (!work.answer && work.step->expect && !excuse(*work.step))
        miss(*work.step, "There is no response at the end of the scenario.");
    }
  }
  // `operation { id: "…" }`
  void look_at_background(const Step& step) {
    const std::string name = text_at(step.call, "id");
    if (!background_places_.contains(name)) return miss(step, no_step(name));
    Background* const work = &background_[background_places_.at(name)];
    hear(step, *work);
    if (!work->answer) return;
    if (!work->step->expect) work->judged = true;  // this step says what it expects
    expect(step, line_, *work->answer);
  }

  void look(const Step& step) {
    object call = step.call;
    if (!resolve(step, call)) return;
    object expected = step.expect.value_or(object());
    saved_.fill(expected);
    object answer;
    const auto fits = [&] {
      answer = cluster::parse_answer(stage_.query(call));
      return difference(answer, expected).empty();
    };
    if (!fits() && step.within_ms) stage_.wait(fits, limit_of(step));
    expect(step, line_, answer);
  }

  // A coordinator that has forgotten an epoch gets its markers fenced, and as in Kafka never completes them.
  bool is_reset_of_lost_transaction(const Step& step, const object& answer) const {
    const controller::ImagePtr image = cluster_.image();
    if (!step.has(Trait::resets) || step.expect || cluster_.replication() == nullptr || !image) return false;
    const controller::TopicState* const log = image->topic(kafka::kTransactionsTopic);
    if (log == nullptr || error_code_of(answer) != "timed_out" || !cluster::has_recovered(cluster_))
      return false;
    return std::ranges::any_of(cluster::transactional_ids(cluster_), [&](const std::string& id) {
      const auto view = cluster::find_transaction(cluster_, id);
      if (!view || (view->state != "PrepareAbort" && view->state != "PrepareCommit")) return false;
      const std::int32_t partition = kafka::group_partition(id, log->partition_count());
      return std::ranges::any_of(cluster_.replication()->oracle().losses(), [partition](const auto& loss) {
        return loss.topic == kafka::kTransactionsTopic && loss.partition == partition &&
               loss.acknowledged > 0;
      });
    });
  }

  void check_http_status(const Step& step, const object& answer) {
    if (!step.has(Trait::sends_http) || step.expect || step.may_fail) return;
    const std::int64_t status = json_access::number_at(answer, "status");
    if (status < 400) return;
    const std::string problem = "The request for " + text_at(step.call, "path") +
                                " has failed. If it should, add expect { status: " + std::to_string(status) +
                                " }.";
    if (!excuse(step)) miss(step, problem);
  }

  void expect(const Step& step, std::uint64_t line, const object& answer) {
    if (cluster_.kernel().finding()) return;
    if (timeline_) timeline_->set_outcome(line, outcome_in_words(answer, step), answer.contains("error"));
    const std::string unsaved = saved_.take(step, answer);
    object expected = step.expect.value_or(object());
    saved_.fill(expected);
    std::string problem = difference(answer, expected);
    if (problem.empty()) problem = unsaved;
    if (problem.empty()) return check_http_status(step, answer);
    if (is_reset_of_lost_transaction(step, answer)) {
      played_.gaps.insert(Gap::failed_reset);
      played_.has_excused = true;
      return leave_out("reset could not abort a transaction, because its log has lost committed records.");
    }
    // A wrong result counts under any fault. A failure, or a wait in vain, may be the fault's own effect.
    const bool has_failed = answer.contains("error") || (step.looks() && step.within_ms) ||
                            (step.word() == "poll" && step.expect && is_short(answer, *step.expect));
    if (!has_failed || !excuse(step)) miss(step, problem, error_code_of(answer), answer);
  }

  // A fault that never happened proves nothing.
  void check_rule(const Armed* rule) {
    const auto state =
        rule == nullptr ? std::nullopt : cluster_.rules().state(static_cast<RuleId>(rule->number));
    if (!state) return;
    played_.hits[rule->name] = state->hits;
    played_.passes[rule->name] = state->passes;
    // Another fault may have kept the steps from ever reaching the point of the rule.
    if (state->hits > 0 || !rule->must_hit || disrupted_end_ > 0) return;
    end(Played::End::missed, "rule",
        "The rule '" + printable(rule->name) + "' at " + state->rule.point + " was never hit; " +
            counted(static_cast<std::int64_t>(state->passes), "occurrence") + " matched its filters.");
  }
  void check_rules() {
    for (const Armed& rule : rules_) check_rule(&rule);
  }

  const Scenario& scenario_;
  Stage& stage_;
  cluster::Cluster& cluster_;
  clients::History& history_;
  Skip skip_;
  std::optional<check::Witness> witness_;  // Only a scenario with a judge has these two.
  std::optional<DamageWatch> damage_;
  DurationNs advanced_in_failover_ns_ = 0;
  DurationNs longest_delay_ns_ = 0;  // of all rules so far
  std::unique_ptr<Timeline> timeline_;
  // The diagnosis needs the events of groups and transactions, which `timeline_` leaves out.
  std::unique_ptr<diagnosis::Diagnosis> troubles_;
  std::uint64_t line_ = 0;            // the event of the step under way
  std::ptrdiff_t position_ = 0;       // of the step under way
  std::ptrdiff_t disrupted_end_ = 0;  // The steps before this position may fail.
  bool is_derailed_ = false;          // One of them has.
  Played played_;
  SavedValues saved_{scenario_.steps};
  std::vector<Armed> rules_;
  std::set<std::string> refused_rules_;  // by the names of their steps
  std::vector<RuleId> holding_rules_;    // They hold an operation in one partition.
  std::vector<Background> background_;
  std::map<std::string, std::size_t> background_places_;  // The latest one of each name.
  // These places in `background_` have no response yet. Those of one queue get theirs in order.
  std::map<std::pair<std::string, std::ptrdiff_t>, std::deque<std::size_t>> unheard_;
  bool has_disrupting_rule_ = false;
};

}  // namespace

cluster::ClusterOptions simulated_options(const Scenario& scenario) {
  cluster::ClusterOptions options = secrets::with_stand_ins(scenario.options);
  for (const Step& step : scenario.steps) {
    options.pulsar = options.pulsar || (step.has(Trait::needs_pulsar) && !options.replicated) ||
                     step.call.contains("pulsar_producer") || step.call.contains("pulsar_consumer") ||
                     step.call.contains("pulsar_connection");
    // A scenario that does not use the schema registry runs without one, and so keeps its trace hash.
    options.registry = options.registry || step.has(Trait::needs_registry) ||
                       text_at(step.call, "path").starts_with("/kafka") || has_rule_for_registry(step) ||
                       text_at(step.call, "from") == "registry" || text_at(step.call, "to") == "registry";
  }
  return options;
}

Played play(const Scenario& scenario, Story story) {
  clients::History history;
  SimulatedStage stage(simulated_options(scenario), history);
  return play(scenario, stage, history, story);
}

StatusOr<Played> play_recorded(const Scenario& scenario, const std::string& path) {
  for (const Step& step : scenario.steps) {
    if (cluster::parse_object(cluster::json::serialize(step.call)).ok()) continue;
    return make_status(StatusCode::kInvalidArgument,
                       "cannot record the step in line " + std::to_string(step.line) +
                           ": a recording holds calls of at most 1 MiB in UTF-8");
  }
  StatusOr<std::unique_ptr<FileSink>> sink = FileSink::create(path);
  if (!sink.ok()) return sink.status();
  Recorder recorder(std::move(*sink), {});
  clients::History history;
  SimulatedStage stage(simulated_options(scenario), history, &recorder);
  Played played = Player(scenario, stage, history, skip_on(stage, &recorder)).run(Story::written);
  recorder.finish();
  if (!recorder.intact()) return recorder.status();
  return played;
}

Played play(const Scenario& scenario, Stage& stage, clients::History& history, Story story) {
  return Player(scenario, stage, history, [&stage](DurationNs by_ns) { stage.jump(by_ns); }).run(story);
}

Played play(const Scenario& scenario, SimulatedStage& stage, clients::History& history, Story story) {
  return Player(scenario, stage, history, skip_on(stage, nullptr)).run(story);
}

}  // namespace wt::harness::scenario
