#include "harness/replay/convert/kept_exchanges.h"

#include <algorithm>
#include <array>

#include "harness/replay/convert/request_bodies.h"

namespace wt::harness::convert {
namespace {

constexpr DurationNs kUsualSession_ns = 45 * kSecond_ns;
constexpr DurationNs kShortestSession_ns = 6 * kSecond_ns;

constexpr auto kErrorsOfPlace = std::to_array<std::string_view>(
    {"NOT_LEADER_OR_FOLLOWER", "LEADER_NOT_AVAILABLE", "FENCED_LEADER_EPOCH", "UNKNOWN_LEADER_EPOCH",
     "NOT_COORDINATOR", "COORDINATOR_NOT_AVAILABLE", "COORDINATOR_LOAD_IN_PROGRESS", "ServiceNotReady",
     "TransactionCoordinatorNotFound"});

constexpr auto kOutcomeFields = std::to_array<std::string_view>({"errorCode",
                                                                 "partitionErrorCode",
                                                                 "acknowledgeErrorCode",
                                                                 "baseOffset",
                                                                 "highWatermark",
                                                                 "lastStableOffset",
                                                                 "lowWatermark",
                                                                 "offset",
                                                                 "committedOffset",
                                                                 "generationId",
                                                                 "memberEpoch",
                                                                 "producerEpoch",
                                                                 "firstOffset",
                                                                 "lastOffset",
                                                                 "deliveryCount",
                                                                 "command",
                                                                 "error",
                                                                 "entryId",
                                                                 "redeliveryCount",
                                                                 "producerReady",
                                                                 "payload",
                                                                 "payloadBase64"});

// The sizes and limits of batches depend on how a client has packed them.
constexpr auto kIgnoredFields =
    std::to_array<std::string_view>({"records", "abortedTransactions", "metadata"});

// Returns null if nothing in it tells an outcome.
json::value outcome_in(const json::value& part) {
  if (const json::array* const list = part.if_array()) {
    json::array kept;
    bool tells = false;
    for (const json::value& item : *list) {
      json::value own = outcome_in(item);
      tells = tells || !own.is_null();
      kept.push_back(own.is_null() ? json::object() : std::move(own));
    }
    return tells ? json::value(std::move(kept)) : json::value();
  }
  if (!part.is_object()) return {};
  json::object kept = outcome_of(part.get_object());
  return kept.empty() ? json::value() : json::value(std::move(kept));
}

bool is_heartbeat(const Exchange& exchange) {
  return exchange.purpose == Purpose::heartbeat;
}

// Whether sending it again changes nothing but the time at which its client was last heard.
bool is_repeatable(const Exchange& exchange) {
  return !exchange.is_struck && !exchange.before_pause && exchange.response && !exchange.api.empty() &&
         (exchange.only_reads() || is_heartbeat(exchange) || !exchange.error.empty() ||
          exchange.purpose == Purpose::fetch || exchange.purpose == Purpose::position);
}

class Selection {
 public:
  Selection(const Wire& wire, const Transcript& transcript, Fidelity fidelity)
      : wire_(wire), fidelity_(fidelity), kept_(wire.exchanges.size()) {
    for (const Trouble& trouble : transcript.troubles) diagnosed_errors_.insert(trouble.error);
    for (const TopicId& one : wire.topic_ids) topics_.insert(one.topic);
  }

  std::vector<bool> take() {
    for (std::size_t index = 0; index < kept_.size(); ++index) {
      if (matters(wire_.exchanges[index])) add(index);
    }
    for (const auto& [key, run] : runs_) end(run);
    return std::move(kept_);
  }

 private:
  // Equal requests of one link that have equal outcomes.
  struct Run {
    std::size_t last_kept = 0;
    std::size_t last = 0;
  };

