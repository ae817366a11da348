#include "sim/registry/protobuf/descriptor_set.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/protobuf/compatibility.h"
#include "sim/registry/protobuf/descriptor.h"
#include "sim/registry/protobuf/descriptor_fields.h"
#include "sim/registry/protobuf/limits.h"
#include "sim/registry/protobuf/literals.h"
#include "sim/registry/protobuf/resolver.h"
#include "sim/registry/protobuf/values.h"
#include "sim/registry/protobuf/wire.h"

namespace wt::registry {
namespace {

Status invalid_set(const std::string& problem) {
  return make_status(StatusCode::kInvalidArgument, "The FileDescriptorSet " + problem + ".");
}

std::string printable(std::string_view name) {
  return "'" + proto::escape(name, proto::NonAscii::keep_utf8) + "'";
}

// Returns the root file first, and then all that it imports directly or indirectly.
StatusOr<std::deque<proto::File>> read_needed_files(std::string_view bytes, std::string_view root_file) {
  const std::optional<proto::WireMessage> set = proto::WireMessage::read(bytes);
  if (!set) return invalid_set("is not a well-formed Protobuf message");
  std::map<std::string_view, std::string_view> bytes_by_name;
  for (const std::string_view file_bytes : set->texts(proto::FileSetProto::kFile)) {
    const std::optional<proto::WireMessage> file = proto::WireMessage::read(file_bytes);
    if (!file) return invalid_set("holds a file that is not a well-formed Protobuf message");
    bytes_by_name[file->text(proto::kNameField).value_or("")] = file_bytes;
  }
  std::deque<proto::File> files;
  std::vector<std::string_view> needed = {root_file};
  std::set<std::string_view> seen = {root_file};
  for (std::size_t index = 0; index < needed.size(); ++index) {
    const auto found = bytes_by_name.find(needed[index]);
    if (found == bytes_by_name.end())
      return invalid_set("does not hold the file " + printable(needed[index]));
    StatusOr<proto::File> read = proto::read_descriptor(found->second);
    if (!read.ok()) return read.status();
    const proto::File& file = files.emplace_back(std::move(*read));
    for (const std::vector<std::string>* imports :
         {&file.imports, &file.public_imports, &file.weak_imports}) {
      for (const std::string& name : *imports) {
        if (seen.insert(name).second) needed.emplace_back(name);
      }
    }
  }
  return files;
}

// Unlike the registry, Pulsar builds the descriptors with Protobuf's library, which checks field numbers.
Status check_field_numbers(const proto::Declarations& declarations) {
  for (const proto::Message& message : declarations.messages) {
    std::vector<const std::vector<proto::Field>*> lists = {&message.fields};
    for (const proto::Oneof& oneof : message.oneofs) lists.push_back(&oneof.fields);
    std::set<std::int32_t> numbers;
    for (const std::vector<proto::Field>* fields : lists) {
      for (const proto::Field& field : *fields) {
        if (field.number > 0 && numbers.insert(field.number).second) continue;
        return invalid_set("gives the field " + message.full_name + "." + field.name +
                           " a number that is taken or not positive");
      }
    }
    if (Status status = check_field_numbers(message.nested); !status.ok()) return status;
  }
  return ok_status();
}

const proto::Message* find_declared(const proto::Declarations& declarations, std::string_view full_name) {
  for (const proto::Message& message : declarations.messages) {
    if (message.full_name == full_name) return &message;
    if (const proto::Message* nested = find_declared(message.nested, full_name)) return nested;
  }
  return nullptr;
}

// The files point into each other, so they must stay in `files`.
Status resolve_needed_files(std::string_view bytes, std::string_view root_file,
                            std::deque<proto::File>& files) {
  StatusOr<std::deque<proto::File>> read = read_needed_files(bytes, root_file);
  if (!read.ok()) return read.status();
  files = std::move(*read);
  proto::Resolver resolver;
  for (proto::File& file : files) resolver.declare(file);
  for (proto::File& file : files) resolver.resolve(file);
  return resolver.status();
}

Status missing_root(std::string_view root_file, std::string_view root_message) {
  return invalid_set("has no message " + printable(root_message) + " in the file " + printable(root_file));
}

// Returns a file that declares nothing but the root message. It points into `files`.
StatusOr<proto::File> isolate_root(const RootMessage& root, std::deque<proto::File>& files) {
  if (Status status = resolve_needed_files(root.descriptor_set, root.file, files); !status.ok())
    return status;
  const proto::Message* message = find_declared(files.front().declarations, root.full_name);
  if (message == nullptr) return missing_root(root.file, root.full_name);
  proto::File isolated;
  isolated.declarations.messages.push_back(*message);
  return isolated;
}

}  // namespace

Status check_descriptor_set(std::string_view bytes, std::string_view root_file,
                            std::string_view root_message) {
  if (bytes.size() > proto::kMaxText_bytes) {
    return make_status(StatusCode::kResourceExhausted, "The FileDescriptorSet is longer than " +
                                                           std::to_string(proto::kMaxText_bytes) + " bytes.");
  }
  std::deque<proto::File> files;
  if (Status status = resolve_needed_files(bytes, root_file, files); !status.ok()) return status;
  for (const proto::File& file : files) {
    if (Status status = check_field_numbers(file.declarations); !status.ok()) return status;
  }
  if (find_declared(files.front().declarations, root_message) != nullptr) return ok_status();
  return missing_root(root_file, root_message);
}

StatusOr<std::vector<Incompatibility>> compare_root_messages(const RootMessage& reader,
                                                             const RootMessage& writer) {
  std::deque<proto::File> reader_files;
  std::deque<proto::File> writer_files;
  const StatusOr<proto::File> read = isolate_root(reader, reader_files);
  if (!read.ok()) return read.status();
  const StatusOr<proto::File> written = isolate_root(writer, writer_files);
  if (!written.ok()) return written.status();
  StatusOr<std::vector<Incompatibility>> found = proto::find_incompatibilities(*read, *written);
  // The registry's records name their message, whereas here only a field can lead to a nested one.
  if (found.ok())
    std::erase_if(*found, [](const Incompatibility& one) { return one.rule == "MESSAGE_REMOVED"; });
  return found;
}

StatusOr<CodecPtr> root_message_codec(const RootMessage& root) {
  std::deque<proto::File> files;
  if (const StatusOr<proto::File> isolated = isolate_root(root, files); !isolated.ok())
    return isolated.status();
  std::vector<const proto::File*> all;
  all.reserve(files.size());
  for (const proto::File& file : files) all.push_back(&file);
  return proto::make_bare_codec(all, std::string(root.full_name));
}

}  // namespace wt::registry
