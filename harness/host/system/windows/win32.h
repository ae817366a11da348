// Handles and texts of Windows. All our texts are UTF-8, whatever the code page of the library's host is.
#pragma once

#include <windows.h>

#include <memory>
#include <string>
#include <string_view>

namespace wt::harness {

// Returns an owner of the handle, which is null for either of the two invalid values.
std::shared_ptr<void> owned_handle(HANDLE handle);
std::wstring to_wide(std::string_view text);
std::string from_wide(std::wstring_view text);
// Returns a sentence without its full stop.
std::string windows_error_text(DWORD error);

}  // namespace wt::harness
