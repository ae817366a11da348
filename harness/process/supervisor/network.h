// The links of a run's processes: to the cluster, to each other and to outside peers.
#pragma once

#include <deque>
#include <memory>

#include "harness/process/supervisor/addresses.h"
#include "harness/process/supervisor/calls.h"
#include "harness/process/supervisor/outside_peer.h"
#include "harness/process/supervisor/peer_tap.h"
#include "harness/process/supervisor/wire_tap.h"

namespace wt::harness::process {

// An instance as the network sees it.
struct Endpoint {
  struct Arrival {
    TimeNs time_ns = 0;
    Message message;
    WireTap::News news = WireTap::News::none;
  };
  std::string service_name;
  std::deque<Arrival> arrivals;
  ClientFacts facts;
  bool uses_admin_api = false;
  bool abandons_connections = false;  // The cluster does not learn of its end.
  TimeNs refuses_until_ns = 0;
};

struct Link {
  Endpoint* owner = nullptr;
  std::int64_t port = 0;  // This is the server's.
  bool is_accepted = false;
  std::uint64_t connection = 0;  // Only a link to the cluster has this and a tap.
  std::unique_ptr<WireTap> tap{};
  std::unique_ptr<HttpReader> registry_requests{};
  std::int64_t other_end = 0;
  std::unique_ptr<OutsidePeer> outside{};
  bool awaits_peer = false;
  std::int64_t unread_bytes = 0;
  std::int64_t unreported_bytes = 0;  // The other end has yet to learn that these were read.
  std::string effect{};               // This is the effect of the latest write.
  // A service's link to a peer has these.
  std::unique_ptr<PeerTap> peer_tap{};
  // That of the latest write. With braces, g++ 12 takes its string for uninitialized when it optimises.
  PeerTap::Request request = PeerTap::Request();
  std::size_t exchange = 0;
  bool drops_writes = false;
  TimeNs held_until_ns = 0;  // What arrives until then waits in `held`.
  std::deque<Message> held{};
};

class Network {
 public:
  Network(Surroundings& surroundings, std::map<std::int64_t, ClusterPort> ports, std::uint64_t seed)
      : surroundings_(surroundings), cluster_ports_(std::move(ports)), random_(seed) {}

  bool is_of_cluster(std::int64_t port) const;
  bool is_of_registry(std::int64_t port) const {
    return is_of_cluster(port) && cluster_ports_.at(port).is_registry;
  }
  // The name of a Unix socket has a number, which stands wherever a port does.
  std::int64_t port_of(const std::string& unix_socket);
  // Returns "port 80", or "socket" and the name.
  std::string name_of(std::int64_t port) const;
  // These three return a link or a port, and 0 for a refusal.
  std::int64_t connect(Endpoint& from, std::int64_t port);
  std::int64_t connect_outside(Endpoint& from, std::uint16_t port, DurationNs timeout_ns);
  std::int64_t bind(Endpoint& owner, std::int64_t port, bool reuses_port);
  void listen(const Endpoint& owner, std::int64_t port);
  void unbind(Endpoint& owner, std::int64_t port);

  // Returns who would get a connection to the port, or null.
  Endpoint* server_of(std::int64_t port) const;
  // Returns the name of whoever has bound the port.
  std::string holder_of(std::int64_t port) const;
  bool was_bound(std::int64_t port) const { return known_ports_.contains(port); }
  std::size_t listeners_of(const Endpoint& owner) const;
  bool awaits_cluster(const Endpoint& owner) const;
  CallTap& calls() { return calls_; }

  Link* find(std::int64_t id);
  void send(Endpoint& from, std::int64_t id, const std::string& bytes);
  // Returns whether the bytes begin a call that may have effects.
  bool send_for_test(Endpoint& test, std::int64_t id, const std::string& bytes);
  void shut_down(std::int64_t id);
  // The other end is reset if the link is aborted or has unread input.
  void close(std::int64_t id, bool is_abort = false);
  void note_consumed(std::int64_t id, std::int64_t bytes);
  // Closes the link, and tells its owner.
  void reset(std::int64_t id);
  void remove(const Endpoint& endpoint);
  void close_abandoned_connections();
  // Returns the port of a peer that has responded too late, or 0.
  std::int64_t read_outside_peers();

  // --- faults of peers ---
  bool has_listener(const std::string& service) const;
  // Resets the links to the server, which refuses new ones until that time.
  void cut_off(Endpoint& server, TimeNs until_ns);
  void cut_off_registry(TimeNs until_ns);
  // The server sees the link end, and gets nothing more.
  void respond_instead(std::int64_t id, std::string_view response);
  void hold_responses(std::int64_t id, TimeNs until_ns);
  TimeNs next_release_ns() const { return releases_.empty() ? kNever_ns : releases_.begin()->first; }
  // Returns whether a held response is on its way now.
  bool release_responses();

  void on_bytes(std::uint64_t connection, std::string_view bytes);
  void on_closed(std::uint64_t connection, bool is_reset = false);
  Endpoint* owner_of(std::uint64_t connection);

  // Returns whether a client may be waiting for a timeout, or backing off after a failure since that time.
  bool may_hold_back(TimeNs since_ns) const;
  // Returns the ports that a service has called and on which none has ever listened, with its name.
  const std::map<std::int64_t, std::string>& unknown_ports() const { return unknown_ports_; }

 private:
  struct Binding {
    Endpoint* owner = nullptr;
    std::int64_t port = 0;
    bool reuses_port = false;
    bool listens = false;
  };

  std::int64_t connect_cluster(Endpoint& from, std::int64_t port);
  std::int64_t add(Link link);
  void deliver(Endpoint& to, Message message, WireTap::News news = WireTap::News::none);
  void deliver_data(Endpoint& to, std::int64_t id, std::string_view bytes, WireTap::News news);

  Surroundings& surroundings_;
  const std::map<std::int64_t, ClusterPort> cluster_ports_;
  std::uint64_t random_;
  std::vector<std::string> unix_sockets_;
  std::map<std::int64_t, Link> links_;
  std::map<std::uint64_t, std::int64_t> by_connection_;
  std::vector<Binding> bindings_;
  std::set<std::int64_t> known_ports_;
  std::map<std::int64_t, std::string> unknown_ports_;
  CallTap calls_;
  std::multimap<TimeNs, std::int64_t> releases_;  // The links whose responses are held.
  std::int64_t last_link_ = 0;
  std::int64_t free_ports_taken_ = 0;  // As in Linux, a port is not given out again at once.
  TimeNs last_failure_ns_ = 0;
  TimeNs registry_refuses_until_ns_ = 0;
  std::vector<std::uint64_t> abandoned_;
};

}  // namespace wt::harness::process
