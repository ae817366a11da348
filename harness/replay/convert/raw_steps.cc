#include "harness/replay/convert/raw_steps.h"

#include <algorithm>

#include "harness/replay/convert/assigned_ids.h"
#include "harness/replay/convert/interleaving.h"
#include "harness/replay/convert/names.h"
#include "harness/replay/convert/request_bodies.h"
#include "sim/controller/names.h"

namespace wt::harness::convert {
namespace {

constexpr DurationNs kShortestBriefPause_ns = 200 * kMillisecond_ns;
constexpr std::int64_t kUsualWait_ms = 30'000;       // of `request` and `pulsar_request`
constexpr std::int64_t kUsualPatience_ms = 300'000;  // of any step
constexpr DurationNs kLongestHarmlessSilence_ns = 3 * kSecond_ns;

// Returns the fields by which a Pulsar step finds the frame of the exchange among others.
json::object ids_of(const Exchange& exchange) {
  const json::object& frame = exchange.response ? *exchange.response : exchange.body;
  if (exchange.awaited == "response" && frame.contains("requestId"))
    return {{"requestId", frame.at("requestId")}};
  json::object ids;
  for (const char* const name : {"producerId", "sequenceId", "consumerId"}) {
    if (frame.contains(name)) ids[name] = frame.at(name);
  }
  return ids;
}

void erase_watermarks(json::object& outcome) {
  if (!outcome.contains("responses")) return;
  for (json::value& topic : outcome.at("responses").as_array()) {
    if (!topic.as_object().contains("partitions")) continue;
    for (json::value& partition : topic.at("partitions").as_array())
      partition = without(without(partition.as_object(), "highWatermark"), "lastStableOffset");
  }
}

struct Event {
  enum class Kind : std::uint8_t { action, open, pause, resume, ask, end, close, hit, topic, expiry };
  Moment at;
  Kind kind = Kind::action;
  std::size_t index = 0;  // in the list of the wire that `kind` names
  const Action* action = nullptr;
};

class RawWriter {
 public:
  RawWriter(const Transcript& transcript, const Wire& wire, Fidelity fidelity)
      : transcript_(transcript),
        wire_(wire),
        fidelity_(fidelity),
        kept_(kept_exchanges(wire, transcript, fidelity)),
        clock_ns_(transcript.begin_ns) {
    for (const Action& action : transcript.actions) {
      if (text_at(action.call, "do") == "add_client") names_.reserve(text_at(action.call, "name"));
    }
    for (const Hit& hit : wire.hits) {
      if (hit.exchange) hits_.emplace(*hit.exchange, &hit);
    }
    for (const Jump& jump : wire.jumps)
      skipped_before_ns_.push_back(skipped_before_ns_.back() + jump.end_ns - jump.begin_ns);
    std::uint64_t end = 0;
    for (std::size_t index = 0; index < kept_.size(); ++index) {
      const Exchange& one = wire.exchanges[index];
      if (!kept_[index] || one.purpose != Purpose::topic_change) continue;
      end = std::max(end, one.ended.sequence);
      topic_changes_[one.asked.sequence] = end;
    }
  }

  std::list<Action> write() {
    list_events();
    for (std::size_t at = 0; at < events_.size(); ++at) {
      const Event& event = events_[at];
      if (event.kind == Event::Kind::action) write_action(*event.action);
      if (event.kind == Event::Kind::open) client_for(wire_.exchanges[event.index]);
      if (event.kind == Event::Kind::pause || event.kind == Event::Kind::resume) write_gathering(event);
      if (event.kind == Event::Kind::ask) write_request(at);
      if (event.kind == Event::Kind::end) write_response(event.index);
      if (event.kind == Event::Kind::close) write_closing(event.index);
      if (event.kind == Event::Kind::hit) write_hit_without_request(wire_.hits[event.index]);
      if (event.kind == Event::Kind::topic) write_topic(wire_.topic_ids[event.index]);
      if (event.kind == Event::Kind::expiry) write_expiry(wire_.expiries[event.index]);
    }
    advance_to(transcript_.end_ns);
    out_.remove_if(
        [](const Action& one) { return text_at(one.call, "get") == "topic" && one.step->save.empty(); });
    // The steps above keep the time themselves.
    for (Action& action : out_) action.begin_ns = action.end_ns = transcript_.end_ns;
    return std::move(out_);
  }

