// What <filesystem> and <fstream> lack. Paths are UTF-8, files are binary, and a failure sets errno.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

namespace wt::harness {

inline constexpr int kStandardOutput = 1;

// Takes the flags of open(). No child process inherits the descriptor, and a new file is for its owner only.
int open_file(const std::string& path, int flags);
// Returns a descriptor that only occupies its number.
int open_placeholder();
bool close_file(int descriptor);
std::int64_t size_of_file(int descriptor);
bool write_to_file(int descriptor, std::string_view bytes);

// These replace the XXXXXX before the last `suffix_bytes` of the pattern, so that the name is new.
int create_unique_file(std::string& pattern, std::size_t suffix_bytes = 0);
bool create_unique_folder(std::string& pattern);
// Returns a folder below that for temporary files, which belongs to this user. `error` says if it does not.
std::filesystem::path private_folder(const std::string& name, std::error_code& error);

// The lock lasts until the descriptor is closed, and does not keep anybody from reading.
bool try_lock_file(int descriptor);
// Returns a descriptor whose lock stands for the folder.
int open_folder_lock(const std::string& folder);

}  // namespace wt::harness
