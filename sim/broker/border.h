// How a cluster's two protocols treat each other, and the warnings about that
// (docs/simulated/between-protocols.md).
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "sim/config/reach.h"
#include "sim/kernel/status.h"

namespace wt {
class Kernel;
}

namespace wt::broker {

inline constexpr std::string_view kInteropWarningPrefix = "difference.interop.";
inline constexpr std::string_view kUrsaWarningPrefix = "difference.ursa.";

// The status is InvalidArgument unless the value of the option `interop` is known or empty.
Status check_interop(std::string_view name);

// It belongs to the cluster, and outlives the brokers.
class Border {
 public:
  Border(Kernel& kernel, std::string_view interop);

  bool is_kop() const noexcept { return is_kop_; }

  // Whether warn() would say something. A caller on a hot path asks before it builds its sentence.
  bool wants_warning(std::string_view rule, config::Reach reach) const;
  // `fact` is a sentence about a client that has passed the rule. Each rule warns once.
  void warn(std::string_view rule, config::Reach reach, const std::string& fact);
  // `fact` is a sentence about the use of something that StreamNative's Ursa engine lacks.
  void warn_of_ursa(std::string_view feature, const std::string& fact);

  // What a checker's own clients do must raise no warning while one of these exists.
  class Silence {
   public:
    explicit Silence(Border& border) : border_(border) { ++border_.silences_; }
    Silence(const Silence&) = delete;
    Silence& operator=(const Silence&) = delete;
    ~Silence() { --border_.silences_; }

   private:
    Border& border_;
  };

 private:
  Kernel& kernel_;
  bool is_chosen_;
  bool is_kop_;
  int silences_ = 0;
  std::set<std::string, std::less<>> warned_;  // The names come from the tables of rules.
};

// A partition or a broker outside a cluster has no border.
inline bool is_kop(const Border* border) {
  return border != nullptr && border->is_kop();
}

}  // namespace wt::broker