 private:
  using StepRef = AssignedIds::StepRef;
  struct Started {
    std::string name;     // of the step
    TimeNs clock_ns = 0;  // when it began in the scenario
  };

  // --- the order of the steps ---

  bool stays(const Action& action) const {
    if (action.kind == Action::Kind::send && fidelity_ == Fidelity::translated_writes)
      return action.transaction.empty() && transcript_.clients[*action.client].kind == "kafka_producer";
    if (action.kind != Action::Kind::command || action.client || action.unless) return false;
    if (action.is_inferred) return action.call.contains("name") && !is_work_of_raw_step(action);
    return text_at(action.call, "do") != "add_rule";
  }
  // Whether a kept request has created or deleted that topic.
  bool is_work_of_raw_step(const Action& action) const {
    const auto later = topic_changes_.lower_bound(action.sequence);
    return later != topic_changes_.begin() && action.sequence < std::prev(later)->second;
  }
  template <class Item>
  void list_all(const std::vector<Item>& items, Event::Kind kind) {
    for (std::size_t index = 0; index < items.size(); ++index)
      events_.push_back({items[index].at, kind, index});
  }
  // Whether the broker has read the second command without a break after the first. A rule must be added
  // between them, or it would strike the first.
  bool are_read_together(const Exchange& first, const Exchange& second) const {
    return keeps_connections(fidelity_) && wire_.links[second.link].is_pulsar && first.step == second.step &&
           client_of(first.link) == client_of(second.link) && !second.is_struck;
  }
  // Returns the exchanges that it has listed.
  std::set<std::size_t> list_simultaneous_commands() {
    std::set<std::size_t> listed;
    for (std::vector<std::size_t>& group : simultaneous_commands(wire_)) {
      const std::size_t first = group.front();
      const Moment at = wire_.exchanges[first].asked;
      std::erase_if(group, [this](std::size_t index) { return !kept_[index]; });
      for (const std::size_t index : group) events_.push_back({at, Event::Kind::open, index});
      events_.push_back({at, Event::Kind::pause, first});
      for (const std::size_t index : group) {
        events_.push_back({at, Event::Kind::ask, index});
        events_.push_back({wire_.exchanges[index].ended, Event::Kind::end, index});
        listed.insert(index);
      }
      events_.push_back({at, Event::Kind::resume, first});
    }
    return listed;
  }
  void list_exchanges() {
    std::set<std::size_t> listed;
    if (fidelity_ == Fidelity::simultaneous_reads) listed = list_simultaneous_commands();
    std::map<std::size_t, Moment> postponed;
    if (fidelity_ == Fidelity::serial_writes) postponed = postponed_exchanges(wire_);
    std::optional<Event> previous;
    for (std::size_t index = 0; index < kept_.size(); ++index) {
      if (!kept_[index] || listed.contains(index)) continue;
      const Exchange& exchange = wire_.exchanges[index];
      // A paused broker would not respond to CONNECT.
      if (exchange.before_pause && wire_.links[exchange.link].is_pulsar)
        events_.push_back({*exchange.before_pause, Event::Kind::open, index});
      const bool is_postponed = postponed.contains(index);
      Event ask{is_postponed ? postponed.at(index) : exchange.asked, Event::Kind::ask, index};
      if (!exchange.api.empty()) {
        if (previous && are_read_together(wire_.exchanges[previous->index], exchange) &&
            (is_postponed ? ask.at.sequence == previous->at.sequence : !exchange.before_pause)) {
          ask.at = previous->at;
          unflushed_.insert(previous->index);
        }
        previous = ask;
      }
      events_.push_back(ask);
      events_.push_back({exchange.ended, Event::Kind::end, index});
    }
  }
  // A client that has left stays for its postponed commands.
  void list_closings() {
    std::map<std::size_t, Moment> last_asks;  // by client
    for (const Event& event : events_) {
      if (event.kind == Event::Kind::ask && fidelity_ == Fidelity::serial_writes)
        last_asks[client_of(wire_.exchanges[event.index].link)] = event.at;
    }
    for (std::size_t index = 0; index < wire_.links.size(); ++index) {
      if (const auto& closed = wire_.links[index].closed)
        events_.push_back(
            {std::ranges::max(*closed, last_asks[index], {}, &Moment::sequence), Event::Kind::close, index});
    }
  }
  void list_events() {
    for (const Action& action : transcript_.actions) {
      if (stays(action))
        events_.push_back({{action.sequence, action.begin_ns}, Event::Kind::action, 0, &action});
    }
    list_exchanges();
    list_closings();
    for (std::size_t index = 0; index < wire_.hits.size(); ++index) {
      if (!wire_.hits[index].exchange) events_.push_back({wire_.hits[index].at, Event::Kind::hit, index});
    }
    list_all(wire_.topic_ids, Event::Kind::topic);
    list_all(wire_.expiries, Event::Kind::expiry);
    std::ranges::stable_sort(events_, {}, [](const Event& one) { return one.at.sequence; });
  }
  // Whether the request that begins at this event needs no later step for its response.
  bool ends_undisturbed(std::size_t at) const {
    const Exchange& exchange = wire_.exchanges[events_[at].index];
    if (skipped_ns(exchange.ended.time_ns) - skipped_ns(exchange.asked.time_ns) > kLongestHarmlessSilence_ns)
      return false;
    for (std::size_t next = at + 1;
         next < events_.size() && events_[next].at.sequence < exchange.ended.sequence; ++next) {
      const Event& event = events_[next];
      const bool is_unasked = event.kind == Event::Kind::ask && wire_.exchanges[event.index].api.empty();
      const bool is_idle = event.kind == Event::Kind::close && !clients_.contains(event.index);
      if (event.kind != Event::Kind::end && event.kind != Event::Kind::topic && !is_unasked && !is_idle)
        return false;
    }
    return true;
  }

