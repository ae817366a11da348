// Shrinks a conversion to the life of one lost or duplicated record.
//
// Simulated clients only follow their steps, so leaving out any send would "lose" a record, and two sends
// alone would "duplicate" one. The record is therefore chosen in the recording, and all that was done with it
// stays.
#include <absl/strings/str_split.h>

#include <algorithm>

#include "harness/core/simulation/check_names.h"
#include "harness/replay/convert/causes.h"
#include "harness/replay/convert/conversion.h"
#include "harness/replay/convert/evidence.h"
#include "harness/replay/convert/needed_faults.h"
#include "harness/replay/fuzzer/campaign.h"

namespace wt::harness::convert {
namespace {

using Contents = std::set<Record::Content>;

constexpr int kMostShrinkingRuns = 500;

// An offset without a record is taken for the marker of the records before it, and goes with the last of
// them.
std::map<Place, std::vector<std::int64_t>> removed_offsets(const Records& stored, const Contents& removed) {
  std::map<Place, std::vector<std::int64_t>> offsets;
  bool keeps_marker = false;
  for (auto at = stored.begin(); at != stored.end(); ++at) {
    if (removed.contains(at->content())) {
      offsets[at->place].push_back(at->offset);
    } else {
      keeps_marker = true;
    }
    const auto next = std::next(at);
    if (next != stored.end() && next->place == at->place && next->offset == at->offset + 1) continue;
    if (!std::exchange(keeps_marker, false)) offsets[at->place].push_back(at->offset + 1);
  }
  return offsets;
}

// Returns the same run as if these records had never been written.
Transcript without_records(Transcript transcript, const Contents& removed) {
  const auto is_removed = [&removed](const Record& record) { return removed.contains(record.content()); };
  std::map<Place, std::vector<std::int64_t>> gaps = removed_offsets(transcript.stored, removed);
  const auto shifted = [&gaps](const Place& place, std::int64_t offset) {
    return offset - (std::ranges::lower_bound(gaps[place], offset) - gaps[place].begin());
  };
  const auto filter = [&](Records& records) {
    std::erase_if(records, is_removed);
    for (Record& record : records) record.offset = shifted(record.place, record.offset);
  };
  // Returns whether the action still does something.
  const auto adapt = [&](Action& action) {
    const std::string word = text_at(action.call, "do");
    if (action.kind == Action::Kind::commit || action.kind == Action::Kind::send_offset)
      return (action.offset = shifted(action.place, action.offset)) > 0;
    if (word == "send_offset" || word == "seek") {
      const Place place(text_at(action.call, "topic"), number_at<std::int32_t>(action.call, "partition"));
      const std::int64_t offset = shifted(place, number_at(action.call, "offset"));
      action.call["offset"] = offset;
      return offset > 0 || word == "seek";
    }
    if (action.records.empty()) return true;
    if (word == "send" || word == "write_records") {
      json::array& list = action.call.at(word == "send" ? "value" : "records").as_array();
      for (std::size_t i = action.records.size(); i-- > 0;) {
        if (is_removed(action.records[i])) list.erase(list.begin() + i);
      }
    }
    filter(action.records);
    if (number_at(action.call, "count") > 0) action.call["count"] = action.records.size();
    return !action.records.empty();
  };
  for (auto at = transcript.actions.begin(); at != transcript.actions.end();)
    at = adapt(*at) ? std::next(at) : transcript.actions.erase(at);
  filter(transcript.stored);
  for (auto& [topic, records] : transcript.logs) filter(records);
  for (auto& [group, offsets] : transcript.offsets) {
    for (auto& [place, offset] : offsets) offset = shifted(place, offset);
    std::erase_if(offsets, [](const auto& one) { return one.second == 0; });
  }
  std::erase_if(transcript.offsets, [](const auto& group) { return group.second.empty(); });
  std::erase_if(transcript.backlogs, [](const auto& one) { return one.second > 0; });
  return transcript;
}

// The scenario would pass without such a step, but would no longer tell what happened to the record.
bool tells_cause(const scenario::Step& step) {
  static const std::set<std::string> kWords = {
      "create_topic",  "add_rule",     "send",          "send_offset",   "acknowledge",  "abort_transaction",
      "expire_member", "pause_client", "resume_client", "remove_client", "crash_broker", "crash_leader"};
  if (step.word() == "poll" && step.expect && member(*step.expect, "records") == json::array()) return false;
  return step.expect || kWords.contains(step.word());
}

class RecordShrinker {
 public:
  RecordShrinker(Transcript transcript, Conversion whole)
      : transcript_(std::move(transcript)), best_(std::move(whole)) {}

