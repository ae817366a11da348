#include "harness/replay/fuzzer/reductions.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/replay/fuzzer/campaign.h"
#include "sim/kernel/random.h"

namespace wt::harness::fuzzer {

using cluster::json::array;
using cluster::json::object;
using cluster::json::value;
using scenario::Scenario;
using scenario::Step;

namespace {

constexpr std::size_t kMostPaired = 16;        // steps, of which any two are changed together
constexpr std::size_t kMostUnrolled = 12;      // operations of a program that become steps
constexpr std::size_t kMostCandidates = 500;   // each is a copy of the story
constexpr std::size_t kShakes = 20;            // of each smaller story
constexpr std::int64_t kLongWait_ms = 20'000;  // brokers lose their sessions, cleaners come

// Between the steps of an append, an acknowledgement or a transaction, and the word of a story that leads
// there.
struct Crossing {
  const char* word;
  const char* point;
  const char* action;
};
constexpr Crossing kCrossings[] = {
    {"kafka_producer", "kafka.produce.appended", "crash"},
    {"pulsar_producer", "pulsar.publish.appended", "crash"},
    {"acknowledge", "pulsar.ack.written", "crash"},
    {"send", "append.head.before", "move_leader"},
    {"send", "append.head.committed", "crash"},
    {"send", "metadata.cas", "lose_answer"},
    {"transactional_id", "txn.marker.received", "crash"},
    {"transactional_id", "txn.marker.appended", "crash"},
    {"transactional_id", "txn.completing", "crash"},
    {"transactional_id", "txn.appended", "crash"},
    {"transactional_id", "txn.verified", "hold"},
    {"group:", "group.records.prepared", "move_leader"},
    {"group:", "group.records.appended", "crash"},
};

// Where something lies in a value: names of fields, and numbers of items as text.
using Path = std::vector<std::string>;

// Everything that could be left out of `from`, what holds others first.
void list_parts(const value& from, const Path& above, std::vector<Path>& out) {
  const auto add = [&](std::string name, const value& inside) {
    Path path = above;
    path.push_back(std::move(name));
    out.push_back(path);
    list_parts(inside, path, out);
  };
  if (from.is_object()) {
    for (const auto& field : from.get_object()) {
      const std::string name(field.key().data(), field.key().size());
      if (name != "do" && name != "get") add(name, field.value());
    }
  } else if (from.is_array()) {
    for (std::size_t i = from.get_array().size(); i > 0; --i)
      add(std::to_string(i - 1), from.get_array()[i - 1]);
  }
}

// False when it is not there any more.
bool leave_out(value& from, const Path& path, std::size_t depth = 0) {
  const bool last = depth + 1 == path.size();
  if (from.is_object()) {
    object& fields = from.get_object();
    if (last) return fields.erase(path[depth]) > 0;
    value* const inside = fields.if_contains(path[depth]);
    return inside != nullptr && leave_out(*inside, path, depth + 1);
  }
  if (!from.is_array()) return false;
  array& items = from.get_array();
  const std::size_t index = std::stoul(path[depth]);
  if (index >= items.size()) return false;
  if (!last) return leave_out(items[index], path, depth + 1);
  items.erase(items.begin() + static_cast<std::ptrdiff_t>(index));
  return true;
}

std::vector<Step>::iterator step_at(Scenario& story, std::size_t index) {
  return story.steps.begin() + static_cast<std::ptrdiff_t>(index);
}

// Of steps with this word, the last one first: what comes later needs what was before.
std::vector<std::size_t> places_of(const Scenario& story, std::string_view word = "") {
  std::vector<std::size_t> out;
  for (std::size_t i = story.steps.size(); i > 0 && out.size() < kMostCandidates; --i) {
    if (word.empty() || story.steps[i - 1].word() == word) out.push_back(i - 1);
  }
  return out;
}

// Those of steps and of their programs.
std::vector<object*> calls_of(Scenario& story) {
  std::vector<object*> out;
  for (Step& step : story.steps) {
    out.push_back(&step.call);
    if (value* const operations = step.call.if_contains("operations")) {
      for (value& operation : operations->as_array()) out.push_back(&operation.as_object());
    }
  }
  return out;
}

Scenario without_orphans(Scenario story) {
  std::set<std::string> clients = {""};
  for (const Step& step : story.steps) {
    if (step.word() == "add_client") clients.insert(text_at(step.call, "name"));
  }
  std::erase_if(story.steps,
                [&clients](const Step& step) { return clients.count(text_at(step.call, "client")) == 0; });
  return story;
}

Scenario without(Scenario story, std::size_t first, std::size_t count = 1) {
  story.steps.erase(step_at(story, first), step_at(story, first + count));
  return without_orphans(std::move(story));
}

Scenario without_all(Scenario story, std::string_view word) {
  std::erase_if(story.steps, [word](const Step& step) { return step.word() == word; });
  return story;
}

// As it is, with other options; nothing when they make no cluster.
void add_with(Candidates& out, const Scenario& story, const object& cluster) {
  const auto options = scenario::options_of(cluster);
  if (!options.ok()) return;
  out.emplace_back(story).cluster = cluster;
  out.back().options = *options;
}

void set_passes(object& rule, const char* how, std::int64_t number) {
  for (const char* const field : {"nth", "every", "times", "once", "skip"}) rule.erase(field);
  rule[how] = number;
}

// Other passes, other dice, another order; the last step stays the last.
void shake(Scenario& story, RandomStream& random) {
  story.cluster["seed"] = random.between(1, 99);
  if (random.below(2) == 0) story.cluster["brokers"] = random.between(1, 2);  // less depends on who leads
  if (random.below(3) == 0) story.cluster["real_delays"] = !story.cluster.contains("real_delays");
  for (const std::size_t i : places_of(story, "add_rule")) {
    object& rule = story.steps[i].call;
    const std::int64_t passes = random.between(1, std::max<std::int64_t>(number_at(rule, "nth", 1), 4));
    if (random.below(4) != 0) set_passes(rule, random.below(3) == 0 ? "times" : "nth", passes);
    story.steps[i].may_fail = true;
  }
  const std::size_t some = random.below(story.steps.size() - 2);
  if (story.steps[some].word() != "add_client" && random.below(2) == 0)
    std::swap(story.steps[some], story.steps[some + 1]);
  Step& step = story.steps[random.below(story.steps.size())];
  if (step.call.contains("client") && !step.looks()) {
    step.background = !step.background;
    if (step.name.empty()) step.name = step.word();
  }
}

// Returns how many of the first steps succeed in any cluster. A second Pulsar client may meet the first.
std::size_t set_up_of(const Scenario& story) {
  const auto is_set_up = [](const Step& step) {
    const bool is_pulsar = step.call.contains("pulsar_producer") || step.call.contains("pulsar_consumer");
    return step.word() == "create_topic" || step.word() == "set_configs" ||
           (step.word() == "add_client" && !is_pulsar);
  };
  return static_cast<std::size_t>(std::ranges::find_if_not(story.steps, is_set_up) - story.steps.begin());
}

}  // namespace

std::map<std::string, std::int64_t> places_used(Scenario story) {
  std::map<std::string, std::int64_t> out;
  for (const object* const call : calls_of(story)) {
    std::int64_t& partitions = out[text_at(*call, "topic")];
    partitions = std::max(partitions, number_at(*call, "partition", 0) + 1);
  }
  out.erase("");
  return out;
}

Scenario calm(Scenario story) {
  const std::set<std::string_view> ordinary = {"create_topic",
                                               "set_configs",
                                               "compact_topic",
                                               "write_records",
                                               "read_records",
                                               "add_client",
                                               "send",
                                               "poll",
                                               "seek",
                                               "commit",
                                               "acknowledge",
                                               "negative_acknowledge",
                                               "leave",
                                               "run_program",
                                               "advance",
                                               "judge",
                                               "send_offset",
                                               "transform",
                                               "pulsar_command",
                                               "registry_request",
                                               "begin_transaction",
                                               "commit_transaction"};
  std::erase_if(story.steps,
                [&ordinary](const Step& step) { return !step.looks() && ordinary.count(step.word()) == 0; });
  for (Step& step : story.steps) step.call.erase("keep_down");
  return story;
}

// --- fewer steps ---

Candidates without_clients(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story, "add_client")) out.push_back(without(story, i));
  return out;
}