  // --- steps ---

  StepRef insert(std::list<Action>::iterator before, json::object call) {
    const StepRef step = std::make_shared<scenario::Step>();
    out_.insert(before, {.kind = Action::Kind::step, .call = std::move(call), .step = step});
    return step;
  }
  StepRef add(json::object call) { return insert(out_.end(), std::move(call)); }
  // Returns how much of the time up to then has passed in jumps.
  DurationNs skipped_ns(TimeNs time_ns) const {
    const auto later = std::ranges::upper_bound(wire_.jumps, time_ns, {}, &Jump::begin_ns);
    if (later == wire_.jumps.begin()) return 0;
    const Jump& last = *std::prev(later);
    return skipped_before_ns_[&last - wire_.jumps.data()] + std::min(time_ns, last.end_ns) - last.begin_ns;
  }
  void advance_to(TimeNs time_ns) {
    const std::int64_t gap_ms = to_ms(time_ns - clock_ns_);
    const DurationNs least_ns = is_exact(fidelity_) ? kMillisecond_ns : kShortestBriefPause_ns;
    if (from_ms(gap_ms) < least_ns) return;
    const std::int64_t skipped_ms = std::min(gap_ms, to_ms(skipped_ns(time_ns) - skipped_ns(clock_ns_)));
    if (gap_ms > skipped_ms) add({{"do", "advance"}, {"ms", gap_ms - skipped_ms}});
    if (skipped_ms > 0) add({{"do", "advance"}, {"ms", skipped_ms}, {"silence_counts", false}});
    clock_ns_ += from_ms(gap_ms);
  }
  void mark_cause(TimeNs end_ns) {
    last_cause_ = std::prev(out_.end());
    last_cause_end_ns_ = end_ns;
  }

