// Writes the actions of a transcript as steps, and its final state as expectations.
#include <absl/strings/escaping.h>

#include <algorithm>

#include "harness/replay/convert/conversion.h"
#include "harness/replay/convert/names.h"
#include "harness/replay/convert/schema_fit.h"
#include "harness/replay/scenario/saved_values.h"
#include "harness/replay/scenario/schema.h"
#include "sim/cluster/json_bytes.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::convert {
namespace {

using scenario::Step;

constexpr std::int64_t kRebalance_ms = 120'000;  // It outlasts the session of a dead member.
constexpr std::int64_t kFinalState_ms = 10'000;

void put_bytes(json::object& to, const std::string& name, const std::optional<std::string>& bytes) {
  if (bytes) cluster::put_text_or_base64(to, name, cluster::BytesIn::record, *bytes);
}

void put_place(json::object& to, const Place& place) {
  to["topic"] = place.first;
  if (place.second != 0) to["partition"] = place.second;
}

// A send would replace a `%` in plain text with a number, and "${name}" in a key with a saved value.
void put_values(json::object& to, const Records& records, const std::optional<std::string>& key) {
  const auto is_plain = [](const Record& record) {
    return !record.value || (is_utf8(*record.value) && record.value->find('%') == std::string::npos);
  };
  const bool encodes = !is_utf8(key.value_or("")) || key.value_or("").find("${") != std::string::npos ||
                       !std::ranges::all_of(records, is_plain);
  const auto written = [encodes](const std::string& bytes) {
    return encodes ? absl::Base64Escape(bytes) : bytes;
  };
  to.erase("base64");
  if (encodes) to["base64"] = true;
  if (key) to["key"] = written(*key);
  json::array& values = to["value"].emplace_array();
  for (const Record& record : records) values.emplace_back(written(record.value.value_or("")));
}

void put_headers(json::object& to, const Record& record) {
  json::array& list = to["header_list"].emplace_array();
  for (const auto& [name, value] : record.headers)
    put_bytes(list.emplace_back(json::object{{"name", name}}).as_object(), "value", value);
}

json::object expected_values(const Records& records) {
  json::array list;
  for (const Record& record : records)
    put_bytes(list.emplace_back(json::object()).as_object(), "value", record.value);
  return {{"records", std::move(list)}};
}

void erase_default_counts(json::object& call) {
  for (const char* field : {"partitions", "replication_factor"}) {
    if (number_at(call, field) == -1) call.erase(field);
  }
}

// Commands are JSON, which has no other bytes. A broker in Java reads a name in the same way.
void make_utf8(json::object& fields, std::set<std::string>& notes) {
  std::string text = json::serialize(fields);
  if (is_utf8(text)) return;
  fields = cluster::parse_answer(as_utf8(std::move(text)));
  notes.insert("In names, U+FFFD stands for each byte that is not UTF-8.");
}

// Returns the consumers that read many partitions in a few sweeps, and commit nothing. A simulated client for
// each partition would ask for the metadata of all the others.
std::set<std::size_t> wide_readers(const std::list<Action>& actions) {
  constexpr std::size_t kLeastPartitions = 33;
  constexpr int kMostSweeps = 8;
  struct Reader {
    std::set<Place> places;
    int sweeps = 0;
    bool commits = false;
  };
  std::map<std::size_t, Reader> readers;
  std::set<Place> sweep;
  std::optional<std::size_t> sweeper;
  for (const Action& action : actions) {
    const auto previous =
        std::exchange(sweeper, action.kind == Action::Kind::poll ? action.client : std::nullopt);
    if (action.kind == Action::Kind::commit) readers[*action.client].commits = true;
    if (!sweeper) continue;
    Reader& reader = readers[*sweeper];
    reader.places.insert(action.place);
    if (previous == sweeper && sweep.insert(action.place).second) continue;
    sweep = {action.place};
    ++reader.sweeps;
  }
  std::set<std::size_t> wide;
  for (const auto& [client, reader] : readers) {
    if (!reader.commits && reader.places.size() >= kLeastPartitions && reader.sweeps <= kMostSweeps)
      wide.insert(client);
  }
  return wide;
}

class StepWriter {
 public:
  StepWriter(const Transcript& transcript, const std::set<Detail>& left_out, Timing timing)
      : transcript_(transcript), timing_(timing), out_{.notes = transcript.notes, .left_out = left_out} {
    out_.notes.insert(transcript.untranslated.begin(), transcript.untranslated.end());
    out_.scenario.cluster = transcript.cluster;
    for (const Action& action : transcript.actions) {
      if (action.kind == Action::Kind::poll || action.kind == Action::Kind::commit)
        places_[*action.client].insert(action.place);
      if (text_at(action.call, "do") == "add_client") names_.reserve(text_at(action.call, "name"));
      if (text_at(action.call, "do") == "pulsar_admin_request") are_producers_noticed_ = true;
      if (action.kind == Action::Kind::send && action.records.size() > 1) batched_.insert(action.place.first);
    }
    for (const Client& client : transcript.clients) {
      kinds_[client.name].insert(client.kind);
      if (client.options.contains("access_mode") || client.options.contains("schema"))
        are_producers_noticed_ = true;
      if (text_at(client.options, "type") == "Key_Shared")
        key_shared_.insert(text_at(client.options, "topic"));
    }
    std::map<std::size_t, bool> sends_later;
    for (auto at = transcript.actions.rbegin(); at != transcript.actions.rend(); ++at) {
      if (at->kind == Action::Kind::send_offset) {
        if (sends_later[*at->client]) leading_offsets_.insert(&*at);
      } else if (at->client) {
        sends_later[*at->client] = at->kind == Action::Kind::send;
      }
    }
    for (const Detail detail : left_out) {
      if (!transcript.details[detail].empty()) out_.notes.insert(transcript.details[detail]);
    }
  }

