// The names of files, where <filesystem> or the shell falls short on Windows.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

namespace wt::harness {

// Unlike <filesystem> with MinGW, these two keep both slashes at the start of a network path.
std::filesystem::path absolute_path(const std::string& path, std::error_code& error);
// Returns the sorted paths with that extension, in the folder and below it.
std::vector<std::string> files_below(const std::string& folder, const std::string& extension,
                                     std::error_code& error);

// The shells of Windows leave * and ? in a file's name to the program. A pattern without a match stays.
std::vector<std::string> expand_wildcards(const std::vector<std::string>& paths);

// Returns a phrase for error messages, which names the variable that chooses the folder.
std::string temporary_folder_phrase();

}  // namespace wt::harness
