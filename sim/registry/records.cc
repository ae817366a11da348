#include "sim/registry/records.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/crypto/crypto.h"
#include "sim/formats/uuid.h"

namespace wt::registry {
namespace {

// Both lists are in the order of their enumerations.
constexpr std::array<std::string_view, 7> kLevelNames = {
    "NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"};
constexpr std::array<std::string_view, 4> kModeNames = {"READWRITE", "READONLY", "READONLY_OVERRIDE",
                                                        "IMPORT"};

template <class Enum, std::size_t kCount>
std::optional<Enum> from_name(const std::array<std::string_view, kCount>& names, std::string_view name) {
  std::string upper(name);
  for (char& letter : upper) {
    if (letter >= 'a' && letter <= 'z') letter = static_cast<char>(letter - 'a' + 'A');
  }
  const auto found = std::find(names.begin(), names.end(), upper);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

// `write` and `read` are the two directions of the stored form of each type.
void write(ByteWriter& out, bool value) {
  out.u8(value ? 1 : 0);
}
void read(ByteReader& in, bool& value) {
  value = in.u8() != 0;
}

void write(ByteWriter& out, const std::string& text) {
  out.u32(static_cast<std::uint32_t>(text.size()));
  out.text(text);
}
void read(ByteReader& in, std::string& text) {
  const std::uint32_t size_bytes = in.u32();
  text = in.take_text(size_bytes);
}

std::string read_text(ByteReader& in) {
  std::string text;
  read(in, text);
  return text;
}

template <class Enum>
void read_enum(ByteReader& in, Enum& value, Enum last) {
  const std::uint8_t number = in.u8();
  if (number > static_cast<std::uint8_t>(last)) return in.fail();
  value = static_cast<Enum>(number);
}

void write(ByteWriter& out, Level level) {
  out.u8(static_cast<std::uint8_t>(level));
}
void read(ByteReader& in, Level& level) {
  read_enum(in, level, Level::full_transitive);
}

void write(ByteWriter& out, Mode mode) {
  out.u8(static_cast<std::uint8_t>(mode));
}
void read(ByteReader& in, Mode& mode) {
  read_enum(in, mode, Mode::import);
}

void write(ByteWriter& out, const std::set<std::string>& texts) {
  out.u32(static_cast<std::uint32_t>(texts.size()));
  for (const std::string& text : texts) write(out, text);
}
void read(ByteReader& in, std::set<std::string>& texts) {
  for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) texts.insert(read_text(in));
}

template <class Value>
void write(ByteWriter& out, const std::map<std::string, Value>& entries) {
  out.u32(static_cast<std::uint32_t>(entries.size()));
  for (const auto& [key, value] : entries) {
    write(out, key);
    write(out, value);
  }
}
template <class Value>
void read(ByteReader& in, std::map<std::string, Value>& entries) {
  for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    Value& value = entries[read_text(in)];
    read(in, value);
  }
}

void write(ByteWriter& out, const Metadata& metadata) {
  write(out, metadata.tags);
  write(out, metadata.properties);
  write(out, metadata.sensitive);
}
void read(ByteReader& in, Metadata& metadata) {
  read(in, metadata.tags);
  read(in, metadata.properties);
  read(in, metadata.sensitive);
}

template <class Value>
void write(ByteWriter& out, const std::optional<Value>& value) {
  write(out, value.has_value());
  if (value) write(out, *value);
}
template <class Value>
void read(ByteReader& in, std::optional<Value>& value) {
  if (in.u8() != 0) read(in, value.emplace());
}

void write(ByteWriter& out, const Definition& definition) {
  out.u8(static_cast<std::uint8_t>(definition.type));
  write(out, definition.text);
  out.u32(static_cast<std::uint32_t>(definition.references.size()));
  for (const Reference& reference : definition.references) {
    write(out, reference.name);
    write(out, reference.subject);
    out.i32(reference.version);
  }
  write(out, definition.metadata);
}
void read(ByteReader& in, Definition& definition) {
  read_enum(in, definition.type, SchemaType::protobuf);
  read(in, definition.text);
  for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    Reference& reference = definition.references.emplace_back();
    read(in, reference.name);
    read(in, reference.subject);
    reference.version = in.i32();
  }
  read(in, definition.metadata);
}

void write(ByteWriter& out, const Version& version) {
  out.i32(version.id);
  out.i64(version.sequence);
  out.i64(version.registered_ms);
  write(out, version.deleted);
}
void read(ByteReader& in, Version& version) {
  version.id = in.i32();
  version.sequence = in.i64();
  version.registered_ms = in.i64();
  read(in, version.deleted);
}

