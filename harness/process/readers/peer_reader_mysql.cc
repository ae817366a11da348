// Reads the protocol of MySQL and MariaDB.
#include <algorithm>
#include <map>
#include <utility>

#include "harness/process/readers/peer_reader.h"
#include "harness/process/readers/sql_text.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kMysqlHeader_bytes = 4;
constexpr std::size_t kLongestMysqlPacket_bytes = 0xFF'FFFF;

std::uint64_t take_little_endian(std::string_view& bytes, std::size_t size) {
  std::uint64_t value = 0;
  for (int shift = 0; const char byte : take_bytes(bytes, size)) {
    value |= std::uint64_t{static_cast<std::uint8_t>(byte)} << shift;
    shift += 8;
  }
  return value;
}

std::uint64_t take_length_encoded(std::string_view& bytes) {
  const std::uint64_t first = take_little_endian(bytes, 1);
  if (first < 0xFC) return first;
  return take_little_endian(bytes, first == 0xFE ? 8 : first - 0xFA);
}

// Hands over the sequence number and the payload of each whole packet, and leaves the rest in the buffer.
template <class Take>
void take_mysql_packets(std::string& buffer, Conversation& talk, const Take& take) {
  std::string_view rest = buffer;
  for (std::string_view next = rest; next.size() >= kMysqlHeader_bytes && !talk.is_lost; rest = next) {
    const std::uint64_t length = take_little_endian(next, 3);
    const std::uint64_t sequence = take_little_endian(next, 1);
    talk.is_lost = length == kLongestMysqlPacket_bytes;
    if (next.size() < length) break;
    take(sequence, take_bytes(next, length));
  }
  buffer.erase(0, buffer.size() - rest.size());
}

// Takes one value of the binary protocol.
std::string take_mysql_value(std::string_view& bytes, std::uint64_t type) {
  enum Type : std::uint8_t {
    tiny = 1,
    small,
    medium,
    single,
    twofold,
    null,
    big = 8,
    year = 13,
    first_text = 15
  };
  const std::uint64_t code = type & 0xFF;
  if (code == null) return "NULL";
  if (code == tiny || code == small || code == medium || code == big || code == year) {
    const std::size_t size = code == medium ? 4 : (code == year ? 2 : code);
    const std::uint64_t value = take_little_endian(bytes, size);
    const std::size_t unused_bits = 64 - 8 * size;
    const bool is_unsigned = (type & 0x8000) != 0;
    return is_unsigned ? std::to_string(value)
                       : std::to_string(static_cast<std::int64_t>(value << unused_bits) >> unused_bits);
  }
  const std::string_view value =
      take_bytes(bytes, code == single ? 4 : (code == twofold ? 8 : take_length_encoded(bytes)));
  return code == 0 || code >= first_text ? "'" + std::string(value) + "'" : "<binary>";
}

class MysqlReader final : public PeerReader {
 public:
  void on_request(std::string_view bytes, Conversation& talk) override {
    talk.buffered(requests_, bytes);
    take_mysql_packets(requests_, talk, [&](std::uint64_t sequence, std::string_view payload) {
      if (!std::exchange(has_client_, true)) {
        capabilities_ &= take_little_endian(payload, 4);
        talk.is_lost = (capabilities_ & kUnreadable) != 0;
        awaited_.push_back({Phase::login});
      } else if (sequence == 0 && (awaited_.empty() || !awaited_.front().sends_file)) {
        take_command(payload, talk);
      }
    });
    talk.is_request_whole = requests_.empty();
    if (std::max(awaited_.size(), prepared_.size()) > kMostOpenSteps) talk.is_lost = true;
  }

  bool on_response(std::string_view bytes, Conversation& talk) override {
    talk.buffered(responses_, bytes);
    take_mysql_packets(responses_, talk, [&](std::uint64_t /*sequence*/, std::string_view payload) {
      if (!has_client_) take_greeting(payload);
      if (!awaited_.empty() && !payload.empty() && take_response(awaited_.front(), payload, talk))
        awaited_.pop_front();
    });
    return awaited_.empty();
  }

 private:
  static constexpr std::uint64_t kUnreadable = 0x20 | 0x800 | 1 << 26;  // zlib, TLS and zstd
  static constexpr std::uint64_t kDeprecateEof = 1 << 24;
  static constexpr std::uint64_t kQueryAttributes = 1 << 27;
  static constexpr std::uint64_t kInTransaction = 1;
  static constexpr std::uint64_t kMoreResults = 8;
  static constexpr std::uint64_t kCursorExists = 0x40;
  // MariaDB lets a client execute the statement that it has just asked to prepare.
  static constexpr std::uint64_t kLastPrepared = UINT32_MAX;

