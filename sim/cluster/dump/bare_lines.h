// Checks the guess that a file of bare values has one value in each line of text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt::cluster::dump {

inline constexpr const char* kKeyAdvice =
    " A file of bare values has no keys. Pass --key-separator, or export whole records with kcat -J.";
inline constexpr const char* kWholeValuesAdvice =
    " To load the values as they are, write them as a JSON array of strings.";
inline constexpr const char* kRecordForm =
    R"( Records are loaded without TOPIC=, from objects such as {"topic":"orders","key":"a","value":"b"}.)";

bool looks_like_comment(std::string_view line);
// Whether the line is text such as "[INFO] started", although it begins like a JSON array.
bool begins_with_tag(std::string_view line);
// Refuses a line that `pulsar-client consume` has printed.
Status check_pulsar_client_line(std::string_view line, std::int64_t number);

class BareLines {
 public:
  // Refuses a line that is certainly not one value.
  Status check(std::string_view line, std::int64_t number);
  // Names the first line that can be read in two ways, and the cause. It is empty if there is none.
  const std::string& doubt() const noexcept { return doubt_; }

 private:
  void suspect(std::int64_t number, std::string_view what);
  void look_for_csv(std::string_view text, std::int64_t number);

  std::int64_t first_line_ = 0;
  bool begins_with_comment_ = false;
  // The first line has only names between its separators, and the second has yet to come.
  bool may_follow_heading_ = false;
  char separator_ = ',';
  bool has_usual_heading_ = false;
  std::string doubt_;
};

}  // namespace wt::cluster::dump
