// The five differences that need no promise. Each is excused only with its evidence from the run.
#pragma once

#include <array>

#include "harness/oracle/account.h"

namespace wt::harness::oracle {

void excuse_copies(Account& account);
void excuse_dead_letters(Account& account);
void excuse_retry_topics(Account& account);
void excuse_unreadable_input(Account& account);
void excuse_known_stall(Account& account);

struct Excuse {
  void (*apply)(Account& account);
};
inline constexpr std::array kExcuses = {
    // An identical copy. Before it, an input was delivered or written again, the service was restarted, a
    // peer failed, or a producer without idempotence resent the record. It is not transactional.
    Excuse{excuse_copies},
    // Anything in a retry topic. Its own writer consumes and commits it, and something else is judged.
    Excuse{excuse_retry_topics},
    // One dead letter for each record that the fault hit. It carries that record or its input, and its topic
    // is empty without faults or is named for dead letters.
    Excuse{excuse_dead_letters},
    // The absence of what a run without the unreadable input lacks too, as much that is new in its place, and
    // anything in a topic for dead letters.
    Excuse{excuse_unreadable_input},
    // Work that is left undone. The requests of one client show a known stall of its library.
    Excuse{excuse_known_stall},
};

// Returns what shows that the input of this record may have been handled twice, or an empty text.
std::string second_handling(const Account& account, const WrittenRecord& record);

}  // namespace wt::harness::oracle