  void write_action(const Action& action) {
    advance_to(action.begin_ns);
    const std::string word = text_at(action.call, "do");
    if (word == "remove_rules" || has_trait(word, Trait::resets)) holds_.clear();
    if (word == "remove_rules") {
      add(action.call);
    } else if (word == "release_rule" || word == "remove_rule") {
      while (const auto held = holds_.extract(number_at<RuleId>(action.call, "rule")))
        add({{"do", "release_rule"}, {"rule", held.mapped()}});
    } else if (action.is_inferred) {
      // A raw request that only looks the topic up may have created it.
      const bool was_sought =
          sought_topics_.erase(controller::full_topic_name(text_at(action.call, "name"))) > 0;
      add(action.call)->may_fail = was_sought && word == "create_topic";
    } else {
      out_.push_back(action);
      out_.back().needs = out_.back().held_by = std::nullopt;
      if (!action.is_background) clock_ns_ += action.end_ns - action.begin_ns;
    }
    if (!out_.empty()) mark_cause(action.end_ns);
  }
  void write_gathering(const Event& event) {
    advance_to(event.at.time_ns);
    const bool begins = event.kind == Event::Kind::pause;
    const StepRef step = add({{"do", begins ? "pause_broker" : "resume_broker"},
                              {"broker", wire_.links[wire_.exchanges[event.index].link].broker}});
    if (begins) step->name = step_names_.take(std::string(kGatheringStep));
  }
  void write_topic(const TopicId& topic) {
    const StepRef step = add({{"get", "topic"}, {"topic", topic.topic}});
    step->within_ms = kUsualWait_ms;
    ids_.offer_topic(topic.topic, topic.id, step);
  }
  void write_expiry(const Expiry& expiry) {
    advance_to(expiry.at.time_ns);
    json::object call = expiry.call;
    ids_.name_ids(call, false);
    const StepRef step = add(std::move(call));
    if (!expiry.error.empty()) step->expect = json::object{{"error", expiry.error}};
  }
  void write_hit(const Hit& hit, std::list<Action>::iterator before) {
    const StepRef step = insert(before, hit.call);
    if (text_at(hit.call, "action") != "hold") return;
    step->name = step_names_.take("hold");
    holds_.emplace(hit.rule, step->name);
  }
  // Its cause is the step that was under way, or else the time that has passed since.
  void write_hit_without_request(const Hit& hit) {
    write_hit(hit, last_cause_ && hit.at.time_ns <= last_cause_end_ns_ ? *last_cause_ : out_.end());
  }