  Conversion keep_loss(Contents kept) {
    is_of_loss_ = true;
    Transcript whole = transcript_;
    causes_ = keep_causes_of_loss(kept, whole);
    kept.insert(causes_.records.begin(), causes_.records.end());
    if (causes_.has_abandoned_send) {
      if (Conversion converted = convert(whole); converted.difference.empty()) {
        transcript_ = std::move(whole);
        best_ = std::move(converted);
      }
    }
    Conversion small = keep_only(kept);
    if (lacking_causes(small) > 0)
      small.notes.insert("The scenario lacks a failure that may have caused the loss.");
    return small;
  }

  Conversion keep_only(const Contents& kept) {
    Contents others;
    for (const Action& action : transcript_.actions) {
      for (const Record& record : action.records) {
        if (!kept.contains(record.content())) others.insert(record.content());
      }
    }
    remove_records(others);
    // The empty output topic is what shows a loss.
    if (!is_of_loss_) remove_empty_topics();
    while (remove_options() || remove_clients() || remove_steps(2) || remove_steps(1)) {
    }
    if (is_cut_short_ || runs_left_ <= 0) best_.notes.insert("Shrinking has stopped at its limit of runs.");
    return std::move(best_);
  }

 private:
  std::ptrdiff_t lacking_causes(const Conversion& conversion) const {
    return std::ranges::count_if(causes_.details,
                                 [&conversion](Detail one) { return conversion.left_out.contains(one); });
  }
  void remove_records(const Contents& records) {
    if (records.empty()) return;
    if (runs_left_ < kMostShrinkingRuns / 2) {
      is_cut_short_ = true;
      return;
    }
    runs_left_ -= 2 * static_cast<int>(transcript_.details.size());
    Transcript smaller = without_records(transcript_, records);
    if (Conversion converted = convert(smaller);
        converted.difference.empty() && lacking_causes(converted) <= lacking_causes(best_)) {
      transcript_ = std::move(smaller);
      best_ = std::move(converted);
    } else if (records.size() > 1) {
      const auto middle = std::next(records.begin(), std::ssize(records) / 2);
      remove_records({middle, records.end()});
      remove_records({records.begin(), middle});
    }
  }
  bool accept(const scenario::Scenario& candidate) {
    if (runs_left_-- <= 0 || !find_difference(candidate, transcript_).empty()) return false;
    best_.scenario = candidate;
    return true;
  }
  void remove_empty_topics() {
    std::set<std::string> written;
    for (const Record& record : transcript_.stored) written.insert(record.place.first);
    for (const auto& log : transcript_.logs) {
      if (written.contains(log.first)) continue;
      scenario::Scenario candidate = best_.scenario;
      std::erase_if(candidate.steps, [&topic = log.first](const scenario::Step& step) {
        return (step.word() == "create_topic" && text_at(step.call, "name") == topic) ||
               (step.word() == "read_records" && text_at(step.call, "topic") == topic);
      });
      accept(candidate);
    }
  }
  bool remove_options() {
    bool has_removed = false;
    for (const auto& option : transcript_.cluster) {
      scenario::Scenario candidate = best_.scenario;
      if (candidate.cluster.erase(option.key()) > 0 && accept(candidate)) has_removed = true;
    }
    return has_removed;
  }
  bool remove_clients() {
    for (const scenario::Step& start : best_.scenario.steps) {
      if (start.word() != "add_client") continue;
      const auto is_its = [name = text_at(start.call, "name")](const scenario::Step& step) {
        return text_at(step.call, step.word() == "add_client" ? "name" : "client") == name;
      };
      const auto matters = [&](const scenario::Step& step) {
        return is_its(step) && tells_cause(step) && !step.has(Trait::controls_client);
      };
      if (std::ranges::any_of(best_.scenario.steps, matters)) continue;
      scenario::Scenario candidate = best_.scenario;
      std::erase_if(candidate.steps, is_its);
      if (accept(candidate)) return true;
    }
    return false;
  }
  bool remove_steps(std::ptrdiff_t count) {
    bool has_removed = false;
    for (std::ptrdiff_t at = 0; runs_left_ > 0 && at + count <= std::ssize(best_.scenario.steps); ++at) {
      scenario::Scenario candidate = best_.scenario;
      const auto first = candidate.steps.begin() + at;
      const auto stays = [this](const scenario::Step& step) {
        return tells_cause(step) || (is_of_loss_ && is_fault_command(step.word()));
      };
      if (std::any_of(first, first + count, stays)) continue;
      candidate.steps.erase(first, first + count);
      if (!accept(candidate)) continue;
      has_removed = true;
      --at;
    }
    return has_removed;
  }

