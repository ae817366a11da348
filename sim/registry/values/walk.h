// One pass over a value, with its output, its place in the value, its limits and its first error.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sim/registry/values/codec.h"

namespace wt::registry {

// Avro's null and its empty record take no bytes, so a few bytes can stand for any amount of JSON. The limit
// of a decoding therefore grows with the size of the data, up to kMaxValue_bytes.
std::size_t decoding_limit_bytes(std::size_t data_bytes);

// After an error nothing more is written, and every loop must end by checking `ok()`.
class ValueWalk {
 public:
  // Enters a member or an item for as long as it lives. The name must outlive it.
  class Step {
   public:
    Step(ValueWalk& walk, std::variant<std::string_view, std::size_t> name_or_index);
    Step(const Step&) = delete;
    Step& operator=(const Step&) = delete;
    ~Step() { walk_.path_.pop_back(); }

   private:
    ValueWalk& walk_;
  };

  explicit ValueWalk(std::size_t limit_bytes = kMaxValue_bytes) : limit_bytes_(limit_bytes) {}

  bool ok() const { return status_.ok(); }
  // The problem continues the sentence "At $.items[2], ".
  void fail(const std::string& problem);
  // Fails with the problem that `value` is not what `wanted` describes, such as "a string".
  void reject(const JsonValue& value, const std::string& wanted);
  // Fails in a way that `recover` does not undo.
  void give_up(const std::string& problem);
  // Forgets a failure, so that the caller can try an alternative.
  void recover();
  // Counts work that writes nothing like so many bytes of output. It returns `ok()`.
  bool spend(std::size_t bytes);

  void put(std::string_view bytes);
  // Writes a JSON string, and fails unless the text is UTF-8.
  void put_string(std::string_view text);
  // These write the comma that may have to precede a JSON item or member, and the name of the member.
  void begin_item();
  void begin_member(std::string_view name);
  std::string& output() { return output_; }

  StatusOr<std::string> result() &&;

 private:
  void set_error(StatusCode code, const std::string& problem);

  std::size_t limit_bytes_;
  std::size_t spent_bytes_ = 0;
  std::vector<std::variant<std::string_view, std::size_t>> path_;
  std::string output_;
  Status status_;
};

// Returns the text in JSON's quotes for a message, and shortens a long one.
std::string quoted_excerpt(std::string_view text);

}  // namespace wt::registry
