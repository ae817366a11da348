#include "harness/cli/periodic_save.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/runner/session_core.h"
#include "harness/core/text/text.h"
#include "sim/cluster/dump/restart.h"

namespace wt::harness::cli {
namespace {

constexpr std::chrono::seconds kShortestSavePause(1);
constexpr std::chrono::seconds kLongestSavePause(30);
constexpr int kPausePerSaveTime = 4;
// A change of leader fails a save too, and is not worth a warning.
constexpr int kFailedSavesToTell = 3;

}  // namespace

PeriodicSave::PeriodicSave(DumpFile& file, PostToCore post)
    : file_(file), post_(std::move(post)), next_look_(Clock::now() + kShortestSavePause) {
  ask_for_revision();
  saved_ = std::exchange(reply_, nullptr);
}

PeriodicSave::~PeriodicSave() {
  if (descriptor_ >= 0) file_.end(descriptor_, false).IgnoreError();
}

bool PeriodicSave::step() {
  if (reply_ == nullptr && Clock::now() >= next_look_) {
    begun_ = Clock::now();
    ask_for_revision();
  }
  if (reply_ != nullptr && reply_->is_ready.load()) {
    const std::shared_ptr<Reply> reply = std::exchange(reply_, nullptr);
    if (descriptor_ < 0) {
      take_revision(reply->revision);
    } else {
      take_page(reply->page);
    }
  }
  return reply_ != nullptr;
}

void PeriodicSave::ask_for_revision() {
  reply_ = std::make_shared<Reply>();
  post_([reply = reply_](SessionCore& core) {
    if (!core.simulated().kernel().finding())
      reply->revision = cluster::dump::data_revision(core.simulated().cluster());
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

void PeriodicSave::take_revision(std::optional<std::uint64_t> revision) {
  if (!revision) return rest("The data cannot be saved while a partition has no working leader.");
  if (revision == saved_->revision) return rest("");
  const StatusOr<int> descriptor = file_.begin();
  if (!descriptor.ok()) return rest(std::string(message_of(descriptor.status())));
  descriptor_ = *descriptor;
  saving_revision_ = revision;
  ask_for_page(R"("restart":true)");
}

void PeriodicSave::take_page(const std::string& response) {
  std::uint64_t written_bytes = 0;
  const cluster::json::object page = write_page(descriptor_, file_.name(), response, written_bytes);
  if (page.contains("transfer"))
    return ask_for_page(absl::StrCat(R"("transfer":)", json_access::number_at(page, "transfer")));
  std::string problem = error_message_in(page);
  const Status ended = file_.end(std::exchange(descriptor_, -1), problem.empty());
  if (problem.empty()) problem = message_of(ended);
  if (problem.empty()) saved_->revision = saving_revision_;
  rest(problem);
}

void PeriodicSave::rest(const std::string& problem) {
  const Clock::time_point now = Clock::now();
  next_look_ = now + std::clamp<Clock::duration>((now - begun_) * kPausePerSaveTime, kShortestSavePause,
                                                 kLongestSavePause);
  if (problem.empty()) {
    if (std::exchange(failures_, 0) >= kFailedSavesToTell)
      std::fprintf(stderr, "wavetank: note: %s is up to date again.\n", printable(file_.name()).c_str());
  } else if (++failures_ == kFailedSavesToTell) {
    std::fprintf(stderr, "wavetank: warning: %s Saving will be tried again.\n", printable(problem).c_str());
  }
}

}  // namespace wt::harness::cli