  Conversion write() {
    for (auto next = transcript_.actions.begin(); next != transcript_.actions.end();) {
      const Action& action = *next++;
      next_ = next == transcript_.actions.end() ? nullptr : &*next;
      if (action.unless && action.client) await_retry(action);
      if (!is_written(action)) continue;
      now_ns_ = action.begin_ns;
      const std::size_t before = steps().size();
      write(action);
      if (steps().size() == before) continue;
      const bool is_held = action.held_by && has(*action.held_by);
      if (is_held) run_in_background(steps().back());
      if (is_held && action.is_retried) await_hold(action, before);
      if (action.is_abandoned) abandon(action);
      written_ns_ = std::max(now_ns_, is_held ? 0 : action.end_ns);
    }
    now_ns_ = transcript_.end_ns;
    // The markers of the last transaction may still be on their way.
    if (transcript_.has_real_clients && transcript_.cluster.contains("real_delays") && written_ns_)
      now_ns_ = std::max(now_ns_, *written_ns_ + kSecond_ns);
    wait();
    if (timing_ == Timing::exact) {
      for (const Action& action : transcript_.last_disconnections) write(action);
    }
    expect_final_state();
    for (Step& step : steps()) {
      fit_to_schema(step.call, *scenario::message_type("Step"), out_.notes);
      make_utf8(step.call, out_.notes);
      if (step.expect) make_utf8(*step.expect, out_.notes);
    }
    scenario::escape_unsaved_names(steps());
    return std::move(out_);
  }

 private:
  struct Actor {
    std::string name;
    std::string transaction;  // The open one.
    std::map<Place, std::int64_t> positions;
    std::map<std::pair<std::string, Place>, std::int64_t> offsets;  // Those of the open transaction.
    bool is_paused = false;
    bool has_polled = false;  // Since its last commit.
  };
  // A Pulsar consumer that comes back takes the name of its former self.
  struct Former {
    std::string name;
    bool is_running = false;
  };
  using ActorId = std::pair<std::size_t, Place>;

