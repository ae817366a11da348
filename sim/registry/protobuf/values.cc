#include "sim/registry/protobuf/values.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/registry/protobuf/limits.h"
#include "sim/registry/values/scalars.h"
#include "sim/registry/values/walk.h"

namespace wt::registry::proto {
namespace {

StatusOr<DecodedValue> decode_named(const Layouts& layouts, const std::string& full_name,
                                    std::string_view data) {
  StatusOr<std::string> json = decode_message(layouts.message(full_name), data);
  if (!json.ok()) return json.status();
  return DecodedValue{*std::move(json), full_name};
}

class BareCodec final : public Codec {
 public:
  BareCodec(std::span<const File* const> files, std::string full_name)
      : layouts_(files), full_name_(std::move(full_name)) {}

  StatusOr<DecodedValue> decode(std::string_view data) override {
    return decode_named(layouts_, full_name_, data);
  }
  StatusOr<std::string> encode(const JsonValue& value, std::string_view) override {
    return encode_message(layouts_.message(full_name_), value);
  }

 private:
  Layouts layouts_;
  std::string full_name_;
};

// The indexes are the position of a message in its file, then that of a nested one in it, and so on. On the
// wire their count comes first, and the count 0 stands for the first message.
class IndexedCodec final : public Codec {
 public:
  explicit IndexedCodec(std::span<const File* const> files)
      : layouts_(files), package_(files.front()->package) {
    add_names(files.front()->declarations, {});
  }

  StatusOr<DecodedValue> decode(std::string_view data) override {
    const std::int64_t count = take_zigzag(data).value_or(-1);
    Indexes indexes;
    if (count == 0) indexes.push_back(0);
    while (std::ssize(indexes) < count && count <= kMaxDepth)
      indexes.push_back(take_zigzag(data).value_or(-1));
    const auto found = names_.find(indexes);
    if (found == names_.end())
      return make_status(StatusCode::kInvalidArgument, "The message indexes name no message of the schema.");
    return decode_named(layouts_, found->second, data);
  }

  StatusOr<std::string> encode(const JsonValue& value, std::string_view message) override {
    const std::string in_package = qualified(package_, message);
    const auto found = std::ranges::find_if(names_, [&](const auto& one) {
      return message.empty() || one.second == message || one.second == in_package;
    });
    if (found == names_.end()) {
      return make_status(
          StatusCode::kInvalidArgument,
          "The schema has no message" + (message.empty() ? "" : " " + quoted_excerpt(message)) + ".");
    }
    StatusOr<std::string> body = encode_message(layouts_.message(found->second), value);
    if (!body.ok()) return body;
    if (found == names_.begin()) return zigzag_bytes(0) + *body;
    std::string data = zigzag_bytes(std::ssize(found->first));
    for (const std::int64_t index : found->first) data += zigzag_bytes(index);
    return data + *body;
  }

 private:
  using Indexes = std::vector<std::int64_t>;

  void add_names(const Declarations& declarations, Indexes indexes) {
    indexes.push_back(0);
    for (const Message& message : declarations.messages) {
      names_.emplace(indexes, message.full_name);
      add_names(message.nested, indexes);
      ++indexes.back();
    }
  }

  Layouts layouts_;
  std::string package_;
  std::map<Indexes, std::string> names_;
};

}  // namespace

CodecPtr make_indexed_codec(std::span<const File* const> files) {
  return std::make_unique<IndexedCodec>(files);
}

CodecPtr make_bare_codec(std::span<const File* const> files, const std::string& full_name) {
  return std::make_unique<BareCodec>(files, full_name);
}

}  // namespace wt::registry::proto
