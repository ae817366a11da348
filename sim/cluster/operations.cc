#include "sim/cluster/operations.h"

#include <utility>

#include "sim/cluster/events.h"
#include "sim/cluster/json_fields.h"

namespace wt::cluster {
namespace {

constexpr std::size_t kKeptAnswers = 1024;
constexpr std::size_t kMostOperations = 100'000;  // some may never end

std::string pending(std::uint64_t operation) {
  json::object answer;
  answer["pending"] = operation;
  return ok_answer(answer);
}

}  // namespace

std::uint64_t Operations::begin() {
  const std::uint64_t operation = next_++;
  operations_[operation];
  if (operations_.size() > kMostOperations) operations_.erase(operations_.begin());
  return operation;
}

void Operations::finish(std::uint64_t operation, std::string answer) {
  const auto found = operations_.find(operation);
  if (found == operations_.end()) return;
  found->second.done = true;
  found->second.answer = std::move(answer);
  // Answers that nobody came for are forgotten, oldest first.
  done_.push_back(operation);
  while (done_.size() > kKeptAnswers) {
    operations_.erase(done_.front());
    done_.pop_front();
  }
  observe(kernel_, events::OperationEnd{operation});
}

std::string Operations::settle(std::uint64_t operation) {
  kernel_.run_ready();
  const auto found = operations_.find(operation);
  if (found == operations_.end() || !found->second.done) return pending(operation);
  std::string answer = std::move(found->second.answer);
  operations_.erase(found);
  std::erase(done_, operation);
  return answer;
}

bool Operations::done(std::uint64_t operation) const {
  const auto found = operations_.find(operation);
  return found == operations_.end() || found->second.done;
}

std::string Operations::look(std::uint64_t operation) const {
  const auto found = operations_.find(operation);
  if (found == operations_.end())
    return error_answer("not_found", "There is no operation " + std::to_string(operation) + ".");
  return found->second.done ? found->second.answer : pending(operation);
}

}  // namespace wt::cluster