  std::vector<Step>& steps() { return out_.scenario.steps; }
  bool has(Detail detail) const { return !out_.left_out.contains(detail); }
  bool is_written(const Action& action) const {
    return (!action.needs || has(*action.needs)) &&
           !(action.unless && (has(*action.unless) || has(kOriginalRules)));
  }
  const Client& client_of(const Action& action) const { return transcript_.clients[*action.client]; }
  bool is_assigned(const Action& action) const {
    const Client& client = client_of(action);
    return client.kind == "kafka_consumer" && !(client.options.contains("topics") && has(kMembership));
  }
  // A simulated consumer polls and commits all its partitions at once, so outside a group each has its own.
  ActorId id_of(const Action& action) const {
    return {*action.client,
            is_assigned(action) && !wide_readers_.contains(*action.client) ? action.place : Place()};
  }
  // One poll or commit stands for those that a consumer makes in several partitions at once. Returns them
  // with the last, and until then nothing.
  std::map<Place, const Action*> gather(const Action& action) {
    gathered_.emplace(action.place, &action);
    const bool goes_on =
        client_of(action).kind == "kafka_consumer" && next_ != nullptr && next_->kind == action.kind &&
        id_of(*next_) == id_of(action) && is_written(*next_) && !next_->unless &&
        next_->error == action.error && next_->held_by == action.held_by &&
        !gathered_.contains(next_->place) &&
        next_->begin_ns - action.begin_ns < (timing_ == Timing::exact ? kMillisecond_ns : kSecond_ns);
    return goes_on ? std::map<Place, const Action*>() : std::exchange(gathered_, {});
  }

  // Short pauses of real clients are noise, unless the cluster is busy with a command.
  void wait() {
    const DurationNs gap_ns = now_ns_ - written_ns_.value_or(now_ns_);
    written_ns_ = std::max(now_ns_, written_ns_.value_or(0));
    const bool is_exact =
        std::exchange(is_cluster_busy_, false) || !transcript_.has_real_clients || timing_ == Timing::exact;
    if (gap_ns >= (is_exact ? kMillisecond_ns : kSecond_ns))
      steps().emplace_back().call = {{"do", "advance"}, {"ms", to_ms(gap_ns)}};
  }
  Step& add(json::object call, const std::string& error = "") {
    wait();
    Step& step = steps().emplace_back();
    step.call = std::move(call);
    if (!error.empty()) step.expect = json::object{{"error", error}};
    return step;
  }
  Step& tell(const Actor& actor, const std::string& word, json::object call = {},
             const std::string& error = "") {
    call["do"] = word;
    call["client"] = actor.name;
    return add(std::move(call), error);
  }
  void run_in_background(Step& step) {
    step.name = "step " + std::to_string(steps().size());
    step.background = step.may_fail = true;
    step.expect.reset();
  }
  // What overtakes a request must wait until the rule holds that. Its steps begin at `first`.
  void await_hold(const Action& action, std::size_t first) {
    for (std::size_t i = first; i + 1 < steps().size(); ++i) {
      if (steps()[i].word() != "send") continue;
      run_in_background(steps()[i]);
      steps()[i].name = "step " + std::to_string(i + 1);
    }
    held_steps_[*action.client] = steps().back().name;
    const auto rule = unawaited_holds_.extract(*action.held_by);
    if (rule.empty()) return;
    Step& step = add({{"get", "rule"}, {"rule", rule.mapped()}});
    step.expect = json::object{{"holding", 1}};
    step.within_ms = kFinalState_ms;
  }
  // A simulated client would send again, so it goes as soon as the latest rule has struck.
  void abandon(const Action& send) {
    run_in_background(steps().back());
    const auto rule = std::ranges::find(steps().rbegin(), steps().rend(), "add_rule", &Step::word);
    if (rule == steps().rend()) return;
    const std::string name = rule->name = "fault " + std::to_string(*send.needs);
    Step& step = add({{"get", "rule"}, {"rule", name}});
    step.expect = json::object{{"hits", 1}};
    step.within_ms = kFinalState_ms;
    tell(actors_.extract(id_of(send)).mapped(), "remove_client");
  }
  void await_retry(const Action& retry) {
    const auto held = held_steps_.extract(*retry.client);
    if (held.empty()) return;
    now_ns_ = retry.begin_ns;
    add({{"get", "operation"}, {"id", held.mapped()}});
  }
  void relax(Step& step) {
    if (has(kResults)) return;
    step.expect.reset();
    step.may_fail = true;
  }