  // The scenario creates such a topic with a step of its own.
  bool announces_topic(const Exchange& exchange) const {
    if (exchange.api != "Metadata") return false;
    return std::ranges::all_of(items(member(*exchange.response, "topics")), [this](const json::value& topic) {
      return text_at(topic, "errorCode") == "NONE" || topics_.contains(text_at(topic, "name"));
    });
  }
  bool matters(const Exchange& exchange) const {
    if (exchange.is_struck) return true;
    if (exchange.is_idle && exchange.error.empty()) return false;
    if (exchange.is_plain_write && fidelity_ == Fidelity::translated_writes) return false;
    if (!exchange.response) return !exchange.only_reads() && exchange.purpose != Purpose::fetch;
    if (exchange.error.empty()) return !exchange.only_reads();
    // A scenario fetches without sessions.
    if (exchange.error == "FETCH_SESSION_ID_NOT_FOUND" || exchange.error == "INVALID_FETCH_SESSION_EPOCH" ||
        exchange.error == "FETCH_SESSION_TOPIC_ID_ERROR" || exchange.api == "ApiVersions")
      return false;
    if (diagnosed_errors_.contains(exchange.error)) return true;
    return !announces_topic(exchange) &&
           (is_exact(fidelity_) || exchange.before_pause || !is_misdirected(exchange));
  }

  // A member must be heard twice in a session, which leaves room for the time that other steps take.
  DurationNs longest_silence_ns(const Exchange& exchange) const {
    return is_exact(fidelity_) ? kShortestSession_ns / 3 : session_ns(wire_.links[exchange.link]) / 2;
  }
  void add(std::size_t index) {
    const Exchange& exchange = wire_.exchanges[index];
    const auto [known, is_new] = runs_.try_emplace({exchange.link, exchange.api}, Run{index, index});
    Run& run = known->second;
    if (is_new || !repeats(exchange, wire_.exchanges[run.last])) {
      end(run);
      run = {index, index};
      kept_[index] = true;
      return;
    }
    const DurationNs silence_ns = exchange.asked.time_ns - wire_.exchanges[run.last_kept].asked.time_ns;
    const DurationNs limit_ns = longest_silence_ns(exchange);
    if (silence_ns > limit_ns) {
      kept_[run.last] = true;
      run.last_kept = run.last;
    }
    run.last = index;
  }
  // A session expires, and the diagnosis counts a silence, from the last request.
  void end(const Run& run) {
    const Exchange& last = wire_.exchanges[run.last];
    if (is_exact(fidelity_) || is_heartbeat(last) || !last.error.empty()) kept_[run.last] = true;
  }

  const Wire& wire_;
  std::set<std::string> diagnosed_errors_;
  std::set<std::string> topics_;  // All that have ever existed.
  Fidelity fidelity_;
  std::vector<bool> kept_;
  std::map<std::pair<std::size_t, std::string>, Run> runs_;  // by link and API
};

}  // namespace

bool can_translate_writes(const Wire& wire) {
  const auto is_eventful = [](const Exchange& one) {
    return one.is_plain_write && (one.is_struck || one.meets_pause || !one.response ||
                                  (!one.error.empty() && !is_misdirected(one)));
  };
  return std::ranges::any_of(wire.exchanges, &Exchange::is_plain_write) &&
         std::ranges::none_of(wire.exchanges, is_eventful);
}

std::vector<bool> kept_exchanges(const Wire& wire, const Transcript& transcript, Fidelity fidelity) {
  return Selection(wire, transcript, fidelity).take();
}

bool repeats(const Exchange& later, const Exchange& earlier) {
  return is_repeatable(later) && is_repeatable(earlier) &&
         without(later.body, "requestId") == without(earlier.body, "requestId") &&
         outcome_of(*later.response) == outcome_of(*earlier.response);
}

DurationNs session_ns(const Link& link) {
  return link.session_timeout_ms > 0 ? from_ms(link.session_timeout_ms) : kUsualSession_ns;
}

bool is_misdirected(const Exchange& exchange) {
  return !exchange.is_struck &&
         (exchange.meets_fence || std::ranges::count(kErrorsOfPlace, exchange.error) > 0);
}

json::object outcome_of(const json::object& response) {
  json::object kept;
  for (const auto& field : response) {
    const std::string_view name = cluster::key_of(field);
    if (std::ranges::count(kIgnoredFields, name) > 0) continue;
    if (std::ranges::count(kOutcomeFields, name) > 0 && !field.value().is_structured()) {
      kept[field.key()] = field.value();
    } else if (json::value inner = outcome_in(field.value()); !inner.is_null()) {
      kept[field.key()] = std::move(inner);
    }
  }
  return kept;
}

}  // namespace wt::harness::convert
