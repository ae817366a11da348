// The id and epoch of an idempotent producer.
#pragma once

#include "harness/frozen/rdkafka/client.h"

namespace wt::rdkafka {

class ProducerId {
 public:
  struct Value {
    std::int64_t id = -1;
    std::int16_t epoch = -1;

    friend bool operator==(const Value&, const Value&) = default;
  };

  explicit ProducerId(Client& client);

  bool is_usable() const noexcept { return state_ == State::usable; }
  const Value& value() const noexcept { return value_; }
  // Returns the error of the latest request that is being repeated.
  Code last_error() const noexcept { return last_error_; }

  // Takes a new epoch, or the first id, once no batch is in flight.
  void renew();
  // The sequence numbers cannot go on. In a transaction that needs an abort first.
  void bump(Producer& producer, Code code, const std::string& text);
  // Messages with sequence numbers were purged. A transaction's abort renews the epoch if has_gap() says so.
  void note_gap();
  bool has_gap() const noexcept { return has_gap_; }
  void work(Producer& producer);

 private:
  enum class State : std::uint8_t { absent, draining, wanted, requested, usable };

  void request(Producer& producer);

  Client& client_;
  const bool is_transactional_;
  State state_;
  Value value_;
  bool has_gap_ = false;
  Code last_error_ = kOk;
  TimeNs retry_at_ns_ = 0;
};

}  // namespace wt::rdkafka
