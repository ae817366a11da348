#include "sim/controller/cidr.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace wt::controller {
namespace {

using Parts = std::vector<absl::string_view>;

constexpr std::uint32_t kIpv4Bits = 32;
constexpr std::uint32_t kIpv6Bits = 128;
constexpr std::size_t kIpv6Groups = 8;

std::optional<std::uint32_t> decimal_up_to(absl::string_view text, std::uint32_t most) {
  std::uint32_t number = 0;
  if (text.size() > 3 || !std::ranges::all_of(text, absl::ascii_isdigit) ||
      !absl::SimpleAtoi(text, &number) || number > most)
    return std::nullopt;
  return number;
}

std::optional<std::uint32_t> ipv4_address(absl::string_view text) {
  const Parts parts = absl::StrSplit(text, '.');
  if (parts.size() != 4) return std::nullopt;
  std::uint32_t address = 0;
  for (const absl::string_view part : parts) {
    const std::optional<std::uint32_t> byte = decimal_up_to(part, 255);
    if (!byte) return std::nullopt;
    address = address << 8 | *byte;
  }
  return address;
}

bool is_ipv6_address(absl::string_view text) {
  const Parts halves = absl::StrSplit(text, "::");
  std::size_t groups = 0;
  for (const absl::string_view half : halves) {
    if (half.empty()) continue;
    for (const absl::string_view group : absl::StrSplit(half, ':')) {
      if (group.empty() || group.size() > 4 || !std::ranges::all_of(group, absl::ascii_isxdigit))
        return false;
      ++groups;
    }
  }
  return halves.size() == 1 ? groups == kIpv6Groups : halves.size() == 2 && groups < kIpv6Groups;
}

std::pair<absl::string_view, absl::string_view> network_and_prefix(std::string_view range) {
  return absl::StrSplit(absl::string_view(range.data(), range.size()), absl::MaxSplits('/', 1));
}

}  // namespace

bool is_valid_cidr(std::string_view range) {
  const auto [network, prefix] = network_and_prefix(range);
  if (ipv4_address(network)) return decimal_up_to(prefix, kIpv4Bits).has_value();
  return is_ipv6_address(network) && decimal_up_to(prefix, kIpv6Bits).has_value();
}

bool cidr_contains(std::string_view range, std::string_view address) {
  const auto [network, prefix] = network_and_prefix(range);
  const std::optional<std::uint32_t> bits = decimal_up_to(prefix, kIpv4Bits);
  if (!bits) return false;
  const std::optional<std::uint32_t> first = ipv4_address(network);
  const std::optional<std::uint32_t> client = ipv4_address({address.data(), address.size()});
  return first && client && std::uint64_t{*first ^ *client} >> (kIpv4Bits - *bits) == 0;
}

}  // namespace wt::controller
