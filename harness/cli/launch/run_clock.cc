#include "harness/cli/launch/run_clock.h"

#include <algorithm>
#include <fstream>

#include "harness/check/traffic/json_access.h"
#include "harness/core/runner/wall_clock.h"

namespace wt::harness::launch {
namespace {

using namespace traffic;

// Parallel runs append to one file, so each line is written at once.
void append_to_log(const std::string& log, const json::object& line) {
  std::ofstream(log, std::ios::app) << json::serialize(line) + "\n";
}

}  // namespace

StatusOr<std::unique_ptr<RunClock>> RunClock::create(const std::optional<skip::Exemptions>& skips,
                                                     const std::string& log) {
  auto clock = std::make_unique<RunClock>();
  if (!skips) return clock;
  StatusOr<std::unique_ptr<skip::Supervisor>> supervisor =
      skip::Supervisor::create(*skips, [log](const skip::Obstacle& obstacle) {
        append_to_log(log, {{"key", obstacle.key}, {"warning", obstacle.sentence}});
      });
  if (!supervisor.ok()) return supervisor.status();
  clock->log_ = log;
  clock->supervisor_ = *std::move(supervisor);
  return clock;
}

RunClock::~RunClock() {
  if (supervisor_ == nullptr) return;
  json::object line;
  line["skipped_ns"] = supervisor_->skipped_ns();
  line["culprit"] = supervisor_->culprit();
  append_to_log(log_, line);
}

std::vector<std::string> RunClock::variables() const {
  return supervisor_ == nullptr ? std::vector<std::string>() : supervisor_->variables();
}

TimeNs RunClock::now_ns() const {
  return supervisor_ == nullptr ? system_wall_clock().monotonic_ns() : supervisor_->now_ns();
}

int RunClock::pause_for(DurationNs duration_ns, const sigset_t& signals) {
  if (supervisor_ != nullptr)
    return supervisor_->run_until(now_ns() + duration_ns, signals).value_or(siginfo_t{}).si_signo;
  const timespec limit{duration_ns / kSecond_ns, duration_ns % kSecond_ns};
  return std::max(0, ::sigtimedwait(&signals, nullptr, &limit));
}

int RunClock::pause_until(DurationNs most_ns, const std::function<bool()>& is_needed,
                          const sigset_t& signals) {
  constexpr DurationNs kPollInterval_ns = 20 * kMillisecond_ns;
  if (supervisor_ == nullptr) return pause_for(kPollInterval_ns, signals);
  const TimeNs deadline_ns = saturating_add(now_ns(), std::max(most_ns, kPollInterval_ns));
  return supervisor_->run_until(deadline_ns, signals, kNever_ns, is_needed).value_or(siginfo_t{}).si_signo;
}

void RunClock::before_work() {
  if (supervisor_ != nullptr) supervisor_->correct_timeouts();
}

std::vector<std::string> ClockLog::read_news() {
  std::vector<std::string> warnings;
  std::ifstream file(path_);
  file.seekg(read_bytes_);
  for (std::string text; std::getline(file, text) && !file.eof();) {
    read_bytes_ += static_cast<std::int64_t>(text.size()) + 1;
    const json::value line = parse_or_null(text);
    skipped_ns_ = saturating_add(skipped_ns_, number_at(line, "skipped_ns"));
    if (std::string culprit = text_at(line, "culprit"); !culprit.empty()) culprit_ = std::move(culprit);
    const std::string warning = text_at(line, "warning");
    if (!warning.empty() && warned_.insert(text_at(line, "key")).second) warnings.push_back(warning);
  }
  return warnings;
}

}  // namespace wt::harness::launch
