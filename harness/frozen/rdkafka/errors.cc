#include "harness/frozen/rdkafka/errors.h"

#include <cerrno>
#include <cstdarg>
#include <map>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "harness/frozen/rdkafka/scheduler.h"

namespace wt::rdkafka {
namespace {

constexpr int kFirstLocalCode = RD_KAFKA_RESP_ERR__BAD_MSG;
constexpr int kLastBrokerCode = 255;  // The enumeration can hold no larger value.

// The local codes are consecutive.
constexpr const char* kLocalNames[] = {"BAD_MSG",
                                       "BAD_COMPRESSION",
                                       "DESTROY",
                                       "FAIL",
                                       "TRANSPORT",
                                       "CRIT_SYS_RESOURCE",
                                       "RESOLVE",
                                       "MSG_TIMED_OUT",
                                       "PARTITION_EOF",
                                       "UNKNOWN_PARTITION",
                                       "FS",
                                       "UNKNOWN_TOPIC",
                                       "ALL_BROKERS_DOWN",
                                       "INVALID_ARG",
                                       "TIMED_OUT",
                                       "QUEUE_FULL",
                                       "ISR_INSUFF",
                                       "NODE_UPDATE",
                                       "SSL",
                                       "WAIT_COORD",
                                       "UNKNOWN_GROUP",
                                       "IN_PROGRESS",
                                       "PREV_IN_PROGRESS",
                                       "EXISTING_SUBSCRIPTION",
                                       "ASSIGN_PARTITIONS",
                                       "REVOKE_PARTITIONS",
                                       "CONFLICT",
                                       "STATE",
                                       "UNKNOWN_PROTOCOL",
                                       "NOT_IMPLEMENTED",
                                       "AUTHENTICATION",
                                       "NO_OFFSET",
                                       "OUTDATED",
                                       "TIMED_OUT_QUEUE",
                                       "UNSUPPORTED_FEATURE",
                                       "WAIT_CACHE",
                                       "INTR",
                                       "KEY_SERIALIZATION",
                                       "VALUE_SERIALIZATION",
                                       "KEY_DESERIALIZATION",
                                       "VALUE_DESERIALIZATION",
                                       "PARTIAL",
                                       "READ_ONLY",
                                       "NOENT",
                                       "UNDERFLOW",
                                       "INVALID_TYPE",
                                       "RETRY",
                                       "PURGE_QUEUE",
                                       "PURGE_INFLIGHT",
                                       "FATAL",
                                       "INCONSISTENT",
                                       "GAPLESS_GUARANTEE",
                                       "MAX_POLL_EXCEEDED",
                                       "UNKNOWN_BROKER",
                                       "NOT_CONFIGURED",
                                       "FENCED",
                                       "APPLICATION",
                                       "ASSIGNMENT_LOST",
                                       "NOOP",
                                       "AUTO_OFFSET_RESET"};

struct Label {
  Code code;
  const char* text;
};

// The other codes of brokers have Kafka's name.
constexpr Label kOwnNames[] = {{RD_KAFKA_RESP_ERR_UNKNOWN, "UNKNOWN"},
                               {RD_KAFKA_RESP_ERR_NO_ERROR, "NO_ERROR"},
                               {RD_KAFKA_RESP_ERR_INVALID_MSG, "INVALID_MSG"},
                               {RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, "UNKNOWN_TOPIC_OR_PART"},
                               {RD_KAFKA_RESP_ERR_INVALID_MSG_SIZE, "INVALID_MSG_SIZE"},
                               {RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION, "NOT_LEADER_FOR_PARTITION"},
                               {RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, "MSG_SIZE_TOO_LARGE"},
                               {RD_KAFKA_RESP_ERR_STALE_CTRL_EPOCH, "STALE_CTRL_EPOCH"},
                               {RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION, "TOPIC_EXCEPTION"}};

// Programs compare these texts. The description of any other code is its name in words.
constexpr Label kComparedTexts[] = {
    {RD_KAFKA_RESP_ERR_NO_ERROR, "Success"},
    {RD_KAFKA_RESP_ERR_UNKNOWN, "Unknown broker error"},
    {RD_KAFKA_RESP_ERR__TRANSPORT, "Local: Broker transport failure"},
    {RD_KAFKA_RESP_ERR__MSG_TIMED_OUT, "Local: Message timed out"},
    {RD_KAFKA_RESP_ERR__PARTITION_EOF, "Broker: No more messages"},
    {RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN, "Local: All broker connections are down"},
    {RD_KAFKA_RESP_ERR__INVALID_ARG, "Local: Invalid argument or configuration"},
    {RD_KAFKA_RESP_ERR__STATE, "Local: Erroneous state"},
    {RD_KAFKA_RESP_ERR__NO_OFFSET, "Local: No offset stored"},
    {RD_KAFKA_RESP_ERR__FATAL, "Local: Fatal error"},
    {RD_KAFKA_RESP_ERR__PURGE_QUEUE, "Local: Purged in queue"},
    {RD_KAFKA_RESP_ERR__PURGE_INFLIGHT, "Local: Purged in flight"},
    {RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, "Broker: Unknown topic or partition"},
    {RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, "Broker: Message size too large"},
    {RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS, "Broker: Not enough in-sync replicas"},
    {RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID, "Broker: Unknown member"},
    {RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS, "Broker: Group rebalance in progress"}};

constexpr std::pair<Code, int> kErrnos[] = {{RD_KAFKA_RESP_ERR__INVALID_ARG, EINVAL},
                                            {RD_KAFKA_RESP_ERR__CONFLICT, EBUSY},
                                            {RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC, ENOENT},
                                            {RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION, ESRCH},
                                            {RD_KAFKA_RESP_ERR__TIMED_OUT, ETIMEDOUT},
                                            {RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, EMSGSIZE},
                                            {RD_KAFKA_RESP_ERR__QUEUE_FULL, ENOBUFS},
                                            {RD_KAFKA_RESP_ERR__FATAL, ECANCELED},
                                            {RD_KAFKA_RESP_ERR__STATE, ENOEXEC},
                                            {RD_KAFKA_RESP_ERR__INTR, EINTR},
                                            {RD_KAFKA_RESP_ERR_NO_ERROR, 0}};

struct Description {
  std::string name;
  std::string text;
};

std::map<int, Description> describe_all() {
  static_assert(kFirstLocalCode + static_cast<int>(std::size(kLocalNames)) - 1 ==
                RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET);
  std::map<int, Description> all;
  int local = kFirstLocalCode;
  for (const char* name : kLocalNames) all[local++].name = absl::StrCat("_", name);
  for (int code = -1; code <= kLastBrokerCode; ++code) {
    const std::string name(error_name(static_cast<ErrorCode>(code)));
    if (error_from_name(name)) all[code].name = name;
  }
  for (const Label& own : kOwnNames) all[own.code].name = own.text;
  for (auto& [code, description] : all) {
    const bool is_local = description.name.front() == '_';
    std::string words = absl::StrReplaceAll(description.name.substr(is_local ? 1 : 0), {{"_", " "}});
    std::transform(words.begin() + 1, words.end(), words.begin() + 1, absl::ascii_tolower);
    description.text = absl::StrCat(is_local ? "Local: " : "Broker: ", words);
  }
  for (const Label& compared : kComparedTexts) all[compared.code].text = compared.text;
  return all;
}

// It is never destroyed, because the destructors of the user's globals may ask for a text.
const std::map<int, Description>& descriptions() {
  static const auto* const all = new std::map<int, Description>(describe_all());
  return *all;
}

// Each simulated process has its own, as each thread has in librdkafka.
int& last_error_of_caller() {
  thread_local int outside_a_run = kOk;
  const Scheduler* const scheduler = Scheduler::existing();
  return scheduler == nullptr ? outside_a_run : scheduler->current().last_error;
}

thread_local char unknown_code_text[32];

}  // namespace

Code code_of(ErrorCode error) {
  const int number = static_cast<int>(error);
  return number < -1 || number > kLastBrokerCode ? RD_KAFKA_RESP_ERR_UNKNOWN : static_cast<Code>(number);
}

bool is_transient(Code code) {
  return is_one_of(
      code,
      {RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR__TIMED_OUT, RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT,
       RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS,
       RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND, RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS});
}

bool is_misdirected(Code code) {
  return is_one_of(code, {RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE, RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
                          RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE, RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE,
                          RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE, RD_KAFKA_RESP_ERR_NOT_COORDINATOR,
                          RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR});
}

rd_kafka_error_t* to_error(Failure failure) {
  if (!failure) return nullptr;
  auto error = std::make_unique<rd_kafka_error_s>();
  error->failure = std::move(failure);
  return hand_over(std::move(error));
}

int set_last_error(Code code) {
  last_error_of_caller() = code;
  errno = EINVAL;
  for (const auto& [known, number] : kErrnos) {
    if (known == code) errno = number;
  }
  return code == kOk ? 0 : -1;
}

}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

