#include "harness/host/system/windows/win32.h"

#include <array>

namespace wt::harness {

std::shared_ptr<void> owned_handle(HANDLE handle) {
  if (handle == nullptr || handle == INVALID_HANDLE_VALUE) return nullptr;
  return {handle, ::CloseHandle};
}

std::wstring to_wide(std::string_view text) {
  std::wstring wide(text.size(), L'\0');
  wide.resize(::MultiByteToWideChar(CP_UTF8, 0, text.data(), static_cast<int>(text.size()), wide.data(),
                                    static_cast<int>(wide.size())));
  return wide;
}

std::string from_wide(std::wstring_view text) {
  constexpr std::size_t kLongestUnit_bytes = 3;
  std::string narrow(kLongestUnit_bytes * text.size(), '\0');
  narrow.resize(::WideCharToMultiByte(CP_UTF8, 0, text.data(), static_cast<int>(text.size()), narrow.data(),
                                      static_cast<int>(narrow.size()), nullptr, nullptr));
  return narrow;
}

std::string windows_error_text(DWORD error) {
  constexpr DWORD kFlags =
      FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS | FORMAT_MESSAGE_MAX_WIDTH_MASK;
  std::array<wchar_t, 512> buffer{};
  ::FormatMessageW(kFlags, nullptr, error, 0, buffer.data(), buffer.size(), nullptr);
  std::string text = from_wide(buffer.data());
  text.resize(text.find_last_not_of(". \r\n") + 1);
  return text.empty() ? "Error " + std::to_string(error) + " of Windows" : text;
}

}  // namespace wt::harness
