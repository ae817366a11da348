// Stops a program whose standard library differs from libwavetank's. The two pass strings and containers to
// each other, so the program would crash. Programs need not include this header.
//
// A program that departs from the default of Linux calls a function that only a library with the same flags
// has, so the linker prints the advice in its name.
#pragma once

#include <cstddef>

#if defined(__linux__) && defined(_LIBCPP_VERSION)
#define WAVETANK_DETAIL_SAME_FLAGS this_program_uses_libcxx_so_build_wavetank_with_it_too
#elif defined(__GLIBCXX__) && !_GLIBCXX_USE_CXX11_ABI
#define WAVETANK_DETAIL_SAME_FLAGS this_program_uses_GLIBCXX_USE_CXX11_ABI_0_so_build_wavetank_with_it_too
#elif defined(__GLIBCXX__) && defined(_GLIBCXX_DEBUG)
#define WAVETANK_DETAIL_SAME_FLAGS this_program_uses_GLIBCXX_DEBUG_so_build_wavetank_with_it_too
#endif

#ifdef WAVETANK_DETAIL_SAME_FLAGS
namespace wavetank {
inline namespace v1 {
namespace detail {

__attribute__((visibility("default"))) bool WAVETANK_DETAIL_SAME_FLAGS() noexcept;

// A linker drops an unused reference, but never an initializer.
#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wglobal-constructors"
#endif
inline const bool kHasSameFlags = WAVETANK_DETAIL_SAME_FLAGS();
#ifdef __clang__
#pragma clang diagnostic pop
#endif

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
#endif
