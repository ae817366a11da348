#include "sim/stream/keys.h"

#include <array>
#include <charconv>
#include <cstring>

namespace wt::stream {
namespace {

constexpr int kStreamDigits = 8;
constexpr int kOffsetDigits = 16;
constexpr int kEpochDigits = 8;
constexpr int kSequenceDigits = 10;

// Eleven keys a produce: two digits at a time.
constexpr auto kHexPairs = [] {
  constexpr char kDigits[] = "0123456789abcdef";
  std::array<std::array<char, 2>, 256> pairs{};
  for (std::size_t byte = 0; byte < 256; ++byte) pairs[byte] = {kDigits[byte >> 4], kDigits[byte & 15]};
  return pairs;
}();

template <int kDigits>
void write_hex(char* digits, std::uint64_t value) {
  static_assert(kDigits % 2 == 0);
  for (int at = kDigits - 2; at >= 0; at -= 2, value >>= 8)
    std::memcpy(digits + at, kHexPairs[value & 255].data(), 2);
}

template <int kDigits>
void add_hex(std::string& text, std::uint64_t value) {
  char digits[kDigits];
  write_hex<kDigits>(digits, value);
  text.append(digits, kDigits);
}

bool take_hex(std::string_view& text, int digits, std::uint64_t& value) {
  if (text.size() < static_cast<std::size_t>(digits)) return false;
  value = 0;
  for (int i = 0; i < digits; ++i) {
    const char c = text[static_cast<std::size_t>(i)];
    const bool digit = c >= '0' && c <= '9';
    if (!digit && (c < 'a' || c > 'f')) return false;
    value = value << 4 | static_cast<std::uint64_t>(digit ? c - '0' : c - 'a' + 10);
  }
  text.remove_prefix(static_cast<std::size_t>(digits));
  return true;
}

void add_attempt(std::string& text, const AppendAttemptId& attempt) {
  add_hex<kEpochDigits>(text, attempt.session_epoch);
  add_hex<kSequenceDigits>(text, attempt.sequence);
}

// It allocates once, which a copy and an append would do twice.
std::string joined_key(std::string_view cluster_id, std::string_view rest) {
  std::string text(cluster_id.size() + rest.size(), '\0');
  rest.copy(text.data() + cluster_id.copy(text.data(), cluster_id.size()), rest.size());
  return text;
}

std::string partition_key(std::string_view cluster_id, char kind, const PartitionKey& key) {
  char rest[3 + 40] = {'/', kind, '/'};
  write_hex<16>(rest + 3, key.topic.high());
  write_hex<16>(rest + 3 + 16, key.topic.low());
  write_hex<8>(rest + 3 + 32, static_cast<std::uint32_t>(key.partition));
  return joined_key(cluster_id, {rest, sizeof rest});
}

}  // namespace

std::string binding_key(std::string_view cluster_id, const PartitionKey& key) {
  return partition_key(cluster_id, 'b', key);
}
std::string binding_proof_key(std::string_view cluster_id, const PartitionKey& key) {
  return partition_key(cluster_id, 'o', key);
}
std::string cursor_prefix(std::string_view cluster_id, const PartitionKey& key) {
  return partition_key(cluster_id, 'u', key) + '/';
}
std::string next_stream_key(std::string_view cluster_id) {
  return joined_key(cluster_id, "/n");
}

StreamId parse_stream_id(std::string_view text) noexcept {
  StreamId id = 0;
  std::from_chars(text.data(), text.data() + text.size(), id);
  return id;
}

std::string proof_prefix(std::string_view cluster_id) {
  return std::string(cluster_id) + "/o/";
}

std::optional<PartitionKey> parse_proof_key(std::string_view cluster_id, std::string_view key) {
  const std::string before = proof_prefix(cluster_id);
  if (!key.starts_with(before)) return std::nullopt;
  key.remove_prefix(before.size());
  std::uint64_t high = 0, low = 0, partition = 0;
  const bool good =
      take_hex(key, 16, high) && take_hex(key, 16, low) && take_hex(key, 8, partition) && key.empty();
  if (!good) return std::nullopt;
  PartitionKey found;
  found.topic = Uuid::from_halves(high, low);
  found.partition = static_cast<std::int32_t>(partition);
  return found;
}

std::string end_of(std::string prefix) {
  prefix.push_back('\xff');
  return prefix;
}

StreamKeys::StreamKeys(std::string_view cluster_id, StreamId stream)
    : cluster_(joined_key(cluster_id, "/")), stream_(stream) {}

std::string StreamKeys::prefix(char kind) const {
  std::string text;
  text.reserve(cluster_.size() + 48);
  char rest[2 + kStreamDigits + 1] = {kind, '/'};
  write_hex<kStreamDigits>(rest + 2, stream_);
  rest[sizeof rest - 1] = '/';
  text.append(cluster_).append(rest, sizeof rest);
  return text;
}

std::string StreamKeys::head() const {
  std::string text = prefix('h');
  text.pop_back();
  return text;
}

std::string StreamKeys::commit(const AppendAttemptId& attempt, std::int64_t start) const {
  std::string text = at_offset('c', start);
  add_attempt(text, attempt);
  return text;
}

std::string StreamKeys::protection(const AppendAttemptId& attempt, std::int64_t start) const {
  std::string text = at_offset('p', start);
  add_attempt(text, attempt);
  return text;
}

std::string StreamKeys::at_offset(char kind, std::int64_t offset) const {
  std::string text = prefix(kind);
  add_hex<kOffsetDigits>(text, static_cast<std::uint64_t>(offset));
  return text;
}

std::string StreamKeys::wal_object(const AppendAttemptId& attempt) const {
  std::string text = prefix('w');
  add_attempt(text, attempt);
  return text;
}

std::string StreamKeys::checkpoint_object(std::int64_t offset, std::uint32_t checksum) const {
  std::string text = at_offset('k', offset);
  text.push_back('.');
  add_hex<8>(text, checksum);
  return text;
}

std::string StreamKeys::compacted_object(const CompactedRef& copy, std::uint32_t part) const {
  std::string text = prefix('g');
  add_hex<8>(text, copy.session_epoch);
  add_hex<8>(text, copy.number);
  add_hex<8>(text, part);
  return text;
}

std::optional<StreamKeys::AttemptAt> StreamKeys::parse_attempt(std::string_view key) const {
  for (const char kind : {'c', 'p'}) {
    const std::string before = prefix(kind);
    if (!key.starts_with(before)) continue;
    std::string_view rest = key.substr(before.size());
    std::uint64_t start = 0, epoch = 0, sequence = 0;
    const bool good = take_hex(rest, kOffsetDigits, start) && take_hex(rest, kEpochDigits, epoch) &&
                      take_hex(rest, kSequenceDigits, sequence) && rest.empty();
    if (!good) return std::nullopt;
    return AttemptAt{{stream_, static_cast<std::uint32_t>(epoch), sequence},
                     static_cast<std::int64_t>(start)};
  }
  return std::nullopt;
}

}  // namespace wt::stream
