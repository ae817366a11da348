// The temporary folder of one shared clock, which holds the preload library and the ClockPage.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/frozen/skip/clock_page.h"
#include "sim/kernel/status.h"

namespace wt::harness::skip {

class ClockFolder {
 public:
  // The error is a sentence.
  static StatusOr<std::unique_ptr<ClockFolder>> create();
  ClockFolder(const ClockFolder&) = delete;
  ClockFolder& operator=(const ClockFolder&) = delete;
  ~ClockFolder();

  ClockPage& page() const noexcept { return *page_; }
  // The file name of the page, which no other clock has.
  const std::string& page_name() const noexcept { return page_name_; }
  // A process that starts with these (NAME=VALUE) is on this clock, even if this process is on another.
  std::vector<std::string> variables() const;

 private:
  ClockFolder() = default;
  bool fill(const std::string& parent);

  std::string path_;
  std::string page_name_;
  ClockPage* page_ = nullptr;
};

}  // namespace wt::harness::skip
