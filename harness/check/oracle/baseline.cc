#include "harness/check/oracle/baseline.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>

#include "harness/check/oracle/account.h"
#include "harness/check/oracle/anomalies.h"
#include "harness/check/oracle/habits.h"
#include "harness/check/oracle/inputs.h"
#include "harness/check/oracle/proposals.h"
#include "harness/check/oracle/standing_harm.h"
#include "harness/check/oracle/topic_names.h"
#include "harness/core/text/text.h"

namespace wt::harness::oracle {
namespace {

// Returns the processes of the service's or the test's clients that read or write the topic.
std::set<int> users_of(const Baseline& baseline, const std::string& topic, bool service, bool writes) {
  std::set<int> users;
  for (const Activity& one : baseline.roles.activities) {
    if (one.topic == topic && one.service == service && one.writes == writes) users.insert(one.pid);
  }
  return users;
}

void learn_inputs(Baseline& baseline) {
  const BaselineWrites& measured = *baseline.writes;
  std::vector<std::map<std::string, InputProgress>> runs;
  runs.reserve(measured.runs.size());
  for (const Writes& run : measured.runs) runs.push_back(read_inputs(*run.history, baseline.roles));
  std::set<std::string> committing_groups;
  for (const auto& [topic, input] : runs.front()) {
    if (input.commits) committing_groups.insert(input.groups.begin(), input.groups.end());
  }
  for (const Activity& reader : baseline.roles.activities) {
    if (!reader.service || reader.writes) continue;
    Input& input = baseline.inputs[reader.topic];
    const std::set<std::string>& later_groups =
        runs[std::min<std::size_t>(1, measured.variants - 1)][reader.topic].groups;
    if (input.group.empty() && later_groups.contains(reader.group)) input.group = reader.group;
    input.is_drained = input.is_drained || committing_groups.contains(reader.group);
    input.is_read_in_group |=
        std::ranges::any_of(baseline.first().requests, [&reader](const ClientRequest& one) {
          return one.api == "OffsetFetch" && one.pid == reader.pid && one.group == reader.group &&
                 std::ranges::count(one.topics, reader.topic) > 0;
        });
  }
  for (auto& [topic, input] : baseline.inputs) {
    input.received = runs.front()[topic].received;
    input.is_committed = true;
    for (std::size_t i = 0; i < runs.size(); ++i) {
      const InputProgress& run = runs[i][topic];
      input.given = std::max(input.given, measured.runs[i].count_of_test(topic));
      input.is_drained = input.is_drained && (run.is_drained || measured.runs[i].of_service(topic).empty());
      if (i >= measured.variants) continue;
      input.received = std::min(input.received, run.received);
      input.left_open = std::max(input.left_open, run.open);
      input.is_committed = input.is_committed && run.commits;
    }
    input.is_internal = input.given == 0 && users_of(baseline, topic, false, true).empty();
    const std::set<int> writers = users_of(baseline, topic, true, true);
    input.is_retry_topic =
        input.is_drained && users_of(baseline, topic, false, false).empty() &&
        (writers.empty() ? input.is_internal : writers == users_of(baseline, topic, true, false));
    baseline.has_work = baseline.has_work || input.received > 0;
  }
}

void learn_outputs(Baseline& baseline) {
  std::set<std::string> topics;
  for (const Writes& run : baseline.writes->runs) {
    for (const auto& [topic, records] : run.by_service) {
      if (!baseline.has_unmatched_topic || baseline.fixed_topics.contains(topic) ||
          std::ranges::count(baseline.topic_patterns, topic) > 0)
        topics.insert(topic);
      baseline.has_work = true;
    }
  }
  for (const std::string& topic : topics) learn_output(topic, baseline);
  // A retry topic is the only evidence unless something else shows what became of its records.
  const bool shows_effects =
      baseline.check || std::ranges::any_of(baseline.outputs, [&baseline](const auto& one) {
        return one.second->has_counted_records() && !baseline.is_retry_topic(one.first);
      });
  for (auto& [topic, input] : baseline.inputs) {
    input.is_retry_topic = input.is_retry_topic && shows_effects;
    if (input.is_retry_topic && !topics.contains(topic))
      baseline.uncompared_lines.push_back(
          topic + ": it is empty without faults, and the service consumes it, as with a retry topic");
  }
}

void learn_check(Baseline& baseline) {
  const std::optional<CheckOutput>& usual = baseline.runs->variants.front().check;
  if (!usual) return;
  const std::vector<const Observation*> runs = baseline.runs->all();
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const CheckOutput output = runs[i]->check.value_or(*usual);
    const bool is_variant = i < baseline.runs->variants.size();
    if (is_variant && output.exit_code != 0)
      return baseline.doubts.push_back(
          {Doubt::Kind::check_fails, "",
           absl::StrCat("The check fails without faults, with exit code ", output.exit_code, "."),
           absl::StrSplit(output.text + output.errors, '\n', absl::SkipWhitespace())});
    if (check_symptom(*usual, output) == Symptom::none) continue;
    return baseline.doubts.push_back(
        {is_variant ? Doubt::Kind::check_varies : Doubt::Kind::check_unstable, "",
         is_variant ? "The output of the check differs between the runs without faults. It must print only "
                      "what is the "
                      "same in every run, and each run must start from the same state."
                    : "The output of the check depends on the order of partitions, the pace of the input or "
                      "the length "
                      "of the run, so it is not compared. It must print only what is the same in every run.",
         differing_lines(*usual, output)});
  }
  baseline.check = usual;
}

// The oracle judges the runs without faults too, and cannot use a topic in which they fail.
void judge_baseline_runs(Baseline& baseline) {
  for (const auto& [topic, lines] : baseline_differences(baseline)) {
    baseline.doubts.push_back({Doubt::Kind::unstable, topic,
                               "The runs without faults disagree about " + topic + ", so it is not compared.",
                               lines, propose_for_baseline(baseline, topic)});
  }
  for (const Doubt& doubt : baseline.doubts) {
    if (doubt.kind != Doubt::Kind::unstable) continue;
    baseline.outputs.erase(doubt.topic);
    baseline.uncompared.insert(doubt.topic);
    baseline.uncompared_lines.push_back(doubt.topic + ": the runs without faults disagree about it");
  }
}

bool is_blind(const ExpectedOutput& output) {
  const Masks& masks = output.masks();
  const std::vector<const Row*> rows = output.examples(false);
  const auto shows_value = [&masks](const Row* row) {
    return std::ranges::any_of(row->parts, [&masks](const Part& part) {
      const auto mask = masks.all().find(part.path);
      return is_below(part.path, "value") && (mask == masks.all().end() || !mask->second.pool.empty());
    });
  };
  return !rows.empty() && masks.promise().varies.empty() && masks.promise().ids.empty() &&
         std::ranges::none_of(rows, shows_value);
}

const char* words_for(const Mask& mask) {
  if (mask.kind == Mask::Kind::clock) return " is a time";
  if (mask.kind == Mask::Kind::free) return " is free";
  if (mask.kind == Mask::Kind::trace) return " is trace context";
  if (!mask.groups_of_form.empty()) return " is an id that records share";
  return mask.pool.empty() ? " is an id" : " is an id from a fixed set";
}

void describe_output(const std::string& topic, const ExpectedOutput& output, Baseline& baseline) {
  std::vector<std::string> masks;
  std::vector<std::string> by_chance;
  for (const auto& [path, mask] : output.masks().all()) {
    if (mask.is_promised) continue;
    masks.push_back(printable(path) + words_for(mask));
    if (mask.kind != Mask::Kind::clock && mask.kind != Mask::Kind::trace && mask.pool.empty())
      by_chance.push_back(printable(path));
  }
  if (!masks.empty()) baseline.mask_lines.push_back(topic + ": " + absl::StrJoin(masks, ", "));
  if (!by_chance.empty() && !baseline.writes->have_one_order)
    baseline.limits.push_back("The runs without faults had no fixed schedule, so the masks on " +
                              absl::StrJoin(by_chance, ", ") + " in " + topic +
                              " may hide data that depends on it.");
  if (const std::vector<const Row*> periodic = output.examples(true); !periodic.empty())
    baseline.uncompared_lines.push_back(topic + ": the number of records like " +
                                        quote(*periodic.front()->record) +
                                        ", which recur while the service is idle");
  if (is_blind(output))
    baseline.doubts.push_back(
        {Doubt::Kind::blind, topic,
         "Every part of the values in " + topic +
             " varies without faults, so a wrong value would pass. Give them a schema or a "
             "fixed part, or accept this with the promise 'varies'."});
}

// No write shows when a sink works, but one commit for everything, long after the last record, is late.
bool has_one_late_commit(const History& history) {
  std::map<std::pair<std::string, std::int32_t>, std::int64_t> offsets;
  return !history.commits.empty() && !history.deliveries.empty() &&
         std::ranges::all_of(history.commits, [&](const OffsetCommit& commit) {
           const RecordPosition& at = commit.at;
           return offsets.try_emplace({at.topic, at.partition}, at.offset).first->second == at.offset &&
                  history.requests[commit.request].time_ns > history.deliveries.back().time_ns + kSecond_ns;
         });
}

// Returns the service's writes, without those that it makes while idle, and its commits.
std::vector<const ClientRequest*> steps_of(const Baseline& baseline, const History& history) {
  Sides sides(baseline.roles, history);
  std::vector<const ClientRequest*> steps;
  for (const ClientRequest& request : history.requests) {
    if ((request.writes() || request.commits()) && !request.topics.empty() &&
        sides.is_service(request, request.topics.front()) &&
        !baseline.is_written_idly(request.topics.front()))
      steps.push_back(&request);
  }
  return steps;
}

bool commits_while_working(const Baseline& baseline) {
  const std::vector<const ClientRequest*> steps = steps_of(baseline, baseline.first());
  const auto last_write = std::find_if(steps.rbegin(), steps.rend(), std::mem_fn(&ClientRequest::writes));
  const bool is_sink = last_write == steps.rend();
  if (is_sink && has_one_late_commit(baseline.first())) return false;
  return std::any_of(steps.begin(), is_sink ? steps.end() : last_write.base(),
                     std::mem_fn(&ClientRequest::commits));
}

void learn_pace(const History& history, Baseline& baseline) {
  Sides sides(baseline.roles, history);
  std::set<TimeNs> deliveries;
  for (const Delivery& delivery : history.deliveries) {
    if (sides.is_service(history.requests[delivery.request], delivery.at.topic))
      deliveries.insert(delivery.time_ns);
  }
  std::optional<TimeNs> last_ns;
  for (const ClientRequest* step : steps_of(baseline, history)) {
    const auto later = deliveries.upper_bound(step->time_ns);
    if (later == deliveries.begin() || (!step->writes() && baseline.commits_late)) continue;
    if (!last_ns) baseline.reaction_ns = step->time_ns - *deliveries.begin();
    baseline.longest_step_ns =
        std::max(baseline.longest_step_ns, step->time_ns - std::max(*std::prev(later), last_ns.value_or(0)));
    last_ns = step->time_ns;
  }
}

void learn_limits(Baseline& baseline) {
  std::vector<std::string>& limits = baseline.limits;
  const bool is_unobserved = !baseline.compares_records() && !baseline.check && baseline.doubts.empty();
  if (is_unobserved && baseline.compares_nothing())
    baseline.doubts.push_back(
        {Doubt::Kind::nothing_compared, "",
         "The service writes no topic that can be compared, and there is no check, so nothing "
         "can notice a loss."});
  for (const std::string& process : baseline.roles.unkillable) {
    limits.push_back("Kills and pauses are left out for " +
                     (process.empty() ? "a simulated client" : process) +
                     ", because it also belongs to the test.");
  }
  if (baseline.check && baseline.check->text.empty())
    limits.emplace_back("The check prints nothing without faults.");
  for (const auto& [topic, input] : baseline.inputs) {
    if (input.is_read_in_group && !input.is_committed && input.received > 0)
      limits.push_back(
          "The service never commits " + topic +
          ", so each restart repeats or skips the whole topic, unless it keeps its own offsets.");
  }
  if (!baseline.roles.guess.empty())
    limits.push_back("The roles are a guess: " + baseline.roles.guess + ". See --spare and --target.");
  if (baseline.outputs.empty()) return;
  if (!baseline.has_order)
    limits.emplace_back(
        "The order of records is not compared, because a Shared subscription or a share group keeps none.");
  if (baseline.runs->variants.size() < 2)
    limits.emplace_back("One run without faults cannot show which parts of a record vary.");
  // Input has a pace, and with two partitions an order too.
  const std::size_t schedules =
      std::min<std::size_t>(2, order_of_input(baseline.first(), baseline.roles).size());
  if (baseline.runs->schedules.size() < schedules || !baseline.runs->idle)
    limits.emplace_back(
        "Not all of the runs without faults took place that change the order of partitions, the pace of the "
        "input and "
        "the length of the run, so a difference that only those cause may be reported.");
}

}  // namespace

