// Prints the news and the progress of a search on standard error.
#pragma once

#include <chrono>
#include <cstdio>
#include <string>

#include "harness/core/text/text.h"
#include "harness/host/system/test_run.h"
#include "harness/host/system/this_process.h"

namespace wt::harness::search {

// The command rewrites one line of progress on a terminal. A log or a test gets a new line now and then.
class Console {
 public:
  explicit Console(bool is_command)
      : prefix_(is_command ? "" : "wavetank: "), rewrites_(is_command && is_error_output_terminal()) {}

  void operator()(const std::string& text, bool is_progress) {
    constexpr std::chrono::seconds kBetweenLines(10);
    if (rewrites_) std::fputs("\r\033[K", stderr);
    if (!is_progress || rewrites_) {
      std::fputs(printable_lines(text).c_str(), stderr);
    } else if (!text.empty() && real_now() - shown_ >= kBetweenLines) {
      shown_ = real_now();
      std::fprintf(stderr, "%s%s\n", prefix_, text.c_str());
    }
  }

 private:
  const char* prefix_;
  bool rewrites_;
  std::chrono::steady_clock::time_point shown_ = real_now();
};

}  // namespace wt::harness::search
