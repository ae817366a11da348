#include "harness/replay/convert/evidence.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <map>

#include "harness/replay/convert/links.h"

namespace wt::harness::convert {
namespace {

using traffic::RecordPosition;
using traffic::WrittenRecord;

Record::Content content_of(const WrittenRecord& record) {
  return {record.at.topic, record.key, record.value};
}

std::string quoted_record(const WrittenRecord& record) {
  constexpr std::size_t kLongestQuote_bytes = 40;
  const std::string value = record.readable_value();
  return "'" + absl::StrReplaceAll(absl::CHexEscape(value.substr(0, kLongestQuote_bytes)), {{"\\\"", "\""}}) +
         (value.size() > kLongestQuote_bytes ? "…'" : "'");
}

bool is_committed(const WrittenRecord* record) {
  return record->state == traffic::WriteState::committed;
}

class Inquiry {
 public:
  Inquiry(const Transcript& transcript, const traffic::History& history, const Question& question)
      : transcript_(transcript), question_(question) {
    // The history lacks what commands have written, and counts Pulsar's entries where the logs count
    // messages.
    std::map<Record::Content, const WrittenRecord*> seen;
    for (const auto* const list : {&history.records, &history.loaded}) {
      for (const WrittenRecord& record : *list) {
        seen.emplace(content_of(record), &record);
        if (!is_committed(&record)) records_[record.at.topic].push_back(record);
      }
    }
    for (const auto& [topic, log] : transcript.logs) {
      for (const Record& record : log) {
        const auto known = seen.find(record.content());
        WrittenRecord& one =
            records_[topic].emplace_back(known == seen.end() ? WrittenRecord() : *known->second);
        one.at = {topic, record.place.second, record.offset};
        one.key = record.key;
        one.value = record.value;
        one.state = traffic::WriteState::committed;
      }
    }
    for (const traffic::Delivery& delivery : history.deliveries) {
      ++deliveries_[delivery.at];
      first_reactions_.try_emplace(delivery.at.topic, delivery.next_request);
    }
    std::set<traffic::ClientRequest::WriteId> sent;
    has_resend_ = std::ranges::any_of(history.requests, [&sent](const traffic::ClientRequest& request) {
      const auto write = request.write_id();
      return write && !sent.insert(*write).second;
    });
  }

  Evidence run() {
    // Later matches name outputs, which may rightly be absent.
    const auto has_named = [this](const auto& topic) {
      return std::ranges::any_of(
          topic.second, [this](const WrittenRecord& one) { return matches(one, question_.matches.front()); });
    };
    if (!question_.matches.empty() && std::ranges::none_of(records_, has_named))
      return {{}, "no record matches '" + question_.matches.front() + "'"};
    Evidence found;
    for (const auto& [topic, records] : records_) {
      if (found.records.empty()) found = examine_input(topic);
    }
    if (question_.check == Question::Check::duplicate) {
      if (Evidence copies = find_copies(); !copies.records.empty()) return copies;
    }
    return found.records.empty() ? Evidence{{}, doubt_, why_no_loss()} : found;
  }

 private:
  // An input with all records that stem from it.
  struct Family {
    RecordList copies;  // The input, and others of its topic with the same key and value.
    RecordList outputs;
  };

  static bool matches(const WrittenRecord& record, const std::string& match) {
    const auto has_it = [&match](const std::optional<std::string>& text) {
      return text && text->find(match) != std::string::npos;
    };
    return has_it(record.key) || has_it(record.value) || has_it(record.key_json) ||
           has_it(record.value_json) ||
           match == absl::StrCat(record.at.topic, "-", record.at.partition, "@", record.at.offset);
  }
  bool is_named(const WrittenRecord& record) const {
    return std::ranges::any_of(question_.matches,
                               [&record](const std::string& match) { return matches(record, match); });
  }

  std::string why_no_loss() const {
    if (question_.check != Question::Check::lost) return "";
    if (has_input_ && unconsumed_.empty()) return "each consumed record that was examined has an output";
    const std::string of_topic = question_.topic.empty() ? "" : " of " + question_.topic;
    return (has_input_ ? unconsumed_ + " has no output, but was not" : "no record" + of_topic + " was") +
           " consumed. That takes a committed offset beyond it, or a subscription without a backlog, at the "
           "end "
           "of the recording";
  }

  bool is_consumed(const RecordPosition& at) const {
    const auto has_passed = [&at, place = Place(at.topic, at.partition)](const auto& group) {
      return group.second.contains(place) && group.second.at(place) > at.offset;
    };
    const auto is_drained = [&at](const auto& one) { return one.first.first == at.topic && one.second == 0; };
    return std::ranges::any_of(transcript_.offsets, has_passed) ||
           std::ranges::any_of(transcript_.backlogs, is_drained);
  }