void write(ByteWriter& out, const Config& config) {
  write(out, config.level);
  write(out, config.normalize);
  write(out, config.alias);
  write(out, config.compatibility_group);
  write(out, config.default_metadata);
  write(out, config.override_metadata);
  write(out, config.validate_new_schemas);
}
void read(ByteReader& in, Config& config) {
  read(in, config.level);
  read(in, config.normalize);
  read(in, config.alias);
  read(in, config.compatibility_group);
  read(in, config.default_metadata);
  read(in, config.override_metadata);
  read(in, config.validate_new_schemas);
}

void write(ByteWriter& out, const Context& context) {
  out.i32(context.max_id);
  write(out, context.deleted);
}
void read(ByteReader& in, Context& context) {
  context.max_id = in.i32();
  read(in, context.deleted);
}

template <class Value>
std::optional<std::string> encode(const Value& value) {
  ByteWriter out;
  write(out, value);
  return std::string(out.view().begin(), out.view().end());
}
template <class Value>
std::optional<std::string> encode(const std::optional<Value>& value) {
  return value ? encode(*value) : std::nullopt;
}

template <class Value>
Value decode(ByteReader& in) {
  Value value{};
  read(in, value);
  return value;
}

// A key is the prefix, the kind of the record, a number (0 if the kind has none) and a name.
std::string key(std::string_view kind, std::int32_t number, const std::string& name) {
  return std::string(kRecordPrefix) + std::string(kind) + "/" + std::to_string(number) + "/" + name;
}

struct KeyOf {
  std::string operator()(const ContextChange& change) const { return key("context", 0, change.context); }
  std::string operator()(const SchemaChange& change) const {
    return key("schema", change.id, change.context);
  }
  std::string operator()(const VersionChange& change) const {
    return key("version", change.version, change.subject);
  }
  std::string operator()(const ConfigChange& change) const { return key("config", 0, change.scope); }
  std::string operator()(const ModeChange& change) const { return key("mode", 0, change.scope); }
};

// Removes the first segment from `path`, and returns it.
std::string_view take_segment(std::string_view& path) {
  const std::string_view segment = path.substr(0, path.find('/'));
  path.remove_prefix(std::min(segment.size() + 1, path.size()));
  return segment;
}

}  // namespace

std::string_view level_name(Level level) {
  return kLevelNames.at(static_cast<std::size_t>(level));
}

std::optional<Level> level_from_name(std::string_view name) {
  return from_name<Level>(kLevelNames, name);
}

std::string_view mode_name(Mode mode) {
  return kModeNames.at(static_cast<std::size_t>(mode));
}

std::optional<Mode> mode_from_name(std::string_view name) {
  return from_name<Mode>(kModeNames, name);
}

std::string guid_of(const Definition& definition) {
  // These are the bytes that Confluent's registry hashes. How it hashes tags and sensitive names is not
  // known.
  ByteWriter hashed;
  hashed.text(definition.text);
  for (const Reference& reference : definition.references) {
    hashed.text(reference.name);
    hashed.text(reference.subject);
    hashed.i32(reference.version);
  }
  const Metadata& metadata = definition.metadata;
  if (!metadata.empty()) hashed.u8(1);
  for (const auto& [name, value] : metadata.properties) hashed.text(name + value);
  if (!metadata.tags.empty() || !metadata.sensitive.empty()) write(hashed, metadata);
  const std::string md5 =
      crypto::hash(crypto::Digest::md5, {reinterpret_cast<const char*>(hashed.view().data()), hashed.size()});
  Uuid digest;
  std::ranges::copy(md5, digest.bytes.begin());
  return digest.hex_text();
}

std::size_t stored_size_bytes(const Definition& definition) {
  ByteWriter out;
  write(out, definition);
  return out.size();
}

std::string key_of(const Change& change) {
  return std::visit(KeyOf(), change);
}

std::optional<std::string> value_of(const Change& change) {
  return std::visit([](const auto& typed) { return encode(typed.value); }, change);
}

std::optional<Change> change_from(std::string_view key, std::string_view value) {
  if (!key.starts_with(kRecordPrefix)) return std::nullopt;
  key.remove_prefix(kRecordPrefix.size());
  const std::string_view kind = take_segment(key);
  const std::string_view digits = take_segment(key);
  std::int32_t number = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc())
    return std::nullopt;
  const std::string name(key);
  ByteReader in({reinterpret_cast<const std::uint8_t*>(value.data()), value.size()});
  std::optional<Change> change;
  if (kind == "context") change = ContextChange{name, decode<Context>(in)};
  if (kind == "schema") change = SchemaChange{name, number, decode<Definition>(in)};
  if (kind == "version") change = VersionChange{name, number, decode<Version>(in)};
  if (kind == "config") change = ConfigChange{name, decode<Config>(in)};
  if (kind == "mode") change = ModeChange{name, decode<Mode>(in)};
  if (!in.ok() || in.remaining() != 0) return std::nullopt;
  return change;
}

}  // namespace wt::registry
