// What the readers of a peer's protocols have in common. A reader turns requests into steps, and gives each
// step the result of its response.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/simulation/run_event.h"

namespace wt::harness::process {

// The timeline holds a step from its request on, and the reader completes it later.
using PeerStep = std::shared_ptr<RunEvent>;

// What an exchange does to the peer's data, as far as that is known yet.
enum class Access : std::uint8_t { login, read, unknown, write };

// The state of one connection.
struct Conversation {
  std::vector<PeerStep> begun;                    // by the latest bytes of the service
  std::vector<PeerStep> uncommitted;              // the writes of the open transaction
  std::map<std::string, std::size_t> savepoints;  // So many of those precede each.
  bool is_request_whole = true;
  bool is_in_transaction = false;
  bool is_lost = false;  // The bytes are encrypted, or of another protocol.
  // These three concern the current exchange.
  Access access = Access::unknown;
  std::uint64_t shape = 0;
  bool has_changed_file = false;

  PeerStep begin(RunEvent event);
  void add_to_shape(std::string_view text);
  void succeed(const PeerStep& step, std::string result, Access of_step);
  void fail(const PeerStep& step, const std::string& error);
  // The response to `last` has made the open writes final.
  void commit(const PeerStep& last);
  // Takes a statement that has succeeded.
  void follow_savepoints(const RunEvent& statement);
  // Appends to a reader's buffer, unless that would grow without bounds.
  std::string_view buffered(std::string& buffer, std::string_view bytes);
};

class PeerReader {
 public:
  virtual ~PeerReader() = default;
  virtual void on_request(std::string_view bytes, Conversation& talk) = 0;
  // Returns whether every request has its response now.
  virtual bool on_response(std::string_view bytes, Conversation& talk) = 0;
};

// A reader gives up on a connection with more unanswered requests or prepared statements.
inline constexpr std::size_t kMostOpenSteps = 100'000;

// These return null unless a connection of their protocol begins with those bytes.
std::unique_ptr<PeerReader> postgres_reader(std::string_view request);
std::unique_ptr<PeerReader> mysql_reader(std::string_view greeting);
std::unique_ptr<PeerReader> redis_reader(std::string_view request);
std::unique_ptr<PeerReader> http_peer_reader(std::string_view request);

// A query that only returns rows may yet have written, through a function or a WITH clause.
Access access_of_query(const RunEvent& statement, std::int64_t rows);
// "2 rows". A query that always has one row, as for EXISTS, shows its first value instead.
std::string result_of_query(const RunEvent& statement, std::int64_t rows, const std::string& value);
// A poll often names the time or a position.
std::string without_digits(std::string_view text);
// Takes up to `count` bytes from the front.
std::string_view take_bytes(std::string_view& bytes, std::uint64_t count);

}  // namespace wt::harness::process
