#include "harness/campaign/campaign_processes.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <mutex>

namespace wavetank {
inline namespace v1 {
namespace sim {

std::shared_ptr<SharedProcesses> SharedProcesses::borrow(const Campaign& campaign) {
  static std::mutex mutex;
  const std::lock_guard<std::mutex> lock(mutex);
  // A forked child must neither use nor end the processes of its parent.
  if (campaign.processes == nullptr || campaign.processes->owner_ != wt::harness::process_id()) {
    campaign.processes.reset(new SharedProcesses, [](SharedProcesses* shared) {
      if (shared->owner_ == wt::harness::process_id()) delete shared;
    });
  }
  const TimePoint date = campaign.cluster.date.value_or(campaign.date);
  if (campaign.processes->is_borrowed_.exchange(true)) {
    auto temporary = std::make_shared<SharedProcesses>();
    temporary->date = date;
    temporary->set_isolated(campaign.isolated);
    return temporary;
  }
  if (std::exchange(campaign.processes->date, date) != date) campaign.processes->preparations.clear();
  campaign.processes->set_isolated(campaign.isolated);
  return {campaign.processes.get(), [kept = campaign.processes](SharedProcesses*) {
            kept->debugged_.clear();
            kept->is_borrowed_ = false;
          }};
}

std::unique_ptr<RunProcesses::Cache>& SharedProcesses::snapshots() {
  return snapshots_[wt::harness::process_id()];
}

void SharedProcesses::set_isolated(bool is_isolated) {
  if (sandbox.is_isolated == is_isolated) return;
  preparations.clear();
  sandbox = {};
  if (!is_isolated) return;
  if (!sandbox_folder_) sandbox_folder_.emplace("campaign");
  if (!sandbox_folder_->exists())
    throw Error(ErrorCode::invalid_argument, "Campaign::isolated needs a temporary folder. Set TMPDIR.");
  sandbox = {sandbox_folder_->path(), std::filesystem::current_path().string(), {}, true};
}

void SharedProcesses::clear_snapshots() {
  if (snapshots() != nullptr) snapshots()->clear();
}

void SharedProcesses::set_debugged(const std::string& instance) {
  const std::size_t mark = instance.find('#');
  debugged_ = instance.substr(0, mark);
  debugged_number_ = 1;
  if (mark != std::string::npos && !absl::SimpleAtoi(instance.substr(mark + 1), &debugged_number_))
    throw Error(ErrorCode::invalid_argument, "Campaign::gdb must have the form NAME or NAME#NUMBER.");
}

bool SharedProcesses::has_debugged(const std::vector<ProgramEvent>& events) const {
  const std::string instance = absl::StrCat(debugged_, "#", debugged_number_);
  return std::ranges::find(events, instance, &ProgramEvent::who) != events.end();
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
