// Optimised copies of the standard library's most used members, for the build type Dev. The hot sources
// inline these, and so leave the linker only the copies of unoptimised sources.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// libc++ has its own optimised copies, and so has libstdc++ before C++20.
#ifdef __GLIBCXX__
template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::string>;
template class std::vector<std::int32_t>;
template class std::vector<std::int64_t>;
template class std::vector<std::uint8_t>;
#endif
