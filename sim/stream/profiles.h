// The five storage profiles, which differ in where an append is written and in what its response waits for.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "sim/stream/types.h"

namespace wt::stream {

// The names are in the order of the enumerators.
inline constexpr std::array<std::string_view, 5> kProfileNames = {
    "OBJECT_WAL", "OBJECT_WAL_ASYNC_OBJECT", "BOOKKEEPER_WAL_ONLY", "BOOKKEEPER_WAL_ASYNC_OBJECT",
    "BOOKKEEPER_WAL_SYNC_OBJECT"};

// Whether appends are written to bookies instead of the object store.
constexpr bool uses_ledgers(Profile profile) noexcept {
  return profile >= Profile::kBookkeeperWalOnly;
}
// Whether committed entries are copied from the bookies to the object store.
constexpr bool offloads(Profile profile) noexcept {
  return profile > Profile::kBookkeeperWalOnly;
}

constexpr std::string_view profile_name(Profile profile) noexcept {
  return kProfileNames[static_cast<std::size_t>(profile) - 1];
}

constexpr std::optional<Profile> find_profile(std::string_view name) noexcept {
  if (name == "OBJECT_WAL_SYNC_OBJECT") return Profile::kObjectWalSyncObject;
  for (std::size_t i = 0; i < kProfileNames.size(); ++i) {
    if (kProfileNames[i] == name) return static_cast<Profile>(i + 1);
  }
  return std::nullopt;
}

// Returns the profiles that a cluster with or without bookies supports, separated by commas.
inline std::string supported_profiles(bool has_bookies) {
  std::string names;
  for (const std::string_view name : kProfileNames) {
    if (has_bookies || !uses_ledgers(*find_profile(name)))
      names += (names.empty() ? "" : ", ") + std::string(name);
  }
  return names;
}

}  // namespace wt::stream