const char* rd_kafka_err2name(rd_kafka_resp_err_t code) {
  const auto found = descriptions().find(code);
  if (found != descriptions().end()) return found->second.name.c_str();
  std::snprintf(unknown_code_text, sizeof unknown_code_text, "ERR_%d?", static_cast<int>(code));
  return unknown_code_text;
}

const char* rd_kafka_err2str(rd_kafka_resp_err_t code) {
  const auto found = descriptions().find(code);
  if (found != descriptions().end()) return found->second.text.c_str();
  std::snprintf(unknown_code_text, sizeof unknown_code_text, "Err-%d?", static_cast<int>(code));
  return unknown_code_text;
}

void rd_kafka_get_err_descs(const rd_kafka_err_desc** all, size_t* count) {
  static const auto* const table = [] {
    auto* rows = new std::vector<rd_kafka_err_desc>();
    for (const auto& [code, description] : descriptions())
      rows->push_back({static_cast<Code>(code), description.name.c_str(), description.text.c_str()});
    return rows;
  }();
  *all = table->data();
  *count = table->size();
}

rd_kafka_resp_err_t rd_kafka_last_error() {
  return static_cast<Code>(last_error_of_caller());
}

int rd_kafka_errno() {
  return errno;
}

rd_kafka_resp_err_t rd_kafka_errno2err(int number) {
  for (const auto& [code, known] : kErrnos) {
    if (known == number && number != 0) return code;
  }
  return RD_KAFKA_RESP_ERR__FAIL;
}