Candidates without_stretches(const Scenario& story) {
  Candidates out;
  for (std::size_t size = story.steps.size() / 2; size > 4 && out.size() < kMostCandidates; size /= 2) {
    // The last step is mostly the one that fails.
    for (std::size_t end = story.steps.size() - 1; end >= size; end -= size)
      out.push_back(without(story, end - size, size));
  }
  return out;
}

Candidates without_steps(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story)) out.push_back(without(story, i));
  return out;
}

Candidates without_pairs(const Scenario& story) {
  Candidates out;
  for (std::size_t gap = 1; story.steps.size() <= kMostPaired && gap < story.steps.size(); ++gap) {
    for (std::size_t later = gap; later < story.steps.size(); ++later) {
      Scenario less = story;
      less.steps.erase(step_at(less, later));
      out.push_back(without(std::move(less), later - gap));
    }
  }
  return out;
}

Candidates with_shorter_programs(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story, "run_program")) {
    const object& program = story.steps[i].call;
    const std::int64_t rounds = number_at(program, "rounds", 1);
    for (const std::int64_t fewer : {std::int64_t{1}, rounds / 2, rounds - 1}) {
      if (fewer > 0 && fewer < rounds) out.emplace_back(story).steps[i].call["rounds"] = fewer;
    }
    const std::size_t count = program.contains("operations") ? program.at("operations").as_array().size() : 0;
    for (std::size_t gone = 0; count > 1 && gone < count; ++gone) {
      // Without its frame a transaction is tried for ever.
      if (text_at(program.at("operations").at(gone).as_object(), "do") == "begin_transaction") continue;
      leave_out(out.emplace_back(story).steps[i].call["operations"], {std::to_string(gone)});
    }
  }
  return out;
}