  std::string new_name(const Client& client) {
    if (client.kind == "pulsar_consumer" && departed_.contains(client.name)) {
      Former former = std::move(departed_.extract(departed_.lower_bound(client.name)).mapped());
      if (former.is_running) add({{"do", "remove_client"}, {"client", former.name}});
      return std::move(former.name);
    }
    std::string stem = name_stem(client.name);
    // One client id often stands for a producer and a consumer. A Pulsar consumer's name decides what it
    // gets.
    const std::string role = client.kind.substr(client.kind.rfind('_') + 1);
    if (stem.empty()) {
      stem = role;
    } else if (kinds_.at(client.name).size() > 1 && client.kind != "pulsar_consumer") {
      stem += "-" + role;
    }
    return names_.take(stem);
  }
  // Starts or resumes the client, and begins the transaction of the action.
  Actor& actor_for(const Action& action) {
    Actor& actor = actors_[id_of(action)];
    if (actor.name.empty()) {
      Client client = client_of(action);
      for (const char* option : {"topics", "protocol", "instance_id", "session_timeout_ms"}) {
        if (is_assigned(action)) client.options.erase(option);
      }
      if (client.kind == "pulsar_consumer" && action.error.empty() && transcript_.consumer_schemas &&
          !has(*transcript_.consumer_schemas))
        client.options.erase("schema");
      actor.name = new_name(client);
      add({{"do", "add_client"}, {"name", actor.name}, {client.kind, client.options}});
    }
    if (std::exchange(actor.is_paused, false)) tell(actor, "resume_client");
    if (!action.transaction.empty() && actor.transaction != action.transaction) {
      if (!actor.transaction.empty()) tell(actor, "abort_transaction").may_fail = true;
      tell(actor, "begin_transaction");
      actor.transaction = action.transaction;
    }
    return actor;
  }

  void write(const Action& action) {
    switch (action.kind) {
      case Action::Kind::command:
        return write_command(action);
      case Action::Kind::step:
        steps().emplace_back(*action.step).call = action.call;
        return;
      case Action::Kind::hit:
        if (!has(kOriginalRules)) rules_.insert(add(action.call).name);
        return;
      case Action::Kind::start:
        return write_start(action);
      case Action::Kind::heartbeat:
        return write_heartbeat(action);
      case Action::Kind::send:
        return write_sends(action);
      case Action::Kind::poll:
        return write_poll(action);
      case Action::Kind::commit:
        return write_commit(action);
      case Action::Kind::send_offset:
        return write_offset(action);
      case Action::Kind::acknowledge: {
        json::object call = action.call;
        put_values(call, action.records, std::nullopt);
        return relax(tell(actor_for(action), text_at(call, "do"), call, action.error));
      }
      case Action::Kind::end_transaction:
        return write_end_of_transaction(action);
      default:
        return write_departure(action);
    }
  }

  bool has_running_predecessor(const Action& action) const {
    const json::object& options = client_of(action).options;
    return options.contains("instance_id") && std::ranges::any_of(actors_, [&](const auto& one) {
             const json::object& other = transcript_.clients[one.first.first].options;
             return one.first.first != *action.client && !one.second.is_paused &&
                    text_at(other, "group") == text_at(options, "group") &&
                    text_at(other, "instance_id") == text_at(options, "instance_id");
           });
  }
  void write_start(const Action& action) {
    if (is_assigned(action)) return;
    // Simulated members join in the background, and of two with one instance id the later one wins.
    if (has_running_predecessor(action)) {
      Step& joined = add({{"get", "group"}, {"group", text_at(client_of(action).options, "group")}});
      joined.expect = json::object{{"state", "Stable"}};
      joined.within_ms = kRebalance_ms;
    }
    actor_for(action);
    if (!action.error.empty()) {
      steps().back().expect = json::object{{"error", action.error}};
      actors_.erase(id_of(action));
    }
  }
  // A simulated member learns from its next heartbeat that it is fenced, and fails the poll that waits.
  void write_heartbeat(const Action& action) {
    if (!is_assigned(action))
      tell(actor_for(action), "poll", {{"count", 1}, {"wait_ms", kFinalState_ms}}, action.error);
  }

