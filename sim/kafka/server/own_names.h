// Topic names as a client spells them. It may use an alias (topic_aliases.h). If it logs in with a token as
// the user "tenant/namespace", it calls the topic persistent://tenant/namespace/orders `orders`.
//
// Names are resolved as soon as a request is read and restored before it is answered, also in what
// consumers tell each other through the classic group protocol: nobody else knows of it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// For one request and its answer.
class OwnNames {
 public:
  // Most clients have the names of everybody.
  static bool has_namespace(const ConnectionState& client);
  // `frame` holds the bytes of the request.
  static bool are_needed(const ConnectionState& client, const broker::Broker& broker, Request& request,
                         const Slice& frame);
  OwnNames(ConnectionState& client, const broker::Broker& broker);

  void resolve(Request& request);
  void restore(AnyMessage& answer, Version version) const;

 private:
  std::string resolved(const std::string& name) const;
  std::vector<std::string> possible_spellings(const std::string& name) const;
  void take(std::string& name);
  void give(std::string& name) const;

  ConnectionState& client_;  // It remembers the last alias of each topic, for requests that name none.
  const broker::Broker& broker_;
  std::string_view api_;
  std::string name_space_;  // "persistent://tenant/namespace/", or empty
  std::map<std::string, std::vector<std::string>>
      spellings_;                           // Those of this request in their order, by topic.
  std::set<std::string> first_partitions_;  // These spellings name only partition 0.
};

}  // namespace wt::kafka
