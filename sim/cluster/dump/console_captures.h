// Reads what Kafka's console consumer prints with print.timestamp, print.partition, print.offset and their
// like.
//
// A line has labelled fields, then the headers and the key if they were asked for, and last the value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/cluster/dump/record_lines.h"

namespace wt::cluster::dump {

class ConsoleCapture {
 public:
  // Returns nothing unless the first line of a file begins with a labelled field. Without a key separator,
  // the fields end with a tab and no key follows them.
  static std::optional<ConsoleCapture> of(std::string_view line,
                                          const std::optional<std::string>& key_separator);

  // Overwrites `out` with views of the line. The error is a sentence.
  Status read(std::string_view line, std::int64_t number, RecordLine& out);
  // The error names a line.
  Status finish() const;

 private:
  explicit ConsoleCapture(const std::optional<std::string>& key_separator)
      : separator_(key_separator.value_or("\t")), has_keys_(key_separator.has_value()) {}

  bool take_label(std::string_view& rest, RecordLine& out) const;
  bool take_headers(std::string_view& rest, RecordLine& out) const;

  std::string separator_;
  bool has_keys_;
  // Headers have no label, so a record without any proves that the lines have a field for them.
  bool proves_headers_ = false;
  std::optional<std::int64_t> first_with_headers_;
  std::optional<std::int64_t> first_without_field_;
};

}  // namespace wt::cluster::dump
