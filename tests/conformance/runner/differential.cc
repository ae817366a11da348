#include "tests/conformance/runner/differential.h"

#include <algorithm>
#include <set>

#include "tests/conformance/pulsar/run_commands.h"
#include "tests/conformance/runner/step_fields.h"

namespace wt::conformance {

namespace {

// What a real broker answers can depend on ids that it draws, and on how soon one part of it hears of
// another.
constexpr int kAskedAgain = 3;

std::string_view action_of(const json::value& step) {
  return text(step.get_object(), "do");
}

// Returns the command of a Pulsar step, or the method and the last word of its admin request.
std::string subject_of(const json::object& step) {
  if (const json::value* command = field(step, "send"))
    return std::string(command->as_object().begin()->key());
  const std::string request(text(step, "ask"));
  if (request.empty()) return {};
  const std::size_t last = request.find_last_of('/', request.find_last_not_of("/0123456789"));
  return request.substr(0, request.find(' ')) + " " + request.substr(last + 1, request.find('?') - last - 1);
}

// Nobody can tell when a real Pulsar has sent all that it will send, so the simulation responds first and the
// reference must repeat it. A difference counts if two runs have it at the same step.
std::vector<StepDifference> compare_commands(Row& row, Target& simulation, Target& reference,
                                             const std::function<std::string()>& next_run,
                                             std::map<std::string, int>& broken_rows) {
  for (json::value& step : row.steps()) step.as_object().erase("expect");
  const RowResult recorded = run_commands(row, simulation, {.run = next_run(), .record = true});
  if (!recorded.differences.empty())
    row.steps().resize(std::min(recorded.differences.back().step, row.steps().size()));
  std::vector<StepDifference> found = run_commands(row, reference, {.run = next_run()}).differences;
  if (found.empty()) return found;
  const std::vector<StepDifference> again = run_commands(row, reference, {.run = next_run()}).differences;
  if (again.empty()) return {};
  if (again.front().path() != found.front().path()) {
    ++broken_rows["two runs of the reference differ at different steps, in " + row.name];
    return {};
  }
  // What is left over at the end belongs to the last step.
  for (StepDifference& one : found)
    one.step = std::min(one.step, std::max<std::size_t>(row.steps().size(), 1) - 1);
  return row.steps().empty() ? std::vector<StepDifference>() : found;
}

}  // namespace

std::string kind_of(const Row& row, const StepDifference& found) {
  std::string kind(text(row.steps()[found.step].get_object(), "api"));
  if (row.cluster.pulsar) kind = subject_of(row.steps()[found.step].get_object());
  kind += " ";
  for (const char c : found.difference.path) {
    if (c < '0' || c > '9') kind += c;
  }
  return kind;
}

RowResult Differential::ask_reference(Row& row, bool record) {
  RowResult result = run_row(row, reference_, {.run = next_run_(), .record = record});
  // A row that lost steps, or ended early, may leave brokers dead that the next one needs.
  std::set<std::int64_t> dead;
  for (const json::value& step : row.steps()) {
    const std::string_view what = action_of(step);
    if (what == "crash_broker") dead.insert(number(step.get_object(), "broker", 1));
    if (what == "restart_broker" && result.differences.empty())
      dead.erase(number(step.get_object(), "broker", 1));
  }
  for (const std::int64_t broker : dead) {
    const absl::Status status = reference_.restart_broker(static_cast<int>(broker));
    if (!status.ok()) result.differences.push_back({0, {"", "broker back", std::string(status.message())}});
  }
  return result;
}

std::vector<StepDifference> Differential::compare(Row& row) {
  if (row.cluster.pulsar) {
    const absl::StatusOr<std::unique_ptr<Target>> simulated = simulation_(row.cluster);
    if (!simulated.ok()) {
      ++broken_rows_[std::string(simulated.status().message())];
      return {};
    }
    const std::size_t steps = row.steps().size();
    std::vector<StepDifference> differences =
        compare_commands(row, **simulated, reference_, next_run_, broken_rows_);
    if (row.steps().size() < steps) ++broken_rows_["the simulation cannot carry out a step"];
    compared_steps_ += row.steps().size();
    return differences;
  }
  const RowResult recorded = ask_reference(row, true);
  if (recorded.outcome == Outcome::kNotComparable) {
    ++broken_rows_[recorded.reason];
    return {};
  }
  // A step that not even the reference can carry out ends the row.
  if (!recorded.differences.empty()) {
    const StepDifference& last = recorded.differences.back();
    ++broken_rows_[last.difference.got];
    row.steps().resize(last.step);
  }
  compared_steps_ += row.steps().size();
  absl::StatusOr<std::unique_ptr<Target>> simulation = simulation_(row.cluster);
  if (!simulation.ok()) return {};
  std::vector<StepDifference> found = run_row(row, **simulation, {.run = next_run_()}).differences;
  if (found.empty()) return found;
  for (int i = 0; i < kAskedAgain && !found.empty(); ++i) {
    const std::vector<StepDifference> chance = ask_reference(row, false).differences;
    std::erase_if(found, [&](const StepDifference& one) {
      return std::any_of(chance.begin(), chance.end(),
                         [&](const StepDifference& other) { return other.path() == one.path(); });
    });
  }
  // The row may be kept, so it should not have the responses that the reference has not repeated.
  if (found.empty()) ask_reference(row, true);
  return found;
}

std::vector<StepDifference> Differential::shrink(Row& row, const std::vector<StepDifference>& found,
                                                 const StepDifference& wanted) {
  const std::string kind = kind_of(row, wanted);
  std::set<std::string> known;
  for (const StepDifference& one : found) known.insert(kind_of(row, one));
  std::vector<StepDifference> left = found;
  for (std::size_t i = row.steps().size(); i-- > 0;) {
    // Without a coordinator requests go to one or to another broker, as the names happen to fall. A pause
    // gives the step before it its time, and goes with that.
    if (action_of(row.steps()[i]) == "coordinator" || action_of(row.steps()[i]) == "sleep_ms") continue;
    Row smaller = row;
    const auto at = smaller.steps().begin() + static_cast<std::ptrdiff_t>(i);
    const bool has_pause = i + 1 < row.steps().size() && action_of(row.steps()[i + 1]) == "sleep_ms";
    smaller.steps().erase(at, at + (has_pause ? 2 : 1));
    std::vector<StepDifference> still = compare(smaller);
    std::set<std::string> kinds;
    for (const StepDifference& one : still) kinds.insert(kind_of(smaller, one));
    // What differs in another way only does so because the step is missing.
    if (!kinds.contains(kind) || !std::includes(known.begin(), known.end(), kinds.begin(), kinds.end()))
      continue;
    left = std::move(still);
    row = std::move(smaller);
  }
  return left;
}

}  // namespace wt::conformance
