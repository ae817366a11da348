#include "wavetank/standard_library.h"

// systems-ok: The macro names the flags of the standard library, and no system.
#ifdef WAVETANK_DETAIL_SAME_FLAGS
bool wavetank::detail::WAVETANK_DETAIL_SAME_FLAGS() noexcept {
  return true;
}
#endif
