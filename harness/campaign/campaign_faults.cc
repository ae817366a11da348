#include "harness/campaign/campaign_faults.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include "harness/core/text/text.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

std::string faults_text(const wt::harness::search::Trial& trial) {
  const auto append = [](std::string* out, const faults::Fault& fault) {
    *out += wt::harness::printable(fault.name());
  };
  return absl::StrCat("seed ", trial.seed, trial.faults.empty() ? ", without a fault" : ": ",
                      absl::StrJoin(trial.faults, "; ", append));
}

std::string repeat_code(const wt::harness::search::Trial& trial, const std::string& input_code) {
  const auto append = [](std::string* out, const faults::Fault& fault) {
    *out += to_string(published(fault));
  };
  return absl::StrCat("campaign.cluster.seed = ", trial.seed, trial.seed > INT64_MAX ? "U" : "",
                      "; const auto result = campaign.run_with(program, {",
                      absl::StrJoin(trial.faults, ", ", append), input_code.empty() ? "}" : "}, ", input_code,
                      ");");
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
