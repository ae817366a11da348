// The part of wavetank/campaign.h that keeps programs of earlier releases compiling. Only that header
// includes it.
#pragma once

#include <ostream>
#include <type_traits>

#include "wavetank/bindings.h"

namespace wavetank {
inline namespace v1 {

namespace detail {
WAVETANK_API std::vector<sim::Fault> drawn_faults(const std::vector<sim::Fault>& candidates,
                                                  std::uint64_t seed, int most);
WAVETANK_API std::vector<std::vector<sim::Fault>> shrunk_faults(const std::vector<sim::Fault>& faults,
                                                                const std::vector<sim::Fault>& candidates);
WAVETANK_API std::string described(const sim::Fault& fault);
WAVETANK_API std::string described(const sim::Record& record);
WAVETANK_API std::string described(const sim::Failure& failure);
}  // namespace detail

// Argument-dependent lookup finds the functions below. They are templates, so that a program's own functions
// of the same names take precedence.
namespace sim {

using v1::get;

template <class>
std::vector<Fault> draw_faults(const std::vector<Fault>& candidates, std::uint64_t seed, int most) {
  return detail::drawn_faults(candidates, seed, most);
}
template <class>
std::vector<std::vector<Fault>> shrink_faults(const std::vector<Fault>& faults,
                                              const std::vector<Fault>& candidates) {
  return detail::shrunk_faults(faults, candidates);
}

template <class = void>
std::string to_string(const Fault& fault) {
  return detail::described(fault);
}
template <class = void>
std::string to_string(const Record& record) {
  return detail::described(record);
}
template <class = void>
std::string to_string(const Failure& failure) {
  return detail::described(failure);
}
template <class = void>
std::string to_string(const Result& result) {
  return result.report();
}

template <class Value>
inline constexpr bool kPrintsItself = std::is_same_v<Value, Fault> || std::is_same_v<Value, Record> ||
                                      std::is_same_v<Value, Failure> || std::is_same_v<Value, Result>;

template <class Traits, class Value, std::enable_if_t<kPrintsItself<Value>, int> = 0>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, const Value& value) {
  return out << sim::to_string(value);
}
template <class = void>
bool operator==(const Fault& a, const Fault& b) {
  return a.point == b.point && a.action == b.action && a.nth == b.nth && a.api == b.api &&
         a.error == b.error && a.delay_ms == b.delay_ms;
}
template <class = void>
bool operator!=(const Fault& a, const Fault& b) {
  return !(a == b);
}
template <class = void>
bool operator==(const Record& a, const Record& b) {
  return a.key == b.key && (a.has_key == b.has_key || !a.key.empty()) && a.value == b.value &&
         a.has_value == b.has_value && a.headers == b.headers;
}
template <class = void>
bool operator!=(const Record& a, const Record& b) {
  return !(a == b);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank

WAVETANK_BIND_ONLY(wavetank::sim::Campaign, &wavetank::sim::Campaign::cluster,
                   &wavetank::sim::Campaign::passes, &wavetank::sim::Campaign::pairs,
                   &wavetank::sim::Campaign::only, &wavetank::sim::Campaign::explain,
                   &wavetank::sim::Campaign::recording_folder);
WAVETANK_BIND_ONLY(wavetank::sim::Failure, &wavetank::sim::Failure::check, &wavetank::sim::Failure::what,
                   &wavetank::sim::Failure::faults, &wavetank::sim::Failure::run,
                   &wavetank::sim::Failure::times, &wavetank::sim::Failure::injected,
                   &wavetank::sim::Failure::repeat, &wavetank::sim::Failure::timeline,
                   &wavetank::sim::Failure::recording);
WAVETANK_BIND_ONLY(wavetank::sim::ProducerOptions, &wavetank::sim::ProducerOptions::acks,
                   &wavetank::sim::ProducerOptions::idempotent,
                   &wavetank::sim::ProducerOptions::transactional_id);
WAVETANK_BIND_ONLY(wavetank::sim::PulsarConsumerOptions, &wavetank::sim::PulsarConsumerOptions::type,
                   &wavetank::sim::PulsarConsumerOptions::schema);
WAVETANK_BIND_ONLY(wavetank::sim::PulsarProducerOptions, &wavetank::sim::PulsarProducerOptions::access_mode,
                   &wavetank::sim::PulsarProducerOptions::transactional);
WAVETANK_BIND_ONLY(wavetank::sim::Result, &wavetank::sim::Result::runs, &wavetank::sim::Result::failures,
                   &wavetank::sim::Result::unreached);
