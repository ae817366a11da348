// The texts behind the hashes of one trace record. The trace announces them just before the record.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace wt::harness {

class TracedTexts {
 public:
  void add(std::uint64_t hash, std::string_view text) { texts_.emplace_back(hash, text); }
  void clear() noexcept { texts_.clear(); }
  std::string behind(std::uint64_t hash) const {
    for (const auto& [known, text] : texts_) {
      if (known == hash) return text;
    }
    return "";
  }

 private:
  std::vector<std::pair<std::uint64_t, std::string>> texts_;
};

}  // namespace wt::harness
