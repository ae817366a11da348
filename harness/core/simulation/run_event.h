// One line of the timeline of a run with services. No recording has these, so a verdict needs none.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/kernel/time.h"

namespace wt::harness {

struct RunEvent {
  enum class Kind : std::uint8_t {
    note,  // a start, a signal or a stall
    end,
    output,
    fault,
    delivery,
    request,  // to a broker
    step,     // a statement, command or HTTP request to a peer
    call,     // of the test to a service
    response,
    file,
  };

  Kind kind = Kind::note;
  TimeNs time_ns = 0;
  std::string service{};
  int instance = 0;
  bool is_of_service = false;  // Peers and the test are no services.
  std::string name{};          // "INSERT payments", "POST /charge", "Produce invoices"
  std::string text{};
  std::string brief{};  // the text for a narrow line, if that differs
  std::string data{};   // A body or a record, which shows what the event concerns. It is never printed.
  std::string result{};
  std::string peer{};
  int connection = 0;           // among those of the instance to that peer; 0: it does not matter
  std::uint64_t form = 0;       // a hash of the statement without its values
  std::uint64_t send = 0;       // The steps that a service sends together share this number.
  std::size_t exchange = 0;     // See process::Exchanges.
  std::size_t transaction = 0;  // the same
  bool writes = false;          // The response says so, or leaves it open.
  bool commits = false;         // Its response makes the connection's writes final.
  bool is_in_transaction = false;
  bool is_undone = false;  // by a rollback to a savepoint
  std::int64_t rows = 1;
  int effects = 0;  // the rows or records that have become final
  bool failed = false;
  bool is_poll = false;
  bool awaits_response = false;       // The step has been sent, and nothing has become of it yet.
  bool is_sought = false;             // The instance has looked for this file before it changes it.
  bool has_arrived = false;           // A fault may have taken the step's response, but not the step.
  std::string fault{};                // "crash before this"
  std::string remark{};               // "without faults: 0 rows"
  std::string api{};                  // Only a request has it.
  std::vector<std::string> topics{};  // of a request or a delivery
  // The two parts of the name. The object is a table, a key, a path, a file or topics, and may be empty.
  std::string verb{};
  std::string object{};

  void set_name(std::string its_verb, std::string its_object = "") {
    verb = std::move(its_verb);
    object = std::move(its_object);
    name = object.empty() ? verb : verb + " " + object;
  }
  std::string who() const { return instance == 0 ? service : service + "#" + std::to_string(instance); }
};

}  // namespace wt::harness