  void write_command(const Action& action) {
    json::object call = action.call;
    const std::string word = text_at(call, "do");
    if (scenario::message_type("Step")->FindFieldByName(word) == nullptr) {
      out_.notes.insert("A scenario has no step " + word + ".");
      return;
    }
    if (action.client) call["client"] = actor_for(action).name;
    const std::string rule = "rule " + std::to_string(number_at(call, "rule"));
    if (word == "add_rule" && (has(kOriginalRules) || action.adds_hold)) rules_.insert(rule);
    if (action.adds_hold) unawaited_holds_[*action.needs] = rule;
    // Simulated clients have other names.
    if (action.adds_hold && transcript_.has_real_clients) call.erase("client_id");
    if (has_trait(word, Trait::names_rule) && !rules_.contains(rule)) return;
    if (word == "remove_rules" && std::exchange(rules_, {}).empty()) return;
    if (call.contains("rule")) call["rule"] = rule;
    if (word == "send" && json_access::flag_at(call, "base64") && !action.records.empty())
      put_values(call, action.records, action.records.front().key);
    erase_default_counts(call);
    Step& step = add(std::move(call), action.error);
    if (word == "add_rule") step.name = rule;
    if (word == "poll" && action.error.empty()) step.expect = expected_values(action.records);
    if (action.http_status != 0) step.expect = json::object{{"status", action.http_status}};
    if (has_trait(word, Trait::sends_http) && !step.expect) step.may_fail = true;
    if (step.call.contains("client") || word == "add_client" || step.expect) relax(step);
    is_cluster_busy_ =
        word != "create_topic" && word != "write_records" && !has_trait(word, Trait::sends_http);
    if (action.is_background) run_in_background(step);
  }

  // Key_Shared may route a batch by its first key, so the parts of a split one would reach other consumers.
  bool must_stay_whole(const Action& send) const {
    return send.stays_whole &&
           (has(*transcript_.whole_batches) ||
            (client_of(send).kind == "kafka_producer" && key_shared_.contains(send.place.first)));
  }
  void write_without_client(const Place& place, const Records& records) {
    json::array list;
    for (const Record& record : records) {
      json::object& fields = list.emplace_back(json::object{{"partition", place.second}}).as_object();
      put_bytes(fields, "key", record.key);
      put_bytes(fields, "value", record.value);
      put_headers(fields, record);
    }
    add({{"do", "write_records"}, {"topic", place.first}, {"records", std::move(list)}});
  }

  // The records of one step share their key and their headers.
  void write_sends(const Action& action) {
    if (must_stay_whole(action)) return write_without_client(action.place, action.records);
    for (auto first = action.records.begin(); first != action.records.end();) {
      if (!first->value) {
        out_.notes.insert("Tombstones are written by `write_records`, outside any transaction.");
        if (action.error.empty()) write_without_client(action.place, {*first});
        ++first;
        continue;
      }
      const auto end = std::find_if(first, action.records.end(), [&first](const Record& record) {
        return !record.value || record.key != first->key || record.headers != first->headers;
      });
      json::object call;
      put_headers(call, *first);
      put_place(call, action.place);
      put_values(call, Records(first, end), first->key);
      tell(actor_for(action), "send", std::move(call), action.error);
      if (!action.error.empty()) return;
      first = end;
    }
  }

