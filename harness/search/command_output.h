// Reads what the user's commands have printed: the failure of a test, and the words of a service.
#pragma once

#include <string>
#include <vector>

namespace wt::harness::search {

std::vector<std::string> last_lines(const std::string& text, std::size_t count);

// Returns the failed assertion of a common test runner, or else the last lines.
std::vector<std::string> failure_excerpt(const std::string& output);

// Returns the first line with an error of an SQL client, or nothing.
std::string first_sql_error(const std::string& output);

// Returns the indexes of the first few lines that `usual` lacks, whatever their numbers are. Of a stack
// trace, only the innermost frame of the program's own code counts.
std::vector<std::size_t> first_unusual(const std::vector<std::string>& lines,
                                       const std::vector<std::string>& usual);
// These take a printable line. The first removes its colours and tabs, and the second also its date.
std::string plain_line(std::string line);
std::string essence_of_line(const std::string& line);
// Returns the first lines of `output` that `usual` lacks.
std::vector<std::string> unusual_lines(const std::string& output, const std::string& usual);
// Returns the heading and the last lines, each behind a bar, or nothing if there are none.
std::string quoted_lines(const std::string& heading, const std::string& output, std::size_t count);

}  // namespace wt::harness::search