rd_kafka_error_t* rd_kafka_error_new(rd_kafka_resp_err_t code, const char* format, ...) {
  char text[1024] = "";
  if (format != nullptr) {
    va_list arguments;
    va_start(arguments, format);
    std::vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
  }
  auto error = std::make_unique<rd_kafka_error_s>();
  error->failure = {code, text};
  return hand_over(std::move(error));
}

void rd_kafka_error_destroy(rd_kafka_error_t* error) {
  delete error;
}

rd_kafka_resp_err_t rd_kafka_error_code(const rd_kafka_error_t* error) {
  return error == nullptr ? kOk : error->failure.code;
}

const char* rd_kafka_error_name(const rd_kafka_error_t* error) {
  return error == nullptr ? "" : rd_kafka_err2name(error->failure.code);
}

const char* rd_kafka_error_string(const rd_kafka_error_t* error) {
  if (error == nullptr) return "";
  return error->failure.text.empty() ? rd_kafka_err2str(error->failure.code) : error->failure.text.c_str();
}

int rd_kafka_error_is_fatal(const rd_kafka_error_t* error) {
  return error != nullptr && error->failure.kind == Failure::Class::fatal;
}

int rd_kafka_error_is_retriable(const rd_kafka_error_t* error) {
  return error != nullptr && error->failure.kind == Failure::Class::retriable;
}

int rd_kafka_error_txn_requires_abort(const rd_kafka_error_t* error) {
  return error != nullptr && error->failure.kind == Failure::Class::abortable;
}

}  // extern "C"
#pragma GCC visibility pop