  // Returns the link under which the client of this one is known.
  std::size_t client_of(std::size_t link) const {
    return keeps_connections(fidelity_) ? wire_.links[link].first_of_connection : link;
  }
  bool goes_to_recorded_broker(const Exchange& exchange) const {
    return is_exact(fidelity_) || exchange.meets_pause || is_misdirected(exchange);
  }
  const std::string& client_for(const Exchange& exchange) {
    const auto [known, is_new] = clients_.try_emplace(client_of(exchange.link));
    if (!is_new) return known->second;
    const Link& link = wire_.links[exchange.link];
    const std::string stem = link.is_pulsar && keeps_connections(fidelity_) ? "pulsar" : name_stem(link.name);
    known->second = names_.take(stem.empty() ? "client" : stem);
    json::object call{{"do", "add_client"}, {"name", known->second}};
    if (!link.is_pulsar) {
      call["kafka_admin"] = json::object();
      if (known->second != link.name) call["client_id"] = link.name;
    } else if (goes_to_recorded_broker(exchange) || link.topic.empty()) {
      call["pulsar_connection"] = json::object{{"broker", link.broker}};
    } else {
      call["pulsar_connection"] = json::object{{"topic", link.topic}};
    }
    add(std::move(call));
    return known->second;
  }
  json::object call_for(const Exchange& exchange, const std::string& client) {
    const Link& link = wire_.links[exchange.link];
    json::object call{{"do", link.is_pulsar ? "pulsar_request" : "request"}, {"client", client}};
    if (exchange.api.empty()) return call;
    call[link.is_pulsar ? "command" : "api"] = exchange.api;
    json::object body = exchange.body;
    ids_.name_ids(body, link.is_pulsar);
    if (!body.empty()) call["body"] = json::serialize(body);
    if (link.is_pulsar) return call;
    call["version"] = exchange.version;
    const bool has_unknown_addressee =
        (exchange.error == "UNKNOWN_TOPIC_OR_PARTITION" || exchange.error == "UNKNOWN_TOPIC_ID") &&
        !exchange.is_struck;
    if (goes_to_recorded_broker(exchange) || exchange.role.empty() || has_unknown_addressee) {
      call["broker"] = link.broker;
    } else {
      for (const auto& field : exchange.role) call[field.key()] = field.value();
    }
    return call;
  }
  // A request without a response waits as long as its client did.
  static void limit_wait(const Exchange& exchange, DurationNs rest_ns, json::object& call) {
    const std::int64_t rest_ms = to_ms(rest_ns);
    if (!exchange.response && exchange.is_struck) {
      call["wait_ms"] = std::max<std::int64_t>(rest_ms, 1);
    } else if (2 * rest_ms > kUsualWait_ms) {
      call["wait_ms"] = rest_ms + kUsualWait_ms;
    }
  }
  void expect_response(const Exchange& exchange, const StepRef& step) {
    const Link& link = wire_.links[exchange.link];
    const std::int64_t took_ms = to_ms(exchange.ended.time_ns - exchange.asked.time_ns);
    if (2 * took_ms > kUsualPatience_ms) step->within_ms = took_ms + kUsualPatience_ms;
    if (!exchange.response) {
      const bool is_cut_off = link.closed && link.closed->time_ns == exchange.asked.time_ns;
      const char* const pulsar_error = is_cut_off ? "Disconnected" : "Timeout";
      step->expect = json::object{{"error", link.is_pulsar ? pulsar_error : "NETWORK_EXCEPTION"}};
      return;
    }
    json::object outcome = outcome_of(*exchange.response);
    if (keeps_connections(fidelity_) && exchange.api == "Fetch") erase_watermarks(outcome);
    if (!outcome.empty()) step->expect = json::object{{"response", json::serialize(outcome)}};
    ids_.offer(*exchange.response, link.is_pulsar, client_for(exchange), step);
  }