  void seek(Actor& actor, const Place& place, std::int64_t offset) {
    const auto known = actor.positions.find(place);
    if (known != actor.positions.end() && known->second == offset && has(kResults)) return;
    json::object call{{"offset", offset}};
    put_place(call, place);
    tell(actor, "seek", std::move(call));
    actor.positions[place] = offset;
  }
  void write_poll(const Action& action) {
    const std::map<Place, const Action*> polls = gather(action);
    if (polls.empty()) return;
    Actor& actor = actor_for(action);
    json::object call;
    std::size_t count = 0;
    for (const auto& [place, poll] : polls) {
      count += poll->records.size();
      if (client_of(action).kind != "kafka_consumer") continue;
      // A member begins at its group's offset.
      if (is_assigned(action) || actor.positions.contains(place)) {
        seek(actor, place, poll->records.front().offset);
      } else if (deserted_groups_.erase(text_at(client_of(action).options, "group")) > 0) {
        call["wait_ms"] = kRebalance_ms;
      }
      actor.positions[place] = poll->records.back().offset + 1;
    }
    actor.has_polled = true;
    if (has(kResults)) call["count"] = count;
    Step& step = tell(actor, "poll", std::move(call));
    // No order holds between partitions.
    const bool is_ordered = (is_assigned(action) && !wide_readers_.contains(*action.client)) ||
                            places_[*action.client].size() == 1;
    step.expect = is_ordered ? expected_values(action.records) : json::object{{"count", count}};
    relax(step);
  }
  bool is_idle(const Action& action) const {
    const auto known = actors_.find(id_of(action));
    return known == actors_.end() || (!known->second.has_polled && known->second.transaction.empty());
  }
  bool repeats_commit(const Action& action) const {
    const auto last = committed_.find({text_at(action.call, "group"), action.place});
    return last != committed_.end() && last->second == action.offset;
  }
  void write_commit(const Action& action) {
    const std::map<Place, const Action*> commits = gather(action);
    const auto is_old = [this](const auto& one) { return repeats_commit(*one.second); };
    // A commit that only repeats the last one is noise.
    if (commits.empty() || (is_idle(action) && std::ranges::all_of(commits, is_old))) return;
    Actor& actor = actor_for(action);
    for (const auto& [place, commit] : commits) {
      if (commits.size() > 1 && repeats_commit(*commit) && !actor.positions.contains(place)) continue;
      // A member that has been thrown out must commit before its next heartbeat tells it so.
      if (action.error.empty() || !actor.has_polled) seek(actor, place, commit->offset);
      if (action.error.empty()) committed_[{text_at(commit->call, "group"), place}] = commit->offset;
    }
    tell(actor, "commit", {}, action.error);
    actor.has_polled = false;
  }
  void write_offset(const Action& action) {
    if (is_idle(action) && !leading_offsets_.contains(&action) && repeats_commit(action)) return;
    const std::pair key(text_at(action.call, "group"), action.place);
    Actor& actor = actor_for(action);
    json::object call{{"group", key.first}, {"offset", action.offset}};
    put_place(call, action.place);
    tell(actor, "send_offset", std::move(call), action.error);
    if (action.error.empty()) actor.offsets[key] = action.offset;
  }
  void write_end_of_transaction(const Action& action) {
    const auto known = actors_.find(id_of(action));
    if (known == actors_.end() || known->second.transaction != action.transaction) return;
    const std::string word = text_at(action.call, "do");
    tell(known->second, word, {}, action.error);
    if (!action.error.empty() && client_of(action).kind == "kafka_producer") return;
    known->second.transaction.clear();
    for (const auto& [key, offset] : std::exchange(known->second.offsets, {})) {
      if (word == "commit_transaction") committed_[key] = offset;
    }
  }
  void write_departure(const Action& action) {
    const Client& client = client_of(action);
    const std::string group = text_at(client.options, "group");
    for (auto at = actors_.lower_bound({*action.client, {}});
         at != actors_.end() && at->first.first == *action.client;) {
      Actor& actor = at->second;
      if (action.kind == Action::Kind::expire) {
        if (!std::exchange(actor.is_paused, true)) {
          tell(actor, "pause_client");
          if (!is_assigned(action)) add({{"do", "expire_member"}, {"group", group}, {"member", actor.name}});
        }
        actor.positions.clear();
        ++at;
        continue;
      }
      // Nobody else notices the end of a client that holds nothing.
      const bool holds = !group.empty() || !actor.transaction.empty() || client.kind == "pulsar_consumer" ||
                         (client.kind == "pulsar_producer" && are_producers_noticed_);
      if (action.kind == Action::Kind::leave) {
        if (holds && !is_assigned(action) && !actor.is_paused) tell(actor, "leave");
      } else if (holds) {
        tell(actor, "remove_client");
        deserted_groups_.insert(group);
      }
      if (client.kind == "pulsar_consumer" && !actor.name.empty())
        departed_.emplace(client.name, Former{actor.name, action.kind == Action::Kind::leave});
      at = actors_.erase(at);
    }
  }