Candidates unrolled(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story, "run_program")) {
    const Step& program = story.steps[i];
    if (!program.call.contains("operations") || !program.call.contains("client") ||
        size_of(program) > kMostUnrolled)
      continue;
    std::vector<Step> single;
    const array& operations = program.call.at("operations").as_array();
    for (std::size_t done = 0; done < size_of(program); ++done) {
      Step& step = single.emplace_back(program);
      if (step.background) step.name += " " + std::to_string(single.size());
      step.may_fail = true;  // the program did anew what failed
      step.call = operations[done % operations.size()].as_object();
      step.call["client"] = program.call.at("client");
    }
    Scenario& changed = out.emplace_back(story);
    changed.steps.insert(changed.steps.erase(step_at(changed, i)), single.begin(), single.end());
  }
  return out;
}

Candidates with_joined_waits(const Scenario& story) {
  Candidates out;
  const std::vector<std::size_t> waits = places_of(story, "advance");
  for (std::size_t i = 1; i < waits.size(); ++i) {
    Scenario joined = story;
    object& earlier = joined.steps[waits[i]].call;
    const std::int64_t both_ms =
        saturating_add(number_at(earlier, "ms", 0), number_at(story.steps[waits[i - 1]].call, "ms", 0));
    earlier["ms"] = both_ms;
    out.push_back(without(std::move(joined), waits[i - 1]));
  }
  return out;
}

// --- the same failure in another way ---

