// Reads version 3 of PostgreSQL's protocol.
#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/match.h>
#include <absl/strings/numbers.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "harness/core/text/text.h"
#include "harness/process/readers/peer_reader.h"
#include "harness/process/readers/sql_text.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kPostgresLength_bytes = 4;
constexpr std::uint64_t kPostgresVersion = 3;
constexpr std::uint64_t kPostgresNegotiation = 1234;

std::uint64_t take_big_endian(std::string_view& bytes, std::size_t size) {
  std::uint64_t value = 0;
  for (const char byte : take_bytes(bytes, size)) value = value << 8 | static_cast<std::uint8_t>(byte);
  return value;
}

// Returns the text up to the next NUL, and takes both from `bytes`.
std::string take_c_string(std::string_view& bytes) {
  std::string text(take_bytes(bytes, bytes.find('\0')));
  take_bytes(bytes, 1);
  return text;
}

// The first message has its length and then the version 3, or 1234 in a request for encryption.
std::uint64_t postgres_version_of(std::string_view bytes) {
  const std::size_t size = bytes.size();
  const bool is_whole =
      size >= 2 * kPostgresLength_bytes && take_big_endian(bytes, kPostgresLength_bytes) == size;
  return is_whole ? take_big_endian(bytes, 2) : 0;
}

// Hands over the type and the body of each whole message, and leaves the rest in the buffer.
template <class Take>
void take_postgres_messages(std::string& buffer, const Take& take) {
  std::string_view rest = buffer;
  while (rest.size() > kPostgresLength_bytes) {
    std::string_view body = rest.substr(1);
    const std::size_t length =
        std::max<std::size_t>(take_big_endian(body, kPostgresLength_bytes), kPostgresLength_bytes);
    if (rest.size() <= length) break;
    take(rest.front(), body.substr(0, length - kPostgresLength_bytes));
    rest.remove_prefix(1 + length);
  }
  buffer.erase(0, buffer.size() - rest.size());
}

bool tag_reports_change(std::string_view tag) {
  constexpr auto kHarmless = std::to_array<std::string_view>(
      {"SELECT", "BEGIN", "START", "COMMIT",  "ROLLBACK", "SAVEPOINT",  "RELEASE",
       "SET",    "RESET", "SHOW",  "DISCARD", "PREPARE",  "DEALLOCATE", "DECLARE",
       "FETCH",  "MOVE",  "CLOSE", "LOCK",    "LISTEN",   "UNLISTEN",   "EXPLAIN"});
  return !tag.ends_with(" 0") && std::ranges::count(kHarmless, tag.substr(0, tag.find(' '))) == 0;
}

// A Bind does not name the types of its binary values. Their sizes show small integers and UUIDs.
std::string bound_value(std::string_view bytes) {
  constexpr std::size_t kUuid_bytes = 16;
  constexpr std::size_t kMostValue_bytes = 1000;
  std::string text = shortened(std::string(bytes.substr(0, 2 * kMostValue_bytes)), kMostValue_bytes);
  if (printable_lines(text) == text) return "'" + text + "'";
  if (bytes.size() == 2 ||
      ((bytes.size() == 4 || bytes.size() == 8) && (bytes[0] == 0 || bytes[0] == '\xff'))) {
    const std::size_t free_bits = 64 - 8 * bytes.size();
    return std::to_string(static_cast<std::int64_t>(take_big_endian(bytes, bytes.size()) << free_bits) >>
                          free_bits);
  }
  if (bytes.size() != kUuid_bytes) return "<binary>";
  text = absl::BytesToHexString(text);
  for (const std::size_t place : {20U, 16U, 12U, 8U}) text.insert(place, "-");
  return "'" + text + "'";
}

class PostgresReader final : public PeerReader {
 public:
  void on_request(std::string_view bytes, Conversation& talk) override {
    if (!has_started_) {
      has_started_ = postgres_version_of(bytes) == kPostgresVersion;
      if (has_started_) awaited_.emplace_back();
      return;
    }
    talk.buffered(requests_, bytes);
    take_postgres_messages(requests_,
                           [&](char type, std::string_view body) { take_request(type, body, talk); });
    talk.is_request_whole = talk.is_request_whole && requests_.empty();
    if (std::max({awaited_.size(), prepared_.size(), portals_.size()}) > kMostOpenSteps) talk.is_lost = true;
  }

  bool on_response(std::string_view bytes, Conversation& talk) override {
    if (!has_started_) {
      talk.is_lost = bytes != "N";  // Any other response begins the encryption.
      return false;
    }
    bool ends = false;
    talk.buffered(responses_, bytes);
    take_postgres_messages(responses_, [&](char type, std::string_view body) {
      if (type == 'D') take_row(body);
      if (type == 'C') take_tag(take_c_string(body), talk);
      if (type == 's' && next_step()) take_suspension(talk);
      if (type == 'E') take_error(body, talk);
      if (type == 'Z') take_ready(body, talk);
      ends = ends || (type == 'Z' && awaited_.empty());
    });
    return ends;
  }

