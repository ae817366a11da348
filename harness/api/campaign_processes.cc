#include "harness/api/campaign_processes.h"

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
  if (campaign.processes == nullptr || campaign.processes->owner_ != ::getpid()) {
    campaign.processes.reset(new SharedProcesses, [](SharedProcesses* shared) {
      if (shared->owner_ == ::getpid()) delete shared;
    });
  }
  if (campaign.processes->is_borrowed_.exchange(true)) return std::make_shared<SharedProcesses>();
  return {campaign.processes.get(), [kept = campaign.processes](SharedProcesses*) {
            kept->debugged_.clear();
            kept->is_borrowed_ = false;
          }};
}

void SharedProcesses::set_debugged(const std::string& instance) {
  const std::size_t mark = instance.find('#');
  debugged_ = instance.substr(0, mark);
  debugged_number_ = 1;
  if (mark != std::string::npos && !absl::SimpleAtoi(instance.substr(mark + 1), &debugged_number_))
    throw Error(ErrorCode::invalid_argument, "Campaign::gdb must have the form NAME or NAME#NUMBER.");
}

bool SharedProcesses::has_debugged(const RunImpl& run) const {
  const std::string instance = absl::StrCat(debugged_, "#", debugged_number_);
  return std::ranges::find(run.events(), instance, &ProgramEvent::who) != run.events().end();
}

std::string difference_between(const RunImpl& first, const RunImpl& again) {
  if (first.hash() == again.hash() && first.check() == again.check()) return "";
  std::string text =
      "Played again from a new snapshot, the run went another way. The test or a process uses something that "
      "the simulation does not control: a file outside its folder, an inode number, rdrand, or what a "
      "wrapper script has computed.";
  const auto line = [](const ProgramEvent& event) { return event.who + " " + event.what; };
  const auto [one, other] = std::ranges::mismatch(first.events(), again.events(), {}, line, line);
  if (one != first.events().end()) text += "\n    first: " + line(*one);
  if (other != again.events().end()) text += "\n    again: " + line(*other);
  return text;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
