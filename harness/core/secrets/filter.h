// Replaces the secrets in what clients send, before the recording and the simulation get it. Both thus see
// the same bytes, and a replay stays exact.
//
// A request that may hold a secret waits here until it is whole. All others pass without a copy.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "harness/core/secrets/logins.h"
#include "sim/formats/slice.h"
#include "sim/network/byte_stream.h"

namespace wt::harness::secrets {

class ConnectionFilter {
 public:
  virtual ~ConnectionFilter() = default;
  // Appends what may pass now.
  virtual void take(const Slice& bytes, std::vector<Slice>& passed) = 0;
  virtual void respond(SliceList& /*bytes*/) {}
};

class Filter {
 public:
  Filter(const cluster::ClusterOptions& given, const cluster::ClusterOptions& simulated);

  void open(ConnectionId connection, Service service);
  void close(ConnectionId connection) { connections_.erase(connection); }
  // Returns what may pass now. It is valid until the next call.
  std::vector<Slice>& take(ConnectionId connection, const Slice& bytes);
  // Gives a token that the endpoint has issued its real signature. Call it after the recording has the
  // output.
  void respond(ConnectionId connection, SliceList& bytes);

 private:
  Logins logins_;
  std::int64_t max_kafka_bytes_;
  std::int64_t max_login_bytes_;
  std::int64_t max_pulsar_bytes_;
  bool issues_tokens_;
  std::map<ConnectionId, std::unique_ptr<ConnectionFilter>> connections_;
  std::vector<Slice> passed_;
};

}  // namespace wt::harness::secrets
