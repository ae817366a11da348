// The events of processes, and those that every layer reports. See observer.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/kernel/kernel.h"

namespace wt {

template <class Event>
void observe(const Kernel& kernel, const Event& event) {
  kernel.observers().report(event);
}

// Like the trace, this leaves out what a dead process does.
template <class Event>
void observe(const Process& process, const Event& event) {
  if (process.alive()) observe(process.kernel(), event);
}

// What a refusal means for its client.
enum class Persistence : std::uint8_t {
  transient,  // Clients retry, so it matters only if it goes on.
  standing,   // It matters until the same call succeeds.
  permanent,  // No later success makes up for it.
};

struct ClientCall {
  std::string_view client;     // It is empty if the client has no name.
  std::string_view operation;  // "Produce", "SUBSCRIBE"
  std::string_view subject;    // "orders", "group billing", or empty
  std::int32_t partition = -1;
  // The client can do nothing before this call succeeds, so one refusal matters even if it retries.
  bool starts_client = false;
  // These give parts of `operation` and `subject`, where they apply.
  std::string_view api{};
  std::string_view group{};
  std::string_view transaction{};
};

struct TracedRefusal {
  std::string_view error;
  Persistence persistence = Persistence::permanent;
  std::string_view reason{};  // It counts unless a check has reported one.
  std::string_view about{};   // The topic or member whose absence is the cause.
};

namespace events {

struct ProcessChange {
  enum class Kind : std::uint8_t { started, killed, paused, resumed };
  Kind kind = Kind::started;
  ProcessId process = 0;  // A killed one still has its memory.
};

// What a command, a loaded file, Pulsar's admin API or a policy is about to do. It is reported where it is
// asked for, so that a checker can hold the effect against it.
struct Intervention {
  enum class Kind : std::uint8_t {
    delete_records,  // `number` is the first offset that stays, or -1 for the high watermark.
    resolve_end,     // `number` is the high watermark at which such a deletion runs.
    elect_uncleanly,
    damage,
    stall,              // A link or a broker holds messages back.
    set_offset,         // `name` is the group.
    move_subscription,  // `name` is the subscription, or empty for all of them.
    replace_copy,       // Pulsar's compaction activates a copy.
    copy_replaced,
    change_schemas,  // The versions of a Pulsar topic change without a client.
    load_registry,   // `name` is the subject, or empty for a setting.
    reset,           // `number` is the same in both events of one reset.
    reset_done,
  };
  Kind kind = Kind::stall;
  std::string_view topic{};
  std::int32_t partition = -1;
  std::int64_t number = 0;
  std::string_view name{};
};

// Why this server's next refusal with that error will come, of a subject such as "orders-0" or "group g".
struct RefusalReason {
  ProcessId server = 0;
  std::string_view subject;
  std::string_view error;
  std::string_view reason;
};

// Why something does not exist. It completes the reason of every refusal that is `about` it.
struct Absence {
  std::string_view name;
  std::string_view cause;
};

// An error leaves a server of any protocol.
struct CallRefused {
  ProcessId server = 0;
  const ClientCall& call;
  const TracedRefusal& refusal;
};

struct CallServed {
  const ClientCall& call;
};

}  // namespace events

using events::Intervention;

inline void observe(const Kernel& kernel, const Intervention& intervention) {
  kernel.observers().report(intervention);
}

}  // namespace wt
