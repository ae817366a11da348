// Cuts a record into the parts that masks and promises name, and reads times in them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/check/traffic/history.h"

namespace wt::harness::oracle {

struct Part {
  // A mask leaves `nothing` as it is: null, and an empty text, array or object.
  enum class Type : char { nothing = '0', text = 't', bytes = 'b', number = 'n', boolean = 'l' };
  std::string path;   // "key", "partition", "headers.tenant", "value.lines[].id", "value#2" or "value@3-7"
  std::string place;  // It tells the parts of one record with the same path apart.
  Type type = Type::nothing;
  std::string text;
  friend bool operator==(const Part&, const Part&) = default;
};
using Parts = std::vector<Part>;

// Returns the key with its partition, the headers and the value, each down to the members of its JSON or of
// its decoded form. Neither the order of members nor that of different headers has an effect.
Parts leaves_of(const traffic::WrittenRecord& record);

// Words have even indexes, and the separators between them odd ones. A time of day stays in one word.
std::vector<std::string_view> words_of(std::string_view text);
bool is_binary(std::string_view text);

struct ByteRange {
  std::size_t first = 0;
  std::size_t last = 0;
};
// How the texts of one path are cut further.
struct Cut {
  static constexpr std::size_t kAnyLength = 0;
  bool into_words = false;
  std::map<std::size_t, std::vector<ByteRange>> ranges;  // by the length of the text
};
using Cuts = std::map<std::string, Cut>;
// The bytes outside the ranges stay together, as the part "PATH@".
Parts cut_parts(Parts parts, const Cuts& cuts);
// Adds the cut that makes a part of this name, if it is a word or a range of bytes.
void add_cut_for(const std::string& name, Cuts& cuts);

bool is_part_name(const std::string& name);
// Whether the path is `root` or lies within it.
bool is_below(const std::string& path, const std::string& root);

// Returns the seconds from the start of the run to the time that a text or number shows, if it shows one
// within ten years of that.
std::optional<double> seconds_into_run(std::string_view text, const traffic::History& run);
// Whether the part shows a time of the run, once `offset_s` is taken off. Bytes may be an integer, a double
// or a varint.
bool is_time_of_run(const Part& part, const traffic::History& run, double offset_s = 0);

// A short, printable form of a record as it was written.
std::string quote(const traffic::WrittenRecord& record, bool with_headers = false);

}  // namespace wt::harness::oracle
