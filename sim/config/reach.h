// What a rule of one protocol means for the clients of the other. Every table of rules has this column.
#pragma once

#include <cstdint>

namespace wt::config {

// No enumerator is 0, so that a table can reject a row without the column.
enum class Reach : std::uint8_t {
  none = 1,           // The rule concerns something that the other protocol's clients do not use.
  binds,              // It holds for them too.
  binds_with_kop,     // It holds for them with the option interop=kop. Otherwise they pass it.
  passes,             // They pass it, as on KoP.
  passes_unlike_kop,  // They pass it, although KoP would stop them.
};

}  // namespace wt::config
