// Whose Fetch it is, as far as the traffic tells.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace wt::traffic {

// Among the rivals of a reader, this stands for every group, because evidence has been dropped at a limit.
inline constexpr std::string_view kAnyGroup = "\x01 any group";

// One Kafka consumer in one partition, over all its connections.
struct Reader {
  std::string client;
  std::string group{};  // It is empty for a consumer without a group, and for one that has rivals.
  // The groups that fit, if there are several. An empty name stands for a consumer without a group.
  std::vector<std::string> rivals{};
  std::uint64_t origin = 0;  // Its first connection tells it from others with its client id.

  bool is_certain() const noexcept { return rivals.empty(); }
  std::vector<std::string> candidates() const { return is_certain() ? std::vector{group} : rivals; }
  bool fits_any_group() const { return std::ranges::count(rivals, kAnyGroup) > 0; }
  bool may_be_in(const std::string& name) const {
    return is_certain() ? name == group : std::ranges::count(rivals, name) > 0 || fits_any_group();
  }
};

// A reader becomes uncertain afterwards if a second one fits the same evidence. Whoever keeps this pointer
// sees that.
using ReaderPtr = std::shared_ptr<const Reader>;

}  // namespace wt::traffic