std::vector<const Observation*> BaselineRuns::all() const {
  std::vector<const Observation*> runs;
  for (const auto* group : {&variants, &schedules}) {
    for (const Observation& run : *group) runs.push_back(&run);
  }
  if (idle) runs.push_back(&*idle);
  return runs;
}

bool Baseline::compares_records() const {
  return std::ranges::any_of(outputs, [](const auto& one) { return one.second->has_counted_records(); });
}

bool Baseline::is_written_idly(const std::string& topic) const {
  const auto output = outputs.find(topic);
  return output == outputs.end() ? uncompared.contains(topic) && !inputs.contains(topic)
                                 : !output->second->has_counted_records();
}

void learn_output(const std::string& topic, Baseline& baseline) {
  Promise promise = baseline.promises.about(topic);
  baseline.outputs.erase(topic);
  if (promise.ignore) baseline.uncompared.insert(topic);
  if (!baseline.uncompared.contains(topic))
    baseline.outputs[topic] =
        std::make_shared<ExpectedOutput>(std::move(promise), *baseline.writes, baseline.has_order);
}

Baseline measure(BaselineRuns runs, Promises promises, const RoleOverrides& overrides) {
  Baseline baseline;
  baseline.promises = std::move(promises);
  const auto measured = std::make_shared<BaselineRuns>(std::move(runs));
  baseline.runs = measured;
  learn_topic_names(baseline.first(),
                    measured->variants.at(std::min<std::size_t>(1, measured->variants.size() - 1)).history,
                    baseline);
  for (auto* group : {&measured->variants, &measured->schedules}) {
    for (Observation& run : *group) generalize_topics(baseline, run.history);
  }
  if (measured->idle) generalize_topics(baseline, measured->idle->history);
  baseline.roles = infer_roles(baseline.first(), overrides);
  std::vector<const History*> histories;
  for (const Observation* run : measured->all()) histories.push_back(&run->history);
  baseline.writes = std::make_shared<BaselineWrites>(histories, measured->variants.size(),
                                                     measured->idle.has_value(), baseline.roles);
  baseline.has_order =
      std::ranges::none_of(baseline.first().requests, [&baseline](const ClientRequest& request) {
        return request.unordered && baseline.roles.is_service(request);
      });
  learn_check(baseline);
  learn_inputs(baseline);
  learn_outputs(baseline);
  for (const std::string& topic : baseline.uncompared) {
    if (baseline.promises.about(topic).ignore)
      baseline.uncompared_lines.push_back(topic + ": a promise ignores it");
  }
  judge_baseline_runs(baseline);
  for (const auto& [topic, output] : baseline.outputs) describe_output(topic, *output, baseline);
  if (!baseline.writes->drawn.empty())
    baseline.mask_lines.push_back(
        std::get<0>(*baseline.writes->drawn.begin()) +
        ": the words that the test draws anew are compared by their place in its records");
  for (const Promise& promise : baseline.promises.all)
    baseline.promise_lines.push_back(printable(promise.text()));
  baseline.commits_late =
      std::ranges::any_of(baseline.inputs, [](const auto& one) { return one.second.is_read_in_group; }) &&
      !commits_while_working(baseline);
  for (auto run = measured->variants.rbegin(); run != measured->variants.rend(); ++run) {
    learn_pace(run->history, baseline);
    baseline.has_aborted_read |= find_aborted_read(run->history, baseline.roles, true).has_value();
    baseline.has_foreign_commit |= find_foreign_commit(run->history, baseline.roles).has_value();
  }
  baseline.warnings = find_warnings(baseline.first(), baseline.roles);
  learn_limits(baseline);
  add_standing_harm(baseline);
  return baseline;
}

