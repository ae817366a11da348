// Stops a program whose standard library differs from that of the packaged libwavetank. The two pass strings
// and containers to each other, so the program would crash. Programs need not include this header.
#pragma once

#include <cstddef>

#if defined(_LIBCPP_VERSION)
#error "The packaged libwavetank does not work with libc++. Build Wavetank from source with your flags."
#elif !_GLIBCXX_USE_CXX11_ABI
#error "The packaged libwavetank needs _GLIBCXX_USE_CXX11_ABI=1. Build Wavetank from source with your flags."
#elif defined(_GLIBCXX_DEBUG)
#error \
    "The packaged libwavetank does not work with _GLIBCXX_DEBUG. Build Wavetank from source with your flags."
#endif
