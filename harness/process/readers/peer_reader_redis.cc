// Reads versions 2 and 3 of Redis's protocol RESP.
#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/core/text/text.h"
#include "harness/process/readers/http_reader.h"
#include "harness/process/readers/peer_reader.h"
#include "harness/process/readers/sql_text.h"

namespace wt::harness::process {
namespace {

constexpr std::string_view kRedisLogins = " AUTH HELLO CLIENT SELECT QUIT COMMAND READONLY ";
// Their arguments are no keys, and may hold passwords.
constexpr std::string_view kRedisAdministration = " ACL CONFIG MIGRATE SENTINEL SCRIPT FUNCTION ";
// A reply does not say whether its command has written, so any other command may have.
constexpr std::string_view kRedisReads =
    " PING INFO TIME MULTI DISCARD WATCH UNWATCH EXISTS TYPE TTL PTTL KEYS SCAN DBSIZE GET MGET STRLEN "
    "GETRANGE GETBIT"
    " HGET HMGET HGETALL HEXISTS HKEYS HVALS HLEN HSCAN LINDEX LLEN LRANGE SCARD SISMEMBER SMISMEMBER "
    "SMEMBERS SSCAN"
    " ZCARD ZCOUNT ZRANGE ZRANGEBYSCORE ZREVRANGE ZRANK ZSCORE ZSCAN XLEN XRANGE XREAD XPENDING PFCOUNT "
    "SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE PUBSUB ECHO WAIT ROLE LASTSAVE "
    "DUMP OBJECT MEMORY RANDOMKEY TOUCH EXPIRETIME PEXPIRETIME SUBSTR LCS BITCOUNT BITPOS BITFIELD_RO "
    "SORT_RO EVAL_RO EVALSHA_RO FCALL_RO GEODIST GEOHASH GEOPOS GEOSEARCH GEORADIUS_RO GEORADIUSBYMEMBER_RO "
    "HSTRLEN HRANDFIELD HTTL HPTTL HEXPIRETIME HPEXPIRETIME LPOS SDIFF SINTER SINTERCARD SUNION SRANDMEMBER "
    "XINFO XREVRANGE ZDIFF ZINTER ZINTERCARD ZUNION ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGEBYLEX ZREVRANGEBYLEX "
    "ZREVRANGEBYSCORE ZREVRANK ";

bool is_redis_command_in(std::string_view commands, const std::string& name) {
  return commands.find(" " + name.substr(0, name.find(' ')) + " ") != std::string_view::npos;
}

struct RespValue {
  char type = 0;
  std::int64_t size = 0;            // of an aggregate or a string; -1: it is null
  std::vector<std::string> leaves;  // the beginnings of the first few
};

// Cuts a stream into values.
class RespStream {
 public:
  std::vector<RespValue> read(std::string_view bytes, Conversation& talk) {
    std::vector<RespValue> values;
    std::string_view rest = talk.buffered(buffer_, bytes);
    for (std::string_view next = rest; !talk.is_lost && take_element(next, talk); rest = next) {
      if (left_ == 0) values.push_back(std::exchange(value_, {}));
    }
    buffer_.erase(0, buffer_.size() - rest.size());
    return values;
  }
  bool is_between_values() const { return buffer_.empty() && left_ == 0; }

 private:
  bool take_element(std::string_view& bytes, Conversation& talk) {
    constexpr std::size_t kMostLeaves = 16;
    constexpr std::size_t kMostLeaf_bytes = 200;
    const std::size_t end = bytes.find("\r\n", 1);
    if (end == std::string_view::npos) return false;
    const char type = bytes[0];
    const auto is_one_of = [type](std::string_view types) {
      return types.find(type) != std::string_view::npos;
    };
    std::string_view leaf = take_bytes(bytes, end + 2).substr(1, end - 1);
    std::int32_t size = type == '_' ? -1 : 0;
    talk.is_lost = is_one_of("$!=*~>%") ? !absl::SimpleAtoi(std::string(leaf), &size) : !is_one_of("+-:_#,(");
    if (talk.is_lost) return false;
    if (is_one_of("$!=") && size >= 0) {
      if (std::ssize(bytes) - 2 < size) return false;
      leaf = take_bytes(bytes, static_cast<std::size_t>(size));
      take_bytes(bytes, 2);
    }
    if (left_ == 0) value_ = {type, size, {}};
    left_ = std::max<std::int64_t>(0, left_ - 1);
    if (is_one_of("*~>%")) {
      left_ += std::max<std::int64_t>(0, size) * (type == '%' ? 2 : 1);
    } else if (value_.leaves.size() < kMostLeaves) {
      value_.leaves.emplace_back(leaf.substr(0, kMostLeaf_bytes));
    }
    return true;
  }

