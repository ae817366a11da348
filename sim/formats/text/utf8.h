// Text that clients send is any bytes; what is shown as JSON must be UTF-8.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace wt {

// Some editors begin a file with this byte order mark.
inline constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";

// Returns U+FFFD for a number that is no character, such as half of a surrogate pair.
std::string utf8_of(std::uint32_t code_point);
// The text must begin with a well-formed sequence.
std::uint32_t first_code_point(std::string_view text) noexcept;
// Length of the well-formed UTF-8 sequence at the start of a text that is not empty; 0 when there is none.
std::size_t utf8_length(std::string_view text) noexcept;
bool is_utf8(std::string_view text) noexcept;
// The text with U+FFFD for every byte that belongs to no character.
std::string as_utf8(std::string text);

}  // namespace wt
