#include "harness/replay/convert/causes.h"

#include <algorithm>

namespace wt::harness::convert {
namespace {

using ActionAt = std::list<Action>::iterator;

// An operation that was refused, or the hit that has struck an abandoned send.
struct Failure {
  ActionAt at;
  const Action* operation = nullptr;
};

const Record* record_among(const Action& action, const std::set<Record::Content>& contents) {
  const auto found = std::ranges::find_if(
      action.records, [&contents](const Record& record) { return contents.contains(record.content()); });
  return found == action.records.end() ? nullptr : &*found;
}

std::vector<Failure> failures_between(ActionAt from, ActionAt to, const Transcript& transcript) {
  std::vector<Failure> failures;
  for (; from != to; ++from) {
    if (!from->error.empty()) failures.push_back({from, &*from});
    if (from->kind == Action::Kind::hit && transcript.abandoned_sends.contains(*from->needs))
      failures.push_back({from, &transcript.abandoned_sends.at(*from->needs)});
  }
  return failures;
}

// The failed sends of the record's own outputs are the causes. Without any, each failure counts while the
// service has the record, or else each later one, because a service may commit before it works.
std::vector<Failure> suspects(const std::set<Record::Content>& lost, Transcript& transcript) {
  std::list<Action>& actions = transcript.actions;
  const auto delivery = std::ranges::find_if(actions, [&lost](const Action& action) {
    return (action.kind == Action::Kind::poll || text_at(action.call, "do") == "poll") &&
           record_among(action, lost) != nullptr;
  });
  if (delivery == actions.end()) return failures_between(actions.begin(), actions.end(), transcript);
  std::vector<Failure> later = failures_between(delivery, actions.end(), transcript);
  std::vector<Failure> own = later;
  std::erase_if(own, [&lost](const Failure& one) { return record_among(*one.operation, lost) == nullptr; });
  if (!own.empty()) return own;
  const Record& input = *record_among(*delivery, lost);
  const auto commit = std::find_if(delivery, actions.end(), [&input](const Action& action) {
    return action.kind == Action::Kind::commit && action.error.empty() && action.place == input.place &&
           action.offset > input.offset;
  });
  std::vector<Failure> meanwhile = failures_between(delivery, commit, transcript);
  return meanwhile.empty() ? later : meanwhile;
}

// The send gets a client of its own, which can go without taking the transaction or the later sends along.
void add_abandoned(const Failure& failure, const Record& record, Transcript& transcript) {
  Action send = *failure.operation;
  Client sender = transcript.clients[*send.client];
  for (const char* option : {"transactional_id", "transaction_timeout_ms", "access_mode"})
    sender.options.erase(option);
  send.client = transcript.clients.size();
  transcript.clients.push_back(std::move(sender));
  transcript.untranslated.erase(abandoned_send_note(record.place.first));
  send.transaction.clear();
  send.records = {record};
  send.held_by.reset();
  send.stays_whole = false;
  send.has_effect = send.is_abandoned = true;
  transcript.actions.insert(std::next(failure.at), std::move(send));
}

}  // namespace

std::string abandoned_send_note(const std::string& topic) {
  return "A send to " + topic +
         " is left out, because it was never acknowledged and its records cannot be read at the end.";
}

Causes keep_causes_of_loss(const std::set<Record::Content>& lost, Transcript& transcript) {
  Causes causes;
  for (const Failure& failure : suspects(lost, transcript)) {
    const Action& operation = *failure.operation;
    // One record suffices for a fault to strike, and one of the attempts to send it shows the fault.
    if (!operation.records.empty()) {
      const Record* const own = record_among(operation, lost);
      const bool is_hit = failure.at->kind == Action::Kind::hit;
      const Record& record = own == nullptr ? operation.records.front() : *own;
      if (!causes.records.insert(record.content()).second || (is_hit && !record.value)) continue;
      if (is_hit) add_abandoned(failure, record, transcript);
      causes.has_abandoned_send = causes.has_abandoned_send || is_hit;
    }
    if (operation.needs) causes.details.insert(*operation.needs);
  }
  return causes;
}

}  // namespace wt::harness::convert