  void note_lookup(const json::object& body) {
    if (body.contains("topic")) sought_topics_.insert(text_at(body, "topic"));
    for (const json::value& topic : items(member(body, "topics")))
      sought_topics_.insert(controller::full_topic_name(text_at(topic, "name")));
  }
  // A step takes the oldest frame of its kind, so it names its own wherever another may be there.
  void put_awaited(const Exchange& exchange, json::object& call) {
    call["receive"] = exchange.awaited;
    bool has_rivals = keeps_connections(fidelity_);
    if (exchange.awaited == "response") {
      std::int64_t& unreceived = unreceived_[client_of(exchange.link)];
      has_rivals = exchange.api.empty() || unreceived > 1;
      if (exchange.response && !exchange.api.empty() && member(*exchange.response, "producerReady") != false)
        --unreceived;
    }
    if (has_rivals) call["matching"] = json::serialize(ids_of(exchange));
  }
  void write_request(std::size_t at) {
    const std::size_t index = events_[at].index;
    const Exchange& exchange = wire_.exchanges[index];
    const bool is_pulsar = wire_.links[exchange.link].is_pulsar;
    advance_to(events_[at].at.time_ns);
    if (exchange.only_reads()) note_lookup(exchange.body);
    json::object call = call_for(exchange, client_for(exchange));
    for (auto [hit, end] = hits_.equal_range(index); hit != end; ++hit) write_hit(*hit->second, out_.end());
    const DurationNs took_ns = exchange.ended.time_ns - exchange.asked.time_ns;
    // Only a fault makes a missing response worth an expectation. Otherwise its client has just left.
    const bool is_judged =
        (exchange.response || exchange.is_struck) && (!is_pulsar || !exchange.awaited.empty());
    const bool waits = is_judged && !unflushed_.contains(index) && ends_undisturbed(at);
    if (unflushed_.contains(index)) call["flush"] = false;
    if (!exchange.api.empty() && !exchange.awaited.empty()) ++unreceived_[client_of(exchange.link)];
    if (is_pulsar && waits) put_awaited(exchange, call);
    if (!is_pulsar || waits) limit_wait(exchange, took_ns, call);
    const StepRef step = add(std::move(call));
    mark_cause(exchange.ended.time_ns);
    if (!is_pulsar && !exchange.role.empty() && !exchange.role.contains("topic"))
      noticed_.insert(exchange.link);
    if (waits) {
      clock_ns_ += std::max<DurationNs>(exchange.ended.time_ns - events_[at].at.time_ns, 0);
      return expect_response(exchange, step);
    }
    if (!is_pulsar) {
      step->name = step_names_.take(exchange.api);
      step->background = step->may_fail = true;
      noticed_.insert(exchange.link);
    }
    if (is_judged) started_[index] = {step->name, clock_ns_};
  }
  void write_response(std::size_t index) {
    const auto started = started_.extract(index);
    if (!started) return;
    const Exchange& exchange = wire_.exchanges[index];
    advance_to(exchange.ended.time_ns);
    const TimeNs due_ns = started.mapped().clock_ns + (exchange.ended.time_ns - exchange.asked.time_ns);
    json::object call{{"get", "operation"}, {"id", started.mapped().name}};
    if (wire_.links[exchange.link].is_pulsar) {
      call = {{"do", "pulsar_request"}, {"client", client_for(exchange)}};
      put_awaited(exchange, call);
      limit_wait(exchange, due_ns - clock_ns_, call);
    }
    expect_response(exchange, add(std::move(call)));
    if (!exchange.response) clock_ns_ = std::max(clock_ns_, due_ns);
  }
  void write_closing(std::size_t index) {
    const auto client = clients_.find(index);
    const Link& link = wire_.links[index];
    if (client == clients_.end()) return;
    const bool is_noticed =
        (link.is_pulsar || noticed_.contains(index)) && link.closed->time_ns < transcript_.end_ns;
    if (!is_noticed && !is_exact(fidelity_)) return;
    advance_to(link.closed->time_ns);
    add({{"do", "remove_client"}, {"client", client->second}});
  }

  const Transcript& transcript_;
  const Wire& wire_;
  Fidelity fidelity_;
  std::vector<bool> kept_;
  std::multimap<std::size_t, const Hit*> hits_;  // by exchange
  // By the start of each kept request that may change a topic, the latest end of those so far.
  std::map<std::uint64_t, std::uint64_t> topic_changes_;
  std::set<std::string> sought_topics_;  // Raw steps have looked them up. They have Pulsar's full names.
  std::vector<Event> events_;
  std::vector<DurationNs> skipped_before_ns_ = {0};  // by jump
  std::set<std::size_t> unflushed_;                  // These commands leave together with the next one.
  std::map<std::size_t, std::int64_t>
      unreceived_;  // For each Pulsar client, the responses that no step has taken.
  std::list<Action> out_;
  TimeNs clock_ns_;  // The steps so far reach about this time of the recording.
  std::optional<std::list<Action>::iterator> last_cause_;
  TimeNs last_cause_end_ns_ = 0;
  AssignedIds ids_;
  UniqueNames names_;
  UniqueNames step_names_;
  std::map<std::size_t, std::string> clients_;  // by link
  std::set<std::size_t> noticed_;               // The Kafka links whose end a coordinator may notice.
  std::map<std::size_t, Started> started_;      // by exchange
  std::multimap<RuleId, std::string> holds_;    // The steps that stand for the hits of a recorded rule.
};

}  // namespace

Transcript with_raw_steps(const Transcript& transcript, const Wire& wire, Fidelity fidelity) {
  Transcript raw = transcript;
  raw.actions = RawWriter(transcript, wire, fidelity).write();
  raw.last_disconnections.clear();
  raw.untranslated = wire.notes;
  if (fidelity == Fidelity::simultaneous_reads)
    raw.untranslated.insert("Each pause with the name '" + std::string(kGatheringStep) +
                            "' takes no time, and only lets a broker read several connections at once.");
  return raw;
}

}  // namespace wt::harness::convert
