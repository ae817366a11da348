// Runs the servers that services need, such as PostgreSQL, Redis or a stub, inside the simulation.
//
//   void books_every_payment(wavetank::sim::Run& run) {
//     wavetank::sim::Peers peers(run, {.postgres = true, .prepare = {{"psql", "-f", "/src/schema.sql"}}});
//     wavetank::sim::Process ledger(run, "ledger", {"./ledger"});
//     wavetank::sim::Process::settle(run);
//     run.expect(peers.check({"psql", "-Atc", "select count(*) from bookings"}) == "6\n", "booking.lost");
//   }
//
// It needs what wavetank/process.h needs. docs/search/systems.md is the guide.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "wavetank/process.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// A server that listens on a port or a Unix socket, and stays in the foreground.
struct Peer {
  std::string name{};
  std::vector<std::string> command{};
};

// A campaign may inject these at the requests of each Process whose faults include `lost_connection`.
struct PeerFaults {
  // The peer drops its connections, and returns after `restart_delay` with its data.
  bool crash = true;
  // These two concern HTTP. The peer responds with 503 and does nothing, or its response takes 70 s.
  bool unavailable = true;
  bool late_response = true;

  static PeerFaults none() { return {false, false, false}; }
};

struct PeerOptions {
  // Starts the installed PostgreSQL on port 5432 as the peer "postgres". Every later process of the run gets
  // PGHOST, DATABASE_URL and their like.
  bool postgres = false;
  // These start in their order, each once the one before listens.
  std::vector<Peer> servers{};
  // These commands run once for a campaign, beside the peers. Every run starts with the files that result.
  std::vector<std::vector<std::string>> prepare{};
  PeerFaults faults{};
  // The environment, files, delays and limits of the peers and of the commands. Its `faults` do not apply.
  ProcessOptions process{};
};

class WAVETANK_API Peers {
 public:
  // Returns once every peer listens. A run has one such object, which precedes every Process. The peers end
  // with the run. It fails as "process.start" if a peer cannot start or a command of `prepare` fails.
  Peers(Run& run, const PeerOptions& options);
  Peers(const Peers&) = delete;
  Peers& operator=(const Peers&) = delete;
  ~Peers();

  // Runs a command without faults, and returns its standard output. The run fails as "peers.check" unless
  // the command exits with 0 within a virtual minute.
  [[nodiscard]] std::string check(const std::vector<std::string>& command);
  // Returns the standard output and standard error of the peer with that name.
  std::string output(const std::string& name) const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
