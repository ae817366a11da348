#include "sim/kernel/warnings.h"

#include <utility>

#include "sim/kernel/kernel.h"

namespace wt {
namespace {

// Cuts at a character boundary, because the text goes into JSON.
std::string bounded(std::string_view text) {
  if (text.size() <= Warnings::kMaxText_bytes) return std::string(text);
  std::size_t size = Warnings::kMaxText_bytes;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) --size;
  return std::string(text.substr(0, size)) + "…";
}

}  // namespace

void Warnings::add(std::string_view name, std::string_view message, TimeNs now_ns, bool refused) {
  Warning warning{bounded(name), bounded(message), now_ns, 1};
  if (strict_ && !refused) {
    ++failures_;
    last_failure_ = warning.message;
  }
  count(std::move(warning));
}

void Warnings::add_difference(std::string_view name, std::string_view message, TimeNs now_ns) {
  count({.name = bounded(name),
         .message = bounded(message),
         .time_ns = now_ns,
         .count = 1,
         .has_spared_client = true});
}

void Warnings::count(Warning warning) {
  if (all_.size() >= kMaxNames && !index_by_name_.contains(warning.name)) {
    warning.name = kOverflowName;
    warning.has_spared_client = false;
    warning.message = "There are more than " + std::to_string(kMaxNames) +
                      " different warnings. The rest are only counted.";
  }
  const auto [entry, is_new] = index_by_name_.try_emplace(warning.name, all_.size());
  if (!is_new) {
    ++all_[entry->second].count;
    return;
  }
  all_.push_back(std::move(warning));
  for (const auto& observer : observers_) observer.second(all_.back());
}

std::uint64_t Warnings::observe(std::function<void(const Warning&)> observer) {
  for (const Warning& warning : all_) observer(warning);
  observers_.emplace(next_observer_, std::move(observer));
  return next_observer_++;
}

void warn(Kernel& kernel, std::string_view name, std::string_view message) {
  kernel.warnings().add(name, message, kernel.now(), false);
}

Status warn_or_refuse(Kernel& kernel, std::string_view name, std::string_view message) {
  Warnings& warnings = kernel.warnings();
  warnings.add(name, message, kernel.now(), warnings.strict());
  return warnings.strict() ? make_status(StatusCode::kInvalidArgument, strict_refusal(message)) : ok_status();
}

std::string strict_refusal(std::string_view message) {
  return std::string(message) + " Strict mode makes this an error.";
}

}  // namespace wt
