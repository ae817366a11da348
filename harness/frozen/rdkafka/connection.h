// One connection of a client to a broker, with its requests in flight.
#pragma once

#include <deque>
#include <functional>

#include "harness/frozen/rdkafka/errors.h"
#include "harness/frozen/rdkafka/scheduler.h"
#include "sim/kafka/wire/frame.h"
#include "sim/network/frame_buffer.h"

namespace wt::rdkafka {

// The versions are those of librdkafka 2.0.2, because some error codes depend on them.
struct Api {
  std::int16_t key;
  std::int16_t version;
};
inline constexpr Api kProduce{0, 7};
inline constexpr Api kFetch{1, 11};
inline constexpr Api kListOffsets{2, 2};
inline constexpr Api kMetadata{3, 4};
inline constexpr Api kOffsetCommit{8, 7};
inline constexpr Api kOffsetFetch{9, 7};
inline constexpr Api kFindCoordinator{10, 2};
inline constexpr Api kJoinGroup{11, 5};
inline constexpr Api kHeartbeat{12, 3};
inline constexpr Api kLeaveGroup{13, 1};
inline constexpr Api kSyncGroup{14, 3};
inline constexpr Api kSaslHandshake{17, 1};
inline constexpr Api kInitProducerId{22, 4};
inline constexpr Api kAddPartitionsToTxn{24, 0};
inline constexpr Api kAddOffsetsToTxn{25, 0};
inline constexpr Api kEndTxn{26, 1};
inline constexpr Api kTxnOffsetCommit{28, 3};
inline constexpr Api kSaslAuthenticate{36, 1};

class Connection {
 public:
  Connection(rd_kafka_t& client, std::int32_t broker);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  std::int32_t broker() const noexcept { return broker_; }
  bool is_open() const noexcept { return socket_.id != 0; }
  std::uint64_t failures() const noexcept { return failures_; }
  // Connects if necessary, and returns whether a request can be sent now.
  bool prepare();
  // Fails the requests in flight. The next request goes to the other broker.
  void move_to(std::int32_t broker);

  // `done(code, response)` is called once, from work(). After a local error the response is empty. A timeout
  // of 0 stands for socket.timeout.ms, and a timeout closes the connection.
  template <class Response, class Done>
  void send(Api api, const void* request, Done done, DurationNs timeout_ns = 0) {
    transmit(api, request, timeout_ns, [done = std::move(done)](Code code, schema::AnyMessage& body) {
      const Response none;
      const Response* const response = body.get<Response>();
      done(code, response != nullptr ? *response : none);
    });
  }
  void send_without_response(Api api, const void* request) { transmit(api, request, 0, nullptr); }

  // Handles the responses that have arrived, and the timeouts.
  void work();

 private:
  using Handler = std::function<void(Code, schema::AnyMessage&)>;
  struct Pending {
    Api api;
    std::int32_t correlation_id;
    TimeNs deadline_ns;
    Handler done;
  };

  void transmit(Api api, const void* request, DurationNs timeout_ns, Handler done);
  void receive(std::string_view bytes);
  void authenticate();
  void fail(Code code, const char* what);
  void close(Code code);

  rd_kafka_t& client_;
  std::int32_t broker_;
  Socket socket_;
  FrameBuffer frames_;
  std::deque<Pending> pending_;
  std::int32_t next_correlation_id_ = 1;
  bool is_authenticating_ = false;
  TimeNs connect_at_ns_ = 0;
  DurationNs backoff_ns_ = 0;
  std::uint64_t failures_ = 0;
  const char* last_complaint_ = nullptr;
  TimeNs last_complaint_ns_ = 0;
};

}  // namespace wt::rdkafka
