// The differences that need no promise. Each excuse needs its evidence from the run, and covers only the
// records which that evidence concerns.
#pragma once

#include <cstdint>
#include <optional>

namespace wt::harness::oracle {

// tests/unit/search/false_passes_test.cc demands a real run for each of these.
enum class Excuse : std::uint8_t {
  // An identical copy. The copies must end, and must not come from a replay of committed input.
  redelivery,     // An input that had arrived before the original was delivered again.
  restart,        // The writer, or a service that may feed it, was started again.
  peer_failure,   // A relay that cannot mark a row as sent must send it again.
  failed_write,   // A service may handle an uncommitted batch again when one of its writes has failed.
  resend,         // A producer without idempotence could not know the fate of the original.
  own_timeout,    // The response to the original was late.
  doubled_input,  // The writer's input has a copy.

  retry_topic,           // A further record in a topic that its own writer consumes and commits.
  dead_letter_of_write,  // One for each record whose write has failed.
  dead_letter_of_input,  // One for each input that was in flight when a peer failed or was late.
  unreadable_input,      // The effects of that record alone.
  known_stall,           // The work that one living process leaves undone.
  known_loss,            // A producer's first batch for a partition, which Kafka lets the second overtake.
  foreign_commit,        // No record has suffered.
  failed_call,           // All effects of a call of the test, or none.
  end,
};

struct Account;
struct Difference;
struct Verdict;

// These are in copies.cc. The second says why a copy has no excuse.
void excuse_copies(Account& account);
void explain_copy(const Account& account, const Difference& copy, Verdict& verdict);

// This is in known_defects.cc.
void excuse_known_loss(Account& account);

void excuse_retries(Account& account);
void excuse_dead_letters(Account& account);
void excuse_unreadable_input(Account& account);
// Returns the verdict on a service that still diverts its input when the faults are over.
std::optional<Verdict> find_lasting_diversion(const Account& account);

}  // namespace wt::harness::oracle
