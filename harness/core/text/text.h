// Small pieces of sentences, and the one escaping function for each kind of output. All of
// them leave accents and other scripts as they are. The HTML pages need none, because they receive their
// texts as JSON and add them as text nodes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/time.h"

namespace wt::harness {

// Returns text that is safe on one line of a terminal or a comment. Control characters, line separators,
// bidirectional overrides and bytes that are not UTF-8 become escapes such as \n, \x1b and \u2028. Applying
// it twice changes nothing more.
std::string printable(std::string_view text);
// The same for a message of several lines: it keeps the line feeds.
std::string printable_lines(std::string_view text);
// Returns printable_lines() for the content of an XML element or of an attribute in double quotes.
std::string xml_escaped(std::string_view text);
// Returns one word for a shell. A text that is not printable gets the form $'…'.
std::string shell_quoted(std::string_view text);
// Quotes only the words that need it.
std::string shell_line(const std::vector<std::string>& words);
// Returns the command line that serves the cluster of a recording.
std::string resume_command(std::string_view recording);
// Returns a string literal that means the same in C++, Go, Java, JavaScript, JSON and Python. A byte that is
// not UTF-8 becomes U+FFFD, because these languages share no escape for it.
std::string string_literal(std::string_view text);

// Cuts a longer text at a character boundary and marks the cut with an ellipsis.
std::string shortened(std::string text, std::size_t most_bytes);

// "1 record", "2 records"
std::string counted(std::int64_t count, std::string_view noun);
// "offset 4", "offsets 4 to 6"
std::string offsets_text(std::int64_t first, std::int64_t count);
// "4.250"
std::string seconds_text(DurationNs duration_ns);

}  // namespace wt::harness
