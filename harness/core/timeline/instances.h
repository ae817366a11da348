// Tells apart clients that have the same client id and take each other's place: a transactional producer or a
// static member, and its successor.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>

#include "sim/kafka/server/controls.h"

namespace wt::harness::timeline {

class Instances {
 public:
  // Returns the number of the instance that has sent the request, from 1.
  int of_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body);
  void on_answer(const kafka::SeenRequest& seen, const schema::AnyMessage& body);

 private:
  // The client id, and the transactional id or the group with the instance id.
  using Identity = std::tuple<std::string, std::string, std::string>;
  struct Succession {
    int count = 0;
    std::map<std::int16_t, int> by_first_epoch;  // of the latest instances
  };
  struct Connection {
    int instance = 1;
    bool has_claimed = false;
    bool is_waiting = false;  // Its claim has not succeeded yet.
    Identity identity;
  };

  void claim(std::uint64_t connection, const Identity& identity);

  std::map<Identity, Succession> successions_;
  std::map<std::uint64_t, Connection> connections_;
};

}  // namespace wt::harness::timeline
