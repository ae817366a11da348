#include "sim/broker/border.h"

#include "sim/kernel/finding.h"
#include "sim/kernel/warnings.h"

namespace wt::broker {

Status check_interop(std::string_view name) {
  if (name.empty() || name == "unified" || name == "kop") return ok_status();
  return make_status(StatusCode::kInvalidArgument,
                     "'interop' is unified or kop, not '" + std::string(name) + "'.");
}

Border::Border(Kernel& kernel, std::string_view interop)
    : kernel_(kernel), is_chosen_(!interop.empty()), is_kop_(interop == "kop") {}

bool Border::wants_warning(std::string_view rule, config::Reach reach) const {
  const bool is_accepted = is_chosen_ && !(is_kop_ && reach == config::Reach::passes_unlike_kop);
  return !is_accepted && silences_ == 0 && !warned_.contains(rule);
}

void Border::warn(std::string_view rule, config::Reach reach, const std::string& fact) {
  using config::Reach;
  WT_INVARIANT(reach != Reach::none && reach != Reach::binds, "border.reach",
               "a client has passed the rule " + std::string(rule) + ", whose row says that none can");
  if (!wants_warning(rule, reach)) return;
  warned_.emplace(rule);
  const char* advice = " Set the option interop to kop to follow KoP, or to unified to end this warning.";
  if (reach == Reach::passes)
    advice = " It is the same on KoP. Set the option interop to kop or unified to end this warning.";
  if (reach == Reach::passes_unlike_kop) {
    advice =
        " KoP would apply that rule, which Wavetank does not imitate. Set the option interop to unified to "
        "end this warning.";
  }
  wt::warn(kernel_, WarningKind::interop, std::string(kInteropWarningPrefix).append(rule), fact + advice);
}

void Border::warn_of_ursa(std::string_view feature, const std::string& fact) {
  const std::string name = std::string(kUrsaWarningPrefix).append(feature);
  if (silences_ > 0 || !warned_.insert(name).second) return;
  wt::warn(kernel_, WarningKind::interop, name,
           fact + " StreamNative documents that its Ursa engine does not support that.");
}

}  // namespace wt::broker
