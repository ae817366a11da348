// The limits on the work that an Avro schema may cause.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt::registry::avro {

inline constexpr std::size_t kMaxName_bytes = 1024;
// This many types may be nested while two schemas are compared. References by name nest deeper than the text.
inline constexpr std::size_t kMaxDepth = 1000;
// A step looks at one type, field, symbol or value.
inline constexpr std::size_t kMaxSteps = 2'000'000;

// Counts the steps and the depth of one parse or one comparison. Once it is exhausted, it stays so.
class Budget {
 public:
  // Takes one step and one level of depth for as long as it lives.
  class Level {
   public:
    explicit Level(Budget& budget) : budget_(budget) {
      if (++budget_.depth_ > kMaxDepth) budget_.is_too_deep_ = true;
      budget_.spend(1);
    }
    Level(const Level&) = delete;
    Level& operator=(const Level&) = delete;
    ~Level() { --budget_.depth_; }

   private:
    Budget& budget_;
  };

  // Returns false if the budget is exhausted.
  bool spend(std::size_t steps) {
    steps_ += steps;
    return !is_exhausted();
  }
  bool is_exhausted() const { return is_too_deep_ || steps_ > kMaxSteps; }

  // Returns the error for an exhausted budget. `work` begins its sentence, as in "Parsing the schema".
  Status error(std::string_view work) const {
    const std::string limit = is_too_deep_ ? " nests more than " + std::to_string(kMaxDepth) + " types."
                                           : " takes more than " + std::to_string(kMaxSteps) + " steps.";
    return make_status(StatusCode::kResourceExhausted, std::string(work) + limit);
  }

 private:
  std::size_t steps_ = 0;
  std::size_t depth_ = 0;
  bool is_too_deep_ = false;
};

}  // namespace wt::registry::avro