 private:
  void take_request(char type, std::string_view body, Conversation& talk) {
    if (type != 'p' && type != 'X') talk.access = std::max(talk.access, Access::read);
    const std::string first = type == 'd' ? "" : take_c_string(body);
    if (type == 'Q') execute(read_sql(first, SqlDialect::postgres), talk);
    if (type == 'Q') talk.add_to_shape(without_digits(first));
    if (type == 'P') prepared_[first] = take_c_string(body);
    if (type == 'C' && first.starts_with('S')) prepared_.erase(first.substr(1));
    if (type == 'B') portals_[first] = bind(body, talk);
    if (type == 'E') execute(portals_[first], talk);
    if (type == 'c' || type == 'f') is_copying_ = false;
    // The server ignores a Sync while it waits for the data of a COPY.
    if (type == 'Q' || (type == 'S' && !is_copying_)) awaited_.emplace_back();
    talk.is_request_whole = !is_copying_ && std::string_view("QSHcf").find(type) != std::string_view::npos;
  }

  std::vector<RunEvent> bind(std::string_view body, Conversation& talk) {
    const std::string name = take_c_string(body);
    take_bytes(body, 2 * take_big_endian(body, 2));
    std::vector<std::string> values;
    for (std::uint64_t count = take_big_endian(body, 2); count > 0 && !body.empty(); --count) {
      const std::uint64_t size = take_big_endian(body, kPostgresLength_bytes);
      values.push_back(size == UINT32_MAX ? "NULL" : bound_value(take_bytes(body, size)));
    }
    const std::string text = prepared_.contains(name) ? prepared_[name] : "EXECUTE " + name;
    talk.add_to_shape(without_digits(text));
    return read_sql(text, SqlDialect::postgres, values);
  }

  void execute(const std::vector<RunEvent>& statements, Conversation& talk) {
    for (const RunEvent& statement : statements) {
      awaited_.push_back(talk.begin(statement));
      is_copying_ = statement.name.starts_with("COPY") &&
                    absl::StrContains(absl::AsciiStrToUpper(statement.text), "FROM STDIN");
    }
  }

  bool next_step() {
    if (awaited_.empty() || awaited_.front() == nullptr) return false;
    last_ = std::move(awaited_.front());
    awaited_.pop_front();
    return true;
  }

  void take_row(std::string_view body) {
    take_bytes(body, 2);
    std::string_view value =
        take_bytes(body, std::min<std::uint64_t>(take_big_endian(body, kPostgresLength_bytes), 8));
    const bool is_binary = value.starts_with('\0') || value == "\1";
    value_ = is_binary ? std::to_string(take_big_endian(value, value.size())) : std::string(value);
  }

  void take_tag(const std::string& tag, Conversation& talk) {
    talk.add_to_shape(tag);
    if (!next_step()) return;
    std::int64_t rows = 0;
    const bool has_rows = absl::SimpleAtoi(tag.substr(tag.rfind(' ') + 1), &rows);
    is_undone_ = tag == "ROLLBACK";
    if (tag == "BEGIN" || tag.starts_with("START")) talk.is_in_transaction = true;
    const char* const plain_result = is_undone_ ? "rolled back" : "ok";
    last_->rows = rows;
    talk.succeed(last_, has_rows ? result_of_query(*last_, rows, value_) : plain_result,
                 tag_reports_change(tag) ? Access::write : access_of_query(*last_, rows));
    talk.follow_savepoints(*last_);
    if (tag.starts_with("COMMIT")) talk.commit(last_);
  }

  // A statement that writes has run to its end before its first row is returned.
  void take_suspension(Conversation& talk) {
    const bool is_query = last_->name.starts_with("SELECT") || last_->name.find(' ') == std::string::npos;
    is_undone_ = false;
    talk.succeed(last_, "some rows", is_query ? access_of_query(*last_, 1) : Access::write);
  }

  void take_error(std::string_view fields, Conversation& talk) {
    is_undone_ = true;
    if (!next_step()) return;
    std::string field;
    while (!fields.empty() && !field.starts_with('M')) field = take_c_string(fields);
    talk.fail(last_, "ERROR " + field.erase(0, 1));
  }

  void take_ready(std::string_view status, Conversation& talk) {
    if (status == "I" && !is_undone_) talk.commit(last_);
    while (next_step()) last_->result = "skipped";
    if (!awaited_.empty()) awaited_.pop_front();
    talk.is_in_transaction = status != "I";
    if (!talk.is_in_transaction) talk.uncommitted.clear();
    if (!talk.is_in_transaction && awaited_.empty()) portals_.clear();
    last_ = nullptr;
    is_undone_ = is_copying_ = false;
  }

  std::string requests_;
  std::string responses_;
  std::map<std::string, std::string> prepared_;
  std::map<std::string, std::vector<RunEvent>> portals_;
  std::deque<PeerStep> awaited_;  // Null stands for a ReadyForQuery.
  PeerStep last_;
  std::string value_;         // the beginning of the latest row
  bool has_started_ = false;  // Messages have a type byte from then on.
  bool is_copying_ = false;
  bool is_undone_ = false;  // The last response was an error or a rollback.
};

}  // namespace

std::unique_ptr<PeerReader> postgres_reader(std::string_view request) {
  const std::uint64_t version = postgres_version_of(request);
  return version == kPostgresVersion || version == kPostgresNegotiation ? std::make_unique<PostgresReader>()
                                                                        : nullptr;
}

}  // namespace wt::harness::process