StatusOr<std::vector<std::string>> unmatched_promises(const Baseline& baseline) {
  std::vector<std::string> warnings;
  for (const Promise& promise : baseline.promises.all) {
    bool has_topic = promise.topic == "*";
    bool has_output = false;
    std::set<std::string> paths;
    std::vector<std::string> parts = promise.ids;
    for (const auto* names : {&promise.varies, &promise.latest})
      parts.insert(parts.end(), names->begin(), names->end());
    Cuts cuts;
    for (const std::string& name : parts) add_cut_for(name, cuts);
    const auto covers = [&promise](const std::string& topic) { return promise.covers(topic); };
    has_topic |= std::ranges::any_of(baseline.fixed_topics, covers) ||
                 std::ranges::any_of(baseline.topic_patterns, covers);
    for (const auto& [topic, records] : baseline.writes->runs.front().by_service) {
      for (const WrittenRecord* record : covers(topic) ? records : Records()) {
        has_output = true;
        for (const Part& part : cut_parts(leaves_of(*record), cuts)) paths.insert(part.path);
      }
    }
    // A wrong value may be in a topic that is written only after a fault.
    if (!promise.option.empty() &&
        (promise.exactly_once ? !has_output
                              : !has_topic && promise.allow.front() != VerdictKind::wrong_value))
      return make_status(StatusCode::kNotFound, promise.option + ": '" + promise.topic + "' is " +
                                                    (promise.exactly_once ? "not" : "neither an input nor") +
                                                    " an output that can be judged.");
    if (!promise.items.empty()) parts.push_back(promise.items + "[]");
    std::string unmatched = has_topic ? "" : "no topic";
    for (const std::string& name : parts) {
      const auto is_named = [&name](const std::string& path) { return is_below(path, name); };
      if (has_topic && std::ranges::none_of(paths, is_named) && name != "key")
        unmatched = "no part " + printable(name);
    }
    if (has_topic && (promise.exactly_once || promise.clean_handover) && !has_output) unmatched = "no output";
    if (promise.exactly_once && baseline.promises.allows(VerdictKind::duplicate, promise.topic))
      return make_status(
          StatusCode::kInvalidArgument,
          printable(promise.text()) + " would not be checked, because duplicates are allowed there.");
    // Any other promise only excuses, so the search is stricter without it.
    if (!unmatched.empty() && (promise.exactly_once || promise.clean_handover) && !has_output)
      return make_status(StatusCode::kNotFound, printable(promise.text()) +
                                                    " would not be checked, because it matches " + unmatched +
                                                    " of the runs without faults.");
    if (!unmatched.empty() && promise.option.empty())
      warnings.push_back(
          printable(promise.text()) + " matches " + unmatched + " of the runs without faults." +
          (has_topic && !promise.latest.empty() ? " It still leaves out all but the last record of each key."
                                                : ""));
  }
  return warnings;
}

}  // namespace wt::harness::oracle
