#include "sim/kernel/warnings.h"

#include <array>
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

constexpr std::array kSeverities = {
#define WT_WARNING(kind, severity) WarningSeverity::severity,
#include "sim/kernel/warnings.inc"
};

}  // namespace

std::string Warnings::error_of(WarningKind kind, std::string_view message) const {
  const WarningSeverity severity = kSeverities.at(static_cast<std::size_t>(kind));
  if (severity == WarningSeverity::error) return bounded(message);
  return severity == WarningSeverity::warning && strict_ ? strict_refusal(bounded(message)) : "";
}

void Warnings::add(WarningKind kind, std::string_view name, std::string_view message, TimeNs now_ns) {
  if (std::string error = error_of(kind, message); !error.empty()) {
    ++failures_;
    last_failure_ = std::move(error);
  }
  count(kind, name, message, now_ns);
}

Status Warnings::add_or_refuse(WarningKind kind, std::string_view name, std::string_view message,
                               TimeNs now_ns) {
  count(kind, name, message, now_ns);
  const std::string error = error_of(kind, message);
  return error.empty() ? ok_status() : make_status(StatusCode::kInvalidArgument, error);
}

void Warnings::count(WarningKind kind, std::string_view name, std::string_view message, TimeNs now_ns) {
  Warning warning{bounded(name), bounded(message), now_ns, 1, kind == WarningKind::difference};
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

void warn(Kernel& kernel, WarningKind kind, std::string_view name, std::string_view message) {
  kernel.warnings().add(kind, name, message, kernel.now());
}

Status warn_or_refuse(Kernel& kernel, WarningKind kind, std::string_view name, std::string_view message) {
  return kernel.warnings().add_or_refuse(kind, name, message, kernel.now());
}

void warn_of_difference(Kernel& kernel, const std::string& name, std::string_view message) {
  warn(kernel, WarningKind::difference, "difference." + name, message);
}

std::string strict_refusal(std::string_view message) {
  return std::string(message) + " Strict mode makes this an error.";
}

}  // namespace wt
