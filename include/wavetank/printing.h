// Lets Catch2, GoogleTest and any std::ostream print the library's values. Programs include
// wavetank/cluster.h, not this header.
#pragma once

#include <optional>
#include <ostream>
#include <string>
#include <utility>

#include "wavetank/incidents.h"
#include "wavetank/records.h"
#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

// This keeps out the types that merely convert to one of those below.
template <class Value>
std::string printed(const Value& value) = delete;

WAVETANK_API std::string printed(ErrorCode code);
WAVETANK_API std::string printed(Clock clock);
WAVETANK_API std::string printed(Drive drive);
WAVETANK_API std::string printed(LogKind kind);
WAVETANK_API std::string printed(SecurityProtocol protocol);
WAVETANK_API std::string printed(ClientAuth auth);
WAVETANK_API std::string printed(Silence silence);
WAVETANK_API std::string printed(BrokerStatus status);
WAVETANK_API std::string printed(const Error& error);
WAVETANK_API std::string printed(const TopicSpec& spec);
WAVETANK_API std::string printed(const TopicRecord& record);
WAVETANK_API std::string printed(const TopicRecord::Header& header);
WAVETANK_API std::string printed(const TopicRecord::Schema& schema);
WAVETANK_API std::string printed(const Partition& partition);
WAVETANK_API std::string printed(const Group& group);
WAVETANK_API std::string printed(const Group::Assigned& assigned);
WAVETANK_API std::string printed(const Group::Member& member);
WAVETANK_API std::string printed(const Group::Offset& offset);
WAVETANK_API std::string printed(const Transaction& transaction);
WAVETANK_API std::string printed(const Transaction::Partition& partition);
WAVETANK_API std::string printed(const Subscription& subscription);
WAVETANK_API std::string printed(const Subscription::Consumer& consumer);
WAVETANK_API std::string printed(const Finding& finding);
WAVETANK_API std::string printed(const std::optional<Finding>& finding);
WAVETANK_API std::string printed(const Refusal& refusal);
WAVETANK_API std::string printed(const Request& request);
WAVETANK_API std::string printed(const Replay& replay);
WAVETANK_API std::string printed(IncidentKind kind);
WAVETANK_API std::string printed(const Incident& incident);
WAVETANK_API std::string printed(const Incidents& incidents);
WAVETANK_API std::string printed(TroubleKind kind);
WAVETANK_API std::string printed(const Trouble& trouble);

}  // namespace detail

template <class Value, class = decltype(detail::printed(std::declval<const Value&>()))>
std::ostream& operator<<(std::ostream& out, const Value& value) {
  return out << detail::printed(value);
}

}  // namespace v1
}  // namespace wavetank