  enum class Phase : std::uint8_t { login, one_packet, preparation, definitions, result, columns, rows };
  struct Command {
    Phase phase = Phase::result;
    std::string text{};  // of a preparation
    std::deque<PeerStep> steps{};
    std::uint64_t packets_left = 0;
    std::int64_t rows = 0;
    std::string value{};  // the beginning of the latest row
    bool sends_file = false;
  };
  struct Prepared {
    std::string text;
    std::uint64_t parameters = 0;
    std::vector<std::uint64_t> types{};
  };

  bool has(std::uint64_t capability) const { return (capabilities_ & capability) != 0; }
  std::uint64_t eof_packets() const { return has(kDeprecateEof) ? 0 : 1; }

  void take_greeting(std::string_view payload) {
    constexpr std::size_t kBehindVersion_bytes = 14;
    take_bytes(payload, payload.find('\0'));
    take_bytes(payload, kBehindVersion_bytes);
    capabilities_ = take_little_endian(payload, 2);
    take_bytes(payload, 3);
    capabilities_ |= take_little_endian(payload, 2) << 16;
  }

  void take_command(std::string_view payload, Conversation& talk) {
    enum Code : std::uint8_t {
      quit = 1,
      query = 3,
      field_list,
      change_user = 0x11,
      binlog,
      prepare = 0x16,
      execute,
      long_data,
      close,
      fetch = 0x1C,
      binlog_by_id = 0x1E,
      bulk = 0xFA
    };
    const std::uint64_t code = take_little_endian(payload, 1);
    if (code != quit && code != change_user) talk.access = std::max(talk.access, Access::read);
    switch (code) {
      case query:
        skip_attributes(payload);
        return begin_statements(payload, {}, talk);
      case prepare:
        prepared_[kLastPrepared] = {std::string(payload)};
        return awaited_.push_back({Phase::preparation, std::string(payload)});
      case execute:
      case bulk: {
        Prepared& statement = prepared_[take_little_endian(payload, 4)];
        return begin_statements(statement.text,
                                code == bulk ? std::vector<std::string>() : parameters_of(statement, payload),
                                talk);
      }
      case long_data:  // The execution then lacks this value, so the others cannot be told apart.
        prepared_[take_little_endian(payload, 4)].parameters = 0;
        return;
      case close:
        prepared_.erase(take_little_endian(payload, 4));
        return;
      case quit:
        return;
      case binlog:
      case binlog_by_id:
        talk.is_lost = true;
        return;
      case fetch:
      case field_list:
        return awaited_.push_back({Phase::rows});
      default:
        return awaited_.push_back({code == change_user ? Phase::login : Phase::one_packet});
    }
  }

  void skip_attributes(std::string_view& payload) const {
    if (!has(kQueryAttributes)) return;
    const std::uint64_t count = take_length_encoded(payload);
    take_length_encoded(payload);
    std::vector<std::uint64_t> types;
    take_values(payload, count, types);
  }

  std::vector<std::string> parameters_of(Prepared& statement, std::string_view payload) const {
    take_bytes(payload, 5);  // the flags and the number of iterations
    const bool has_count = statement.parameters > 0 && has(kQueryAttributes);
    const std::uint64_t count = has_count ? take_length_encoded(payload) : statement.parameters;
    return take_values(payload, count, statement.types);
  }

  std::vector<std::string> take_values(std::string_view& payload, std::uint64_t count,
                                       std::vector<std::uint64_t>& types) const {
    if (count == 0 || count / 8 >= payload.size()) return {};
    const std::string_view nulls = take_bytes(payload, (count + 7) / 8);
    if (take_little_endian(payload, 1) == 1) {
      for (types.clear(); types.size() < count && !payload.empty();) {
        types.push_back(take_little_endian(payload, 2));
        if (has(kQueryAttributes)) take_bytes(payload, take_length_encoded(payload));
      }
    }
    std::vector<std::string> values;
    for (std::size_t index = 0; index < count && index < types.size(); ++index) {
      const bool is_null = (nulls[index / 8] >> (index % 8) & 1) != 0;
      values.push_back(is_null ? "NULL" : take_mysql_value(payload, types[index]));
    }
    return values;
  }

  void begin_statements(std::string_view text, const std::vector<std::string>& values, Conversation& talk) {
    talk.add_to_shape(without_digits(text));
    awaited_.push_back({Phase::result});
    for (RunEvent& statement : read_sql(text, SqlDialect::mysql, values))
      awaited_.back().steps.push_back(talk.begin(std::move(statement)));
  }