  // Returns the records of a topic that can be reactions to the input topic.
  RecordList reactions(const std::string& input, const std::vector<WrittenRecord>& records) const {
    const auto first = first_reactions_.find(input);
    RecordList list;
    for (const WrittenRecord& record : records) {
      if (!record.request || first == first_reactions_.end() || *record.request >= first->second)
        list.push_back(&record);
    }
    return list;
  }

  // Fills the families, and returns why they may be incomplete.
  std::string trace(const std::string& topic, std::vector<Family>& families) {
    RecordList inputs;
    for (const Family& family : families) inputs.push_back(family.copies.front());
    std::string doubt;
    bool has_others = false;
    bool has_links = false;
    for (const auto& [other, records] : records_) {
      has_others = has_others || (other != topic && !records.empty());
      const RecordList outputs = other == topic ? RecordList() : reactions(topic, records);
      if (outputs.empty()) continue;
      const Links links = find_links(inputs, outputs);
      for (const auto& [output, input] : links.input_of) {
        families[input].outputs.push_back(outputs[output]);
        sources_[content_of(*outputs[output])] = families[input].copies;
      }
      has_links = has_links || links.doubt.empty();
      if (!links.doubt.empty() && doubt.empty())
        doubt = absl::StrCat("the records of ", other, " cannot be traced to those of ", topic, ", because ",
                             links.doubt);
    }
    // All other records came first, so this topic is where a pipeline ends.
    if (has_others && !has_links && doubt.empty()) families.clear();
    return doubt;
  }

  Evidence examine_input(const std::string& topic) {
    std::map<Record::Content, std::size_t> places;
    std::vector<Family> families;
    bool is_input = false;
    for (const WrittenRecord& record : records_.at(topic)) {
      if (!is_committed(&record)) continue;
      is_input = is_input || is_consumed(record.at);
      const auto [place, is_new] = places.emplace(content_of(record), families.size());
      if (is_new) families.emplace_back();
      families[place->second].copies.push_back(&record);
    }
    const bool is_loss = question_.check == Question::Check::lost;
    if (!is_input || (is_loss && !question_.topic.empty() && topic != question_.topic)) return {};
    has_input_ = true;
    std::string doubt = trace(topic, families);
    // The service may write to a database, of which a recording knows nothing.
    if (is_loss && records_.size() == 1 && transcript_.logs.size() == 1)
      doubt = absl::StrCat("the run has no topic besides ", topic, " in which an output could be missing");
    if (!question_.matches.empty()) {
      doubt.clear();
      keep_named(topic, families);
    }
    if (doubt_.empty()) doubt_ = doubt;
    for (const Family& family : families) {
      if (!is_consumed(family.copies.front()->at)) {
        if (unconsumed_.empty() && !loss_of(family, doubt).empty())
          unconsumed_ = "the record " + quoted_record(*family.copies.front()) + " of " + topic;
        continue;
      }
      const std::string finding = is_loss ? loss_of(family, doubt) : duplicate_of(family);
      if (finding.empty()) continue;
      Evidence evidence{
          {content_of(*family.copies.front())},
          absl::StrCat("The record ", quoted_record(*family.copies.front()), " of ", topic, finding)};
      for (const WrittenRecord* const output : family.outputs) evidence.records.insert(content_of(*output));
      if (is_loss) add_failed_outputs(topic, families, family, evidence);
      return evidence;
    }
    return {};
  }

  // No topic has the outputs whose sends have failed, but they tell which fault has caused the loss.
  void add_failed_outputs(const std::string& topic, const std::vector<Family>& families, const Family& lost,
                          Evidence& evidence) const {
    std::map<std::string, std::vector<WrittenRecord>> failed;  // by topic
    const auto add = [&failed](const Action& send) {
      for (const Record& record : send.records) {
        WrittenRecord& one = failed[record.place.first].emplace_back();
        one.at = {record.place.first, record.place.second, -1};
        one.key = record.key;
        one.value = record.value;
      }
    };
    for (const Action& action : transcript_.actions) {
      if (!action.error.empty()) add(action);
    }
    for (const auto& [fault, send] : transcript_.abandoned_sends) add(send);
    RecordList inputs;
    for (const Family& family : families) inputs.push_back(family.copies.front());
    for (const auto& [other, records] : failed) {
      if (other == topic) continue;
      RecordList outputs = records_.contains(other) ? reactions(topic, records_.at(other)) : RecordList();
      for (const WrittenRecord& record : records) outputs.push_back(&record);
      for (const auto& [output, input] : find_links(inputs, outputs).input_of) {
        if (&families[input] == &lost) evidence.records.insert(content_of(*outputs[output]));
      }
    }
  }

