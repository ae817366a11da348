// Reads along on a connection to a peer, to learn the service's steps and what they have done. It knows the
// protocols of PostgreSQL, MySQL and Redis, and HTTP/1.
#pragma once

#include "harness/process/readers/peer_reader.h"

namespace wt::harness::process {

// An exchange is a request with its response.
class PeerTap {
 public:
  enum class Protocol : std::uint8_t { unseen, postgres, mysql, redis, http, other };
  // The steps that a service sends together have one moment before them and one after them.
  struct Batch {
    std::vector<PeerStep> steps{};
    std::vector<std::string> names{};  // Each names a fault at that moment, and a report uses the first.
  };
  struct Request {
    bool begins_exchange = false;
    bool begins_transaction = false;  // Outside a transaction, each exchange is one.
    Batch begun{};
    Batch completed{};
  };

  Request on_request(std::string_view bytes);
  // Returns whether these bytes end the exchange.
  bool on_response(std::string_view bytes);
  // The peer has changed a file before it responds.
  void note_file_change();

  Protocol protocol() const { return protocol_; }
  Access access() const { return talk_.access; }
  // The repetitions of a poll have the same hash. It covers as much of the exchange as has been seen.
  std::uint64_t shape() const { return talk_.shape; }
  // The name of the latest step, or nothing for another protocol.
  const std::string& latest_name() const { return latest_name_; }

 private:
  void adopt(Protocol protocol, std::unique_ptr<PeerReader> reader);
  void give_up_if_lost();
  Batch batch_of(std::vector<PeerStep> steps) const;

  Protocol protocol_ = Protocol::unseen;
  std::unique_ptr<PeerReader> reader_;
  Conversation talk_;
  std::vector<PeerStep> incomplete_;
  std::string latest_name_;
  bool is_open_ = false;
};

}  // namespace wt::harness::process