  // This function and the next four return whether the command has its whole response.
  bool take_response(Command& command, std::string_view payload, Conversation& talk) {
    const bool is_eof = payload[0] == '\xFE';
    if (payload[0] == '\xFF') return take_error(command, payload, talk);
    switch (command.phase) {
      case Phase::login:
        return payload[0] == 0;
      case Phase::one_packet:
        return true;
      case Phase::preparation:
        return take_preparation(command, payload.substr(1));
      case Phase::definitions:
        return --command.packets_left == 0;
      case Phase::result:
        return take_result(command, payload, talk);
      case Phase::columns:
        if (--command.packets_left == 0) command.phase = Phase::rows;
        return is_eof && payload.size() > 3 && (static_cast<std::uint8_t>(payload[3]) & kCursorExists) != 0 &&
               take_end(command, payload, talk);
      case Phase::rows:
        break;
    }
    if (is_eof) return take_end(command, payload, talk);
    ++command.rows;
    // A binary row begins with 0 and a byte of null flags.
    const std::uint64_t length = take_length_encoded(payload);
    command.value = length == 0 ? std::to_string(take_little_endian(payload, 5) >> 8)
                                : std::string(payload.substr(0, length));
    return false;
  }

  static bool take_error(Command& command, std::string_view payload, Conversation& talk) {
    constexpr std::size_t kBeforeMessage_bytes = 9;
    if (payload.starts_with("\xFF\xFF\xFF")) return false;  // MariaDB reports progress so.
    take_bytes(payload, kBeforeMessage_bytes);
    for (const PeerStep& step : command.steps) {
      step->result = "skipped";
      step->awaits_response = false;
    }
    if (!command.steps.empty()) talk.fail(command.steps.front(), "ERROR " + std::string(payload));
    return true;
  }

  bool take_preparation(Command& command, std::string_view payload) {
    const std::uint64_t id = take_little_endian(payload, 4);
    const std::uint64_t columns = take_little_endian(payload, 2);
    const std::uint64_t parameters = take_little_endian(payload, 2);
    prepared_[id] = {command.text, parameters};
    for (const std::uint64_t count : {columns, parameters})
      command.packets_left += count == 0 ? 0 : count + eof_packets();
    command.phase = Phase::definitions;
    return command.packets_left == 0;
  }

  bool take_result(Command& command, std::string_view payload, Conversation& talk) const {
    if (payload[0] == 0) return take_end(command, payload, talk);
    command.sends_file = payload[0] == '\xFB';
    if (command.sends_file) return false;
    const std::uint64_t columns = take_length_encoded(payload);
    const bool omits_definitions = payload.starts_with('\0');
    command.packets_left = (omits_definitions ? 0 : columns) + eof_packets();
    command.phase = command.packets_left == 0 ? Phase::rows : Phase::columns;
    return false;
  }

  // An EOF packet has two bytes before its status, where an OK packet has the rows and the last id.
  bool take_end(Command& command, std::string_view payload, Conversation& talk) const {
    const bool has_rows = take_little_endian(payload, 1) != 0;
    std::int64_t rows = std::exchange(command.rows, 0);
    if (has_rows && !has(kDeprecateEof)) {
      take_bytes(payload, 2);
    } else {
      const std::uint64_t changed = take_length_encoded(payload);
      if (!has_rows) rows = static_cast<std::int64_t>(changed);
      take_length_encoded(payload);
    }
    const std::uint64_t status = take_little_endian(payload, 2);
    command.phase = Phase::result;
    if (command.steps.empty()) return (status & kMoreResults) == 0;
    const PeerStep step = command.steps.front();
    if (command.steps.size() > 1) command.steps.pop_front();
    Access access = rows > 0 && !has_rows ? Access::write : access_of_query(*step, rows);
    if (step->name.starts_with("CALL")) access = std::max(access, Access::unknown);
    const bool stays_open = (status & kInTransaction) != 0;
    talk.is_in_transaction = talk.is_in_transaction || stays_open;
    step->rows = rows;
    talk.succeed(step,
                 has_rows || step->name.find(' ') != std::string::npos
                     ? result_of_query(*step, rows, command.value)
                     : "ok",
                 access);
    talk.add_to_shape(step->result);
    // The status says that a transaction has ended, but not how.
    if (!stays_open && step->name != "ROLLBACK") talk.commit(step);
    if (!stays_open) talk.uncommitted.clear();
    talk.is_in_transaction = stays_open;
    talk.follow_savepoints(*step);
    return (status & kMoreResults) == 0;
  }

  std::string requests_;
  std::string responses_;
  std::deque<Command> awaited_;
  std::map<std::uint64_t, Prepared> prepared_;
  std::uint64_t capabilities_ = 0;
  bool has_client_ = false;
};

}  // namespace

std::unique_ptr<PeerReader> mysql_reader(std::string_view greeting) {
  constexpr char kProtocolVersion = 10;
  const std::uint64_t length = take_little_endian(greeting, kMysqlHeader_bytes);
  return length == greeting.size() && greeting.starts_with(kProtocolVersion) ? std::make_unique<MysqlReader>()
                                                                             : nullptr;
}

}  // namespace wt::harness::process