  // The user's word counts as a link.
  void keep_named(const std::string& topic, std::vector<Family>& families) {
    std::erase_if(families, [this](const Family& one) {
      return std::ranges::none_of(one.copies, [this](const WrittenRecord* copy) {
        return matches(*copy, question_.matches.front());
      });
    });
    if (families.size() > 1) {
      doubt_ =
          absl::StrCat("'", question_.matches.front(), "' matches ", families.size(), " records of ", topic);
      families.clear();
    }
    if (families.empty()) return;
    RecordList& outputs = families.front().outputs;
    for (const auto& [other, records] : records_) {
      for (const WrittenRecord* const record : other == topic ? RecordList() : reactions(topic, records)) {
        if (is_named(*record) && std::ranges::count(outputs, record) == 0) outputs.push_back(record);
      }
    }
  }

  static std::string loss_of(const Family& family, const std::string& doubt) {
    if (!doubt.empty() || std::ranges::any_of(family.outputs, is_committed)) return "";
    return " is consumed, and no other topic gets it.";
  }

  std::string duplicate_of(const Family& family) {
    std::map<std::string, std::size_t> counts;
    for (const WrittenRecord* const output : family.outputs)
      counts[output->at.topic] += is_committed(output) ? 1 : 0;
    for (const auto& [output, count] : counts) {
      if (count <= family.copies.size() || (!question_.topic.empty() && output != question_.topic)) continue;
      const WrittenRecord& input = *family.copies.front();
      const auto delivered = deliveries_.find(input.at);
      // A service may make several records of one. They are copies only if it has had the input again.
      if (!question_.matches.empty() || (delivered != deliveries_.end() && delivered->second > 1))
        return " reaches " + output + " more than once.";
      if (doubt_.empty())
        doubt_ = absl::StrCat(output, " has ", count, " records that stem from ", quoted_record(input),
                              ", which was delivered only once");
    }
    return "";
  }

  Evidence find_copies() {
    const bool was_repeated =
        has_resend_ || std::ranges::any_of(deliveries_, [](const auto& one) { return one.second > 1; });
    for (const auto& [topic, records] : records_) {
      if (!question_.topic.empty() && topic != question_.topic) continue;
      std::map<Record::Content, std::size_t> counts;
      for (const WrittenRecord& record : records) counts[content_of(record)] += is_committed(&record) ? 1 : 0;
      for (const WrittenRecord& record : records) {
        const Record::Content content = content_of(record);
        const auto source = sources_.find(content);
        const RecordList inputs = source == sources_.end() ? RecordList() : source->second;
        const bool is_meant =
            is_named(record) ||
            std::ranges::any_of(inputs, [this](const WrittenRecord* one) { return is_named(*one); });
        if (counts[content] < 2 || (!question_.matches.empty() && !is_meant)) continue;
        // Different inputs can have equal outputs.
        if (has_input_ && inputs.empty() && record.request && !was_repeated && !is_meant) {
          if (doubt_.empty())
            doubt_ = absl::StrCat(topic, " has ", quoted_record(record),
                                  " more than once, but nothing was delivered or sent again");
          continue;
        }
        Evidence evidence{{content},
                          "The record " + quoted_record(record) + " is in " + topic + " more than once."};
        // An input that was delivered once has no part in a producer's retry.
        if (has_resend_ && inputs.size() == 1 && deliveries_[inputs.front()->at] == 1) return evidence;
        for (const WrittenRecord* const input : inputs) evidence.records.insert(content_of(*input));
        for (const auto& [output, copies] : sources_) {
          if (content_of(*copies.front()) == content || (!inputs.empty() && copies.front() == inputs.front()))
            evidence.records.insert(output);
        }
        return evidence;
      }
    }
    return {};
  }

  const Transcript& transcript_;
  const Question& question_;
  std::map<std::string, std::vector<WrittenRecord>> records_;  // by topic
  std::map<RecordPosition, int> deliveries_;
  std::map<std::string, std::size_t> first_reactions_;  // By topic, the first request after a delivery.
  std::map<Record::Content, RecordList> sources_;       // the input of each output, with its copies
  bool has_resend_ = false;
  bool has_input_ = false;
  std::string doubt_;
  std::string unconsumed_;  // The first input that lacks both an output and a commit.
};

}  // namespace

Evidence find_evidence(const Transcript& transcript, const traffic::History& history,
                       const Question& question) {
  return Inquiry(transcript, history, question).run();
}

}  // namespace wt::harness::convert
