// How every server reports that it has refused a client, and why. The diagnosis is made from these events, so
// it needs no knowledge of any API or error.
//
// A check calls trace_reason() with its values, and the server calls trace_refusal() when the error leaves.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/kernel/events.h"
#include "sim/kernel/hash.h"

namespace wt {

constexpr std::uint64_t subject_key(std::string_view subject, std::int32_t partition) noexcept {
  return hash_text(subject) + static_cast<std::uint32_t>(partition);
}

// The reason for this process's next refusal with that error, of a subject such as "orders-0" or "group g".
inline void trace_reason(Process& process, std::string_view subject, std::string_view error,
                         std::string_view reason) {
  const TraceValue traced_subject = hash_text(subject);
  const TraceValue traced_reason = hash_text(reason);
  process.trace("refusal.reason"_label, traced_subject, traced_reason, hash_text(error));
  observe(process, events::RefusalReason{process.id(), subject, error, reason});
}

// The same, without a record in the trace.
inline void explain_refusal(Process& process, std::string_view subject, std::string_view error,
                            std::string_view reason) {
  observe(process, events::RefusalReason{process.id(), subject, error, reason});
}

// A refusal is `about` this if its client has forgotten its member id.
inline std::string connection_name(std::uint64_t connection) {
  return "connection " + std::to_string(connection);
}

// Why something does not exist. It completes the reason of every refusal that is `about` it.
inline void trace_absence(Process& process, std::string_view name, std::string_view cause) {
  process.trace("refusal.absence"_label, hash_text(name), hash_text(cause));
  observe(process, events::Absence{name, cause});
}

inline void trace_refusal(Process& process, const ClientCall& call, const TracedRefusal& refusal) {
  const auto trace_texts = [&process](Label label, std::string_view a, std::string_view b,
                                      std::string_view c) {
    const TraceValue first = hash_text(a);
    const TraceValue second = hash_text(b);
    const TraceValue third = hash_text(c);
    process.trace(label, first, second, third);
  };
  trace_texts("refusal.call"_label, call.client, call.operation, call.subject);
  trace_texts("refusal.error"_label, refusal.error, refusal.reason, refusal.about);
  process.trace("refusal"_label, call.partition, refusal.persistence);
  observe(process, events::CallRefused{process.id(), call, refusal});
}

// The server ends the connection instead of responding.
inline void trace_closing(Process& process, std::string_view client, std::string_view reason) {
  trace_refusal(process, {client, "", ""}, {"a closed connection", Persistence::permanent, reason});
}

// `operation` is the hash of its name, which the produce fast path knows at compile time.
inline void trace_served(Process& process, const ClientCall& call, std::uint64_t operation) {
  process.trace("refusal.over"_label, hash_text(call.client), operation,
                subject_key(call.subject, call.partition));
  observe(process, events::CallServed{call});
}

inline void trace_served(Process& process, const ClientCall& call) {
  trace_served(process, call, hash_text(call.operation));
}

// Two numbers of 32 bits as one value of a trace record.
constexpr std::uint64_t pair_of(std::int32_t high, std::int32_t low) noexcept {
  return std::uint64_t{static_cast<std::uint32_t>(high)} << 32U | static_cast<std::uint32_t>(low);
}

}  // namespace wt
