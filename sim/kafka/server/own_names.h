// Topic names as a client says them who has a namespace of its own: who logs in with a token as the user
// "tenant/namespace" calls the topic persistent://tenant/namespace/orders `orders`.
//
// Names are made full as soon as a request is read and short again before it is answered, also in what
// consumers tell each other through the classic group protocol: nobody else knows of it.
#pragma once

#include <string>

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// For one request and its answer.
class OwnNames {
 public:
  // Most clients have the names of everybody.
  static bool are_used_by(const ConnectionState& client);
  explicit OwnNames(ConnectionState& client);

  Request in_full(const Request& request);
  void make_short(AnyMessage& answer, Version version) const;

 private:
  void take(std::string& name);
  void give(std::string& name) const;

  ConnectionState& client_;  // whoever last used a full name gets it back
  std::string name_space_;   // "persistent://tenant/namespace/"
};

}  // namespace wt::kafka