Candidates with_plain_judge(const Scenario& story) {
  if (story.steps.empty() || !story.steps.back().call.contains("keep_down")) return {};
  const value& down = story.steps.back().call.at("keep_down");
  Scenario plain = story;
  plain.steps.back().call.erase("keep_down");
  Candidates out(1, plain);
  const auto add = [&plain](object call) {
    Step& step = *plain.steps.emplace(plain.steps.end() - 1);
    step.call = std::move(call);
    step.may_fail = step.word() != "advance";
  };
  add({{"do", "remove_rules"}});
  add({{"do", "heal"}});
  for (const std::string kind : {"broker", "controller", "bookie"}) {
    const bool pauses = json_access::flag_at(down, "silent") && kind != "bookie";
    for (const value& id : json_access::items(json_access::member(down, kind)))
      add({{"do", (pauses ? "pause_" : "crash_") + kind}, {kind, id}});
  }
  add({{"do", "advance"}, {"ms", kLongWait_ms}});
  out.push_back(plain);
  add({{"do", "add_client"}, {"name", "canary"}, {"kafka_producer", object()}});
  for (const auto& [topic, partitions] : places_used(story)) {
    for (std::int64_t partition = 0; partition < partitions; ++partition)
      add({{"do", "send"},
           {"client", "canary"},
           {"topic", topic},
           {"partition", partition},
           {"key", "canary"},
           {"value", array(1, "canary-%")}});
  }
  out.push_back(std::move(plain));
  return out;
}

Candidates in_one_place(const Scenario& story) {
  Candidates out;
  for (const auto& [topic, partitions] : places_used(story)) {
    for (object* const call : calls_of(out.emplace_back(story))) {
      if (call->contains("topic")) (*call)["topic"] = topic;
      call->erase("partition");
      call->erase("partitions");
    }
  }
  for (const std::size_t i : places_of(story, "create_topic")) {
    object cluster = story.cluster;
    cluster["default_partitions"] = number_at(story.steps[i].call, "partitions", 1);
    add_with(out, without(story, i), cluster);
  }
  return out;
}

Candidates with_merged_clients(const Scenario& story) {
  Candidates out;
  if (story.steps.size() > 2 * kMostPaired) return out;
  for (const std::size_t later : places_of(story, "add_client")) {
    for (const std::size_t earlier : places_of(story, "add_client")) {
      if (earlier >= later) continue;
      Scenario merged = story;
      // A producer may be a consumer as well.
      for (const auto& field : story.steps[later].call)
        merged.steps[earlier].call.emplace(field.key(), field.value());
      for (Step& step : merged.steps) {
        if (text_at(step.call, "client") == text_at(story.steps[later].call, "name"))
          step.call["client"] = text_at(story.steps[earlier].call, "name");
      }
      out.push_back(without(std::move(merged), later));
    }
  }
  return out;
}

Candidates without_transactions(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story, "add_client")) {
    const value* const producer = story.steps[i].call.if_contains("kafka_producer");
    if (producer == nullptr || !producer->as_object().contains("transactional_id")) continue;
    Scenario& plain = out.emplace_back(story);
    plain.steps[i].call["kafka_producer"].as_object().erase("transactional_id");
    std::erase_if(plain.steps, [name = text_at(story.steps[i].call, "name")](const Step& step) {
      return text_at(step.call, "client") == name && step.has(cluster::commands::Trait::steps_transaction);
    });
  }
  return out;
}

Candidates with_one_wait(const Scenario& story) {
  if (!places_of(story, "advance").empty() || story.steps.size() > kMostPaired) return {};
  Candidates out = without_steps(story);
  std::erase_if(out, [](const Scenario& less) { return less.steps.empty(); });
  for (Scenario& less : out)
    less.steps.emplace(less.steps.end() - 1)->call = {{"do", "advance"}, {"ms", kLongWait_ms}};
  return out;
}

Candidates shaken_without_steps(const Scenario& story) {
  Candidates out;
  if (story.steps.size() > kMostPaired) return out;
  Candidates smaller = with_shorter_programs(story);
  for (const Reduction reduction : {without_steps, without_transactions}) {
    for (Scenario& less : reduction(story)) smaller.push_back(std::move(less));
  }
  std::erase_if(smaller, [](const Scenario& less) { return less.steps.size() < 3; });
  RandomStream random(hash_text(scenario::to_text(story)));
  for (std::size_t i = 0; i < kShakes * smaller.size(); ++i) {
    Scenario less = smaller[i % smaller.size()];
    shake(less, random);
    add_with(out, less, less.cluster);
  }
  return out;
}