  std::string buffer_;
  RespValue value_;
  std::int64_t left_ = 0;  // the elements that `value_` still lacks
};

RunEvent event_of_command(std::vector<std::string> words) {
  const std::string command = words[0];
  RunEvent event{.text = command};
  event.set_name(command);
  if (is_redis_command_in(kRedisAdministration, command)) return event;
  // A script and the number of its keys precede the first key.
  if ((command.starts_with("EVAL") || command.starts_with("FCALL")) && words.size() > 2)
    words.erase(words.begin() + 1, words[2] == "0" ? words.end() : words.begin() + 3);
  if (words.size() == 1) return event;
  event.set_name(command, without_ids(words[1].substr(0, words[1].find(' ')), ':'));
  event.data = absl::StrJoin(words, " ");
  event.text = mentions_secret(event.data) ? event.name + " ?" : event.data;
  return event;
}

class RedisReader final : public PeerReader {
 public:
  void on_request(std::string_view bytes, Conversation& talk) override {
    talk.add_to_shape(bytes);
    for (RespValue& command : requests_.read(bytes, talk)) {
      if (command.leaves.empty()) continue;
      absl::AsciiStrToUpper(command.leaves.data());
      const bool is_login = is_redis_command_in(kRedisLogins, command.leaves[0]);
      awaited_.push_back(is_login ? nullptr : talk.begin(event_of_command(std::move(command.leaves))));
    }
    talk.is_request_whole = requests_.is_between_values();
    if (awaited_.size() > kMostOpenSteps) talk.is_lost = true;
  }

  bool on_response(std::string_view bytes, Conversation& talk) override {
    for (const RespValue& reply : responses_.read(bytes, talk)) {
      if (awaited_.empty()) break;
      const PeerStep step = awaited_.front();
      if (reply.type == '>' && (!step || !step->verb.ends_with("SUBSCRIBE"))) continue;
      awaited_.pop_front();
      talk.add_to_shape(absl::StrJoin(reply.leaves, " "));
      if (step) take_reply(step, reply, talk);
    }
    return awaited_.empty();
  }

 private:
  static std::string result_of(const RespValue& reply) {
    if (reply.size < 0) return "nil";
    if (reply.type == '$' || reply.type == '=') return counted(reply.size, "byte");
    return reply.size > 0 || reply.leaves.empty() ? counted(reply.size, "item") : reply.leaves[0];
  }

  static void take_reply(const PeerStep& step, const RespValue& reply, Conversation& talk) {
    const bool is_error = reply.type == '-' || reply.type == '!';
    const bool has_declined =
        reply.size < 0 ? is_redis_command_in(" SET EXEC LPOP RPOP BLPOP BRPOP XREADGROUP ", step->name)
                       : result_of(reply) == "0" &&
                             is_redis_command_in(" SETNX HSETNX MSETNX SADD SREM DEL HDEL ", step->name);
    const bool reads = has_declined || step->name == "EXEC" || is_redis_command_in(kRedisReads, step->name);
    if (step->name == "MULTI" && !is_error) talk.is_in_transaction = true;
    if (is_error) talk.fail(step, absl::StrJoin(reply.leaves, " "));
    if (!is_error) talk.succeed(step, result_of(reply), reads ? Access::read : Access::unknown);
    if (talk.is_in_transaction && step->name != "EXEC" && step->name != "DISCARD") return;
    if (!is_error && !has_declined && step->name != "DISCARD") talk.commit(step);
    talk.uncommitted.clear();
    talk.is_in_transaction = false;
  }

  RespStream requests_;
  RespStream responses_;
  std::deque<PeerStep> awaited_;  // Null stands for a command of the login.
};

}  // namespace

std::unique_ptr<PeerReader> redis_reader(std::string_view request) {
  const bool is_array = request.size() > 1 && request[0] == '*' && request[1] >= '1' && request[1] <= '9';
  return is_array ? std::make_unique<RedisReader>() : nullptr;
}

}  // namespace wt::harness::process