  void expect_state(json::object question, json::object expected) {
    Step& step = add(std::move(question));
    step.expect = std::move(expected);
    if (transcript_.details.size() > kResults + 1)
      step.within_ms = kFinalState_ms;  // A fault may still be felt.
  }
  void expect_final_state() {
    for (const auto& [group, offsets] : transcript_.offsets) {
      json::array list;
      for (const auto& [place, offset] : offsets)
        put_place(list.emplace_back(json::object{{"offset", offset}}).as_object(), place);
      expect_state({{"get", "group"}, {"group", group}}, {{"offsets", std::move(list)}});
    }
    for (const auto& [name, backlog] : transcript_.backlogs) {
      if (backlog == 0 || !batched_.contains(name.first)) {
        expect_state({{"get", "subscription"}, {"topic", name.first}, {"subscription", name.second}},
                     {{"backlog", backlog}});
      } else {
        out_.notes.insert("The backlog of " + name.second +
                          " is not expected, because it depends on batching.");
      }
    }
    for (const auto& [topic, all] : transcript_.logs) {
      Records records;
      std::map<Place, std::int64_t> counts;
      std::ranges::copy_if(all, std::back_inserter(records), [&counts](const Record& one) {
        return ++counts[one.place] <= kMostExpectedRecords;
      });
      if (records.size() < all.size())
        out_.notes.insert("Only the first page of `read_records` is expected of the topic " + topic + ".");
      json::object expected = expected_values(records);
      const bool is_spread =
          std::ranges::any_of(records, [](const Record& one) { return one.place.second != 0; });
      for (std::size_t i = 0; i < records.size(); ++i) {
        json::object& record = expected.at("records").as_array()[i].as_object();
        put_bytes(record, "key", records[i].key);
        if (is_spread) record["partition"] = records[i].place.second;
      }
      add({{"do", "read_records"}, {"topic", topic}}).expect = std::move(expected);
    }
  }

  const Transcript& transcript_;
  Timing timing_;
  Conversion out_;
  std::set<std::size_t> wide_readers_ = wide_readers(transcript_.actions);
  const Action* next_ = nullptr;  // It follows the action that is being written.
  std::map<Place, const Action*> gathered_;
  TimeNs now_ns_ = 0;
  std::optional<TimeNs> written_ns_;  // The steps so far reach this time of the recording.
  bool is_cluster_busy_ = false;
  // Exclusive producers, the check of a schema and the admin API all notice a producer that has stayed.
  bool are_producers_noticed_ = false;
  std::map<std::string, std::set<std::string>> kinds_;  // Those of the clients with each name.
  std::set<std::string> key_shared_;                    // The topics that have such a consumer.
  std::map<ActorId, Actor> actors_;
  std::map<std::size_t, std::set<Place>> places_;  // What each consumer ever reads or commits.
  std::map<std::pair<std::string, Place>, std::int64_t> committed_;
  std::set<const Action*> leading_offsets_;  // Records follow them in their transaction.
  UniqueNames names_;
  std::multimap<std::string, Former> departed_;  // By the recorded name.
  std::set<std::string> rules_;
  std::map<Detail, std::string> unawaited_holds_;  // The names of their rules.
  std::map<std::size_t, std::string> held_steps_;  // By client.
  std::set<std::string> batched_;                  // The topics that have got batches of several records.
  std::set<std::string> deserted_groups_;          // A member has died without leaving.
};

}  // namespace

Conversion write_scenario(const Transcript& transcript, const std::set<Detail>& left_out, Timing timing) {
  return StepWriter(transcript, left_out, timing).write();
}

}  // namespace wt::harness::convert