Candidates with_plainer_rules(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story, "add_rule")) {
    const object& rule = story.steps[i].call;
    const std::int64_t nth = number_at(rule, "nth", 8);
    for (std::int64_t earlier = 1; earlier < std::min<std::int64_t>(nth, 8); ++earlier)
      set_passes(out.emplace_back(story).steps[i].call, "nth", earlier);
    if (text_at(rule, "action") != "delay") continue;
    // Held to the end, nothing depends on how long it takes.
    object& held = out.emplace_back(story).steps[i].call;
    held["action"] = "hold";
    held.erase("delay_ms");
  }
  return out;
}

Candidates one_after_the_other(const Scenario& story) {
  Candidates out(1, without_all(story, "advance"));
  for (Step& step : out.back().steps) step.background = false;
  for (const std::size_t i : places_of(story)) {
    if (story.steps[i].background) out.emplace_back(story).steps[i].background = false;
  }
  return out;
}

Candidates with_later_steps(const Scenario& story) {
  Candidates out;
  for (std::size_t from = 0; story.steps.size() <= kMostPaired && from < story.steps.size(); ++from) {
    for (std::size_t to = from + 1; story.steps[from].background && to + 1 < story.steps.size(); ++to) {
      Scenario& moved = out.emplace_back(story);
      moved.steps[from].background = false;
      std::rotate(step_at(moved, from), step_at(moved, from + 1), step_at(moved, to + 1));
    }
  }
  return out;
}

Candidates with_one_rule(const Scenario& story) {
  Candidates out;
  Scenario plain = without_all(calm(story), "advance");
  if (plain.steps.size() + 1 >= story.steps.size()) return out;
  for (Step& step : plain.steps) step.background = false;
  const std::string text = scenario::to_text(plain);
  for (const std::uint64_t nth : {1U, 2U, 3U}) {
    for (const Crossing& crossing : kCrossings) {
      if (text.find(crossing.word) == std::string::npos) continue;
      out.push_back(with_fault(plain, faults::rule_fault(crossing.point, crossing.action).at(nth)).scenario);
      for (const std::size_t i : places_of(out.back(), "add_rule")) out.back().steps[i].may_fail = true;
    }
  }
  return out;
}

// --- plainer steps ---

Candidates without_fields(const Scenario& story) {
  const std::set<std::string_view> needed = {"client", "name", "point",      "action",
                                             "broker", "ms",   "operations", "subscription"};
  Candidates out;
  for (const std::size_t i : places_of(story)) {
    if (out.size() >= kMostCandidates) break;
    std::vector<Path> parts;
    list_parts(story.steps[i].call, {}, parts);
    for (const Path& part : parts) {
      value call = story.steps[i].call;
      if (needed.count(part.back()) == 0 && leave_out(call, part))
        out.emplace_back(story).steps[i].call = call.get_object();
    }
  }
  return out;
}

// Any later step may succeed, and any rule may be hit, only because of the bug.
Candidates without_leniency(const Scenario& story) {
  Candidates out;
  for (std::size_t i = 0; i < set_up_of(story); ++i) {
    if (story.steps[i].may_fail) out.emplace_back(story).steps[i].may_fail = false;
  }
  return out;
}

Candidates with_leniency(const Scenario& story) {
  Candidates out(1, story);
  for (std::size_t i = set_up_of(story); i < story.steps.size(); ++i) {
    Step& step = out.back().steps[i];
    if (!step.expect && step.word() != "advance" && step.word() != "judge") step.may_fail = true;
  }
  return out;
}

Candidates without_options(const Scenario& story) {
  Candidates out;
  std::vector<Path> parts;
  list_parts(story.cluster, {}, parts);
  for (const Path& part : parts) {
    value cluster = story.cluster;
    if (leave_out(cluster, part)) add_with(out, story, cluster.get_object());
  }
  return out;
}

Candidates with_smaller_numbers(const Scenario& story) {
  Candidates out;
  for (const std::size_t i : places_of(story, "advance")) {
    const std::int64_t ms = number_at(story.steps[i].call, "ms", 0);
    if (ms > 1) out.emplace_back(story).steps[i].call["ms"] = ms / 2;
  }
  return out;
}

}  // namespace wt::harness::fuzzer
