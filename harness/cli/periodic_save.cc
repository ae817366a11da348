#include "harness/cli/periodic_save.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/runner/session_core.h"
#include "harness/core/text/text.h"
#include "harness/host/system/data_files.h"

namespace wt::harness::cli {
namespace {

constexpr std::chrono::seconds kShortestSavePause(1);
constexpr std::chrono::seconds kLongestSavePause(30);
constexpr int kPausePerSaveTime = 4;
// A change of leader fails a save too, and is not worth a warning.
constexpr int kFailedSavesToTell = 3;
// A save of this size is quick, so that every pause of the clients is worth one.
constexpr std::int64_t kSmallSave_bytes = std::int64_t{8} << 20;
constexpr std::int64_t kFilePerKeptSize = 4;

}  // namespace

PeriodicSave::PeriodicSave(DataJournal& journal, PostToCore post)
    : journal_(journal), post_(std::move(post)), next_look_(Clock::now() + kShortestSavePause) {}

PeriodicSave::~PeriodicSave() {
  if (descriptor_ >= 0) journal_.end_save(descriptor_, false).IgnoreError();
}

bool PeriodicSave::step() {
  if (reply_ == nullptr && Clock::now() >= next_look_ && journal_.sizes().appended_bytes > 0) {
    begun_ = Clock::now();
    ask_for_size();
  }
  if (reply_ != nullptr && reply_->is_ready.load()) {
    const std::shared_ptr<Reply> reply = std::exchange(reply_, nullptr);
    if (descriptor_ >= 0) {
      take_page(reply->page);
    } else if (is_due(reply->kept_bytes)) {
      begin_save();
    } else {
      next_look_ = Clock::now() + kShortestSavePause;
    }
  }
  return reply_ != nullptr;
}

void PeriodicSave::ask_for_size() {
  reply_ = std::make_shared<Reply>();
  post_([reply = reply_](SessionCore& core) {
    if (!core.simulated().kernel().finding())
      reply->kept_bytes = cluster::dump::kept_bytes(core.simulated().cluster());
    reply->is_ready.store(true);
  });
}

void PeriodicSave::ask_for_page(const std::string& fields) {
  reply_ = std::make_shared<Reply>();
  post_([reply = reply_, request = R"({"do":"dump",)" + fields + "}"](SessionCore& core) {
    core.execute(request, kCallWait_ns, [reply](std::string response) {
      reply->page = std::move(response);
      reply->is_ready.store(true);
    });
  });
}

// The cost of all saves stays in proportion to what clients have written.
bool PeriodicSave::is_due(std::int64_t kept_bytes) {
  const auto [saved_bytes, appended_bytes] = journal_.sizes();
  const bool is_idle = appended_bytes == std::exchange(last_appended_bytes_, appended_bytes);
  const bool is_worth_it = saved_bytes < kSmallSave_bytes || appended_bytes > saved_bytes / kFilePerKeptSize;
  const bool is_bloated = saved_bytes + appended_bytes > kFilePerKeptSize * (kept_bytes + kSmallSave_bytes);
  return is_worth_it && (is_idle || is_bloated);
}

void PeriodicSave::begin_save() {
  const StatusOr<int> descriptor = journal_.begin_save();
  if (!descriptor.ok()) return rest(std::string(message_of(descriptor.status())));
  descriptor_ = *descriptor;
  ask_for_page(R"("restart":true)");
}

void PeriodicSave::take_page(const std::string& response) {
  std::uint64_t written_bytes = 0;
  const cluster::json::object page = write_page(descriptor_, journal_.file().name(), response, written_bytes);
  if (page.contains("transfer"))
    return ask_for_page(absl::StrCat(R"("transfer":)", json_access::number_at(page, "transfer")));
  const std::string problem = error_message_in(page);
  const Status ended = journal_.end_save(std::exchange(descriptor_, -1), problem.empty());
  rest(problem.empty() ? std::string(message_of(ended)) : problem);
}

void PeriodicSave::rest(const std::string& problem) {
  const Clock::time_point now = Clock::now();
  next_look_ = now + std::clamp<Clock::duration>((now - begun_) * kPausePerSaveTime, kShortestSavePause,
                                                 kLongestSavePause);
  if (problem.empty()) {
    if (std::exchange(failures_, 0) >= kFailedSavesToTell)
      std::fprintf(stderr, "wavetank: note: %s can be saved again.\n",
                   printable(journal_.file().name()).c_str());
  } else if (++failures_ == kFailedSavesToTell) {
    std::fprintf(stderr, "wavetank: warning: %s The file has all data, but grows until a save succeeds.\n",
                 printable(problem).c_str());
  }
}

}  // namespace wt::harness::cli