  Transcript transcript_;
  Conversion best_;
  bool is_of_loss_ = false;
  Causes causes_;
  int runs_left_ = kMostShrinkingRuns;
  bool is_cut_short_ = false;
};

// The cluster is at fault here, so the fuzzer's shrinker applies. It needs steps without expectations.
std::optional<Conversion> shrink_finding(Conversion whole, const std::string& name) {
  StatusOr<scenario::Scenario> read = scenario::parse_scenario(scenario::to_text(whole.scenario));
  if (!read.ok()) return std::nullopt;
  std::erase_if(read->steps,
                [](const scenario::Step& step) { return step.looks() || step.word() == "read_records"; });
  for (scenario::Step& step : read->steps) {
    if (std::exchange(step.expect, std::nullopt)) step.may_fail = true;
  }
  read->steps.emplace_back().call = {{"do", "judge"}};
  if (name == "history.lost") read->steps.back().call["no_loss"] = true;
  const std::string check = scenario::play(*read, scenario::Story::left_out).check;
  if (check != name && check != check_id(name)) return std::nullopt;
  whole.scenario = fuzzer::shrink(*read, check, kMostShrinkingRuns).scenario;
  whole.scenario.about = "The check " + check_title(check) + " fails.";
  return whole;
}

}  // namespace

StatusOr<Conversion> shrink(const Transcript& transcript, const traffic::History& history,
                            const Conversion& whole, const std::string& check,
                            const std::vector<std::string>& matches) {
  using Check = Question::Check;
  const std::pair<std::string, std::string> parts = absl::StrSplit(check, absl::MaxSplits(':', 1));
  const bool is_of_records = parts.first == "lost" || parts.first == "duplicate";
  std::string reason = is_of_records ? "" : ", or 'wavetank run' has none of that name";
  if (!is_of_records) {
    if (std::optional<Conversion> small = shrink_finding(whole, check)) return *std::move(small);
  } else if (!parts.second.empty() && !transcript.logs.contains(parts.second)) {
    return make_status(StatusCode::kNotFound,
                       "The recording ends without a readable topic '" + parts.second + "'.");
  } else {
    const Evidence evidence = find_evidence(
        transcript, history, {parts.first == "lost" ? Check::lost : Check::duplicate, parts.second, matches});
    if (!evidence.records.empty()) {
      RecordShrinker shrinker(transcript, whole);
      Conversion small =
          parts.first == "lost" ? shrinker.keep_loss(evidence.records) : shrinker.keep_only(evidence.records);
      small.scenario.about = evidence.sentence;
      return small;
    }
    if (!evidence.sentence.empty())
      return make_status(StatusCode::kNotFound, "Wavetank cannot tell whether the check '" + check +
                                                    "' fails: " + evidence.sentence +
                                                    ". Name one record, and then its outputs, with --match.");
    if (!evidence.acquittal.empty()) reason = ", because " + evidence.acquittal;
  }
  std::string message = "The check '" + check + "' does not fail" + reason +
                        ". A recording does not hold the checks of your test.";
  if (!find_evidence(transcript, history, {Check::lost}).records.empty()) message += " Try 'lost'.";
  if (!find_evidence(transcript, history, {Check::duplicate}).records.empty()) message += " Try 'duplicate'.";
  if (!transcript.violation.empty()) message += " Try '" + transcript.violation + "'.";
  return make_status(StatusCode::kNotFound, message);
}

}  // namespace wt::harness::convert
