#include "harness/embed/agent/client_processes.h"

#include <netinet/in.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "harness/host/session/agent.h"
#include "sim/cluster/client_faults.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/subscriptions.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;

constexpr std::size_t kMostPeers = 100'000;
constexpr std::size_t kMostSupervised = 1000;
constexpr int kMostRestarts = 10;
constexpr std::chrono::milliseconds kPollInterval(50);
// When the exit status is unknown, the test may have stopped the process on its way out.
constexpr std::chrono::milliseconds kTeardownGrace(1500);
constexpr std::chrono::seconds kLongestTakeover(20);

// The descendants are listed first, because they lose their ancestry when their parent dies.
void kill_tree(int root) {
  const std::vector<int> descendants = descendants_of(root);
  ::kill(root, SIGKILL);
  for (const int descendant : descendants) ::kill(descendant, SIGKILL);
}

// Shells and the JVM report a signal as an exit code of 128 plus its number.
bool was_stopped_on_purpose(int wait_status) {
  const int signal = WIFSIGNALED(wait_status) ? WTERMSIG(wait_status) : WEXITSTATUS(wait_status) - 128;
  return wait_status == 0 || signal == SIGTERM || signal == SIGINT || signal == SIGKILL;
}

std::int64_t sum_of_offsets(const cluster::Cluster& cluster, const std::set<std::string>& groups) {
  std::int64_t sum = 0;
  for (const std::string& id : groups) {
    const std::optional<cluster::GroupView> group = cluster.group(id);
    if (!group) continue;
    for (const cluster::GroupView::Offset& committed : group->offsets) sum += committed.offset;
  }
  return sum;
}

std::int64_t sum_of_acknowledged(cluster::Cluster& cluster) {
  std::int64_t sum = 0;
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return sum;
  image->for_each_topic([&](const controller::TopicState& topic) {
    const auto subscriptions = cluster::subscriptions_of(cluster, topic.name);
    if (!subscriptions) return;
    for (const cluster::SubscriptionView& view : *subscriptions) sum += view.next_unacked;
  });
  return sum;
}

void warn_unstartable() {
  std::fputs("wavetank: a rule asks to restart a client that has no command line of its own\n", stderr);
}

}  // namespace

bool ClientProcesses::Peer::belongs_to(int process) const {
  return pid == process || std::count(ancestors.begin(), ancestors.end(), process) > 0;
}

void ClientProcesses::install(Driver& driver, cluster::Cluster& cluster, ClientProcessOptions options) {
  if (options.root == 0) options.root = ::getpid();
  driver.set_plugin(std::make_shared<ClientProcesses>(driver, cluster, options));
}

ClientProcesses::ClientProcesses(Driver& driver, cluster::Cluster& cluster, ClientProcessOptions options)
    : driver_(driver), cluster_(cluster), options_(options) {
  cluster_.rules().set_listener([this](const FaultNotice& notice) {
    const std::lock_guard lock(mutex_);
    switch (notice.kind) {
      case FaultNotice::Kind::hit:
        break;
      case FaultNotice::Kind::kill:
        kill(notice.connection, notice.restart);
        break;
      case FaultNotice::Kind::pause:
        pause(notice.connection, notice.rule, notice.restart);
        break;
      case FaultNotice::Kind::resume:
        resume(notice.connection);
        break;
    }
  });
}

void ClientProcesses::on_accept(ConnectionId connection, int descriptor) {
  const std::lock_guard lock(mutex_);
  if (peers_.size() >= kMostPeers)
    std::erase_if(peers_, [this](const auto& peer) { return !cluster_.streams().exists(peer.first); });
  Peer& accepted = peers_[connection];
  accepted.ends = ends_of(descriptor);
  if (accepted.ends) accepted.server_port = ntohs(accepted.ends->server_port);
}

void ClientProcesses::on_finish() {
  cluster_.rules().set_listener(nullptr);
  {
    const std::lock_guard lock(mutex_);
    finished_ = true;
    while (!paused_.empty()) resume(paused_.begin()->first);
  }
  finishing_.notify_all();
  if (supervisor_.joinable()) supervisor_.join();
}

// --- on the driver's thread ---

// Looks for the process behind each connection that has not been looked up yet.
void ClientProcesses::find_owners() {
  std::map<std::uint64_t, ConnectionId> wanted;
  std::set<int> known = {options_.root};
  for (auto& [connection, peer] : peers_) {
    if (peer.pid != 0) known.insert(peer.pid);
    const std::optional<TcpEnds> ends = std::exchange(peer.ends, std::nullopt);
    if (!ends || !cluster_.streams().exists(connection)) continue;
    if (const std::uint64_t inode = client_socket_inode(*ends); inode != 0) wanted[inode] = connection;
  }
  const auto search = [this, &wanted](const auto& pids) {
    for (const int pid : pids) {
      if (wanted.empty()) return;
      for (const std::uint64_t inode : sockets_of(pid)) {
        const auto found = wanted.extract(inode);
        if (found.empty()) continue;
        peers_[found.mapped()].pid = pid;
        peers_[found.mapped()].ancestors = ancestors_of(pid);
      }
    }
  };
  search(known);
  if (!wanted.empty()) search(descendants_of(options_.root));
}

bool ClientProcesses::may_signal(int pid) const {
  if (children_.contains(pid)) return true;
  if (options_.spares_children && state_of_process(pid).value_or(ProcessState{}).parent == ::getpid())
    return false;
  return pid != 0 && pid != ::getpid() && !descends_from(::getpid(), pid) &&
         descends_from(pid, options_.root);
}

// Returns 0 unless the process behind the connection may be signalled.
int ClientProcesses::signal_target(ConnectionId connection) {
  find_owners();
  const auto peer = peers_.find(connection);
  return peer != peers_.end() && may_signal(peer->second.pid) ? peer->second.pid : 0;
}

// Returns the process whose start brings the client back, or 0 when that would start the test again.
int ClientProcesses::main_process(int client) const {
  std::vector<int> lineage = ancestors_of(client);
  lineage.insert(lineage.begin(), client);
  for (const int pid : lineage) {
    if (children_.contains(pid)) return pid;
  }
  const int origin = origin_of(client);
  return may_signal(origin) ? origin : 0;
}

ClientProcesses::Supervised* ClientProcesses::supervise(int pid) {
  for (Supervised& service : services_) {
    for (const Instance& instance : service.instances) {
      if (instance.pid == pid) return &service;
    }
  }
  const std::optional<ProcessState> state = state_of_process(pid);
  std::optional<Launch> launch = launch_of(pid);
  if (!state || !launch || services_.size() >= kMostSupervised) return nullptr;
  Supervised& service = services_.emplace_back();
  service.launch = std::move(*launch);
  service.instances.push_back({pid, state->start_ticks});
  if (!supervisor_.joinable()) supervisor_ = std::thread([this] { run(); });
  return &service;
}

void ClientProcesses::kill(ConnectionId connection, bool restart) {
  const int pid = signal_target(connection);
  if (pid == 0) return warn_spared();
  const int main = restart ? main_process(pid) : 0;
  if (supervise(main) == nullptr) {
    if (restart) warn_unstartable();
    ::kill(pid, SIGKILL);
    return;
  }
  killed_.insert(main);
  // Listing the descendants takes milliseconds, in which the clients must not finish their work.
  for (const auto& [id, peer] : peers_) {
    if (peer.belongs_to(main) && cluster_.streams().exists(id)) ::kill(peer.pid, SIGSTOP);
  }
  kill_tree(main);
}

void ClientProcesses::pause(ConnectionId connection, std::uint32_t rule, bool restart) {
  const int pid = signal_target(connection);
  const std::optional<ProcessState> state = state_of_process(pid);
  if (!state) return warn_spared();
  ::kill(pid, SIGSTOP);
  paused_[connection] = {pid, state->start_ticks};
  if (!restart) return;
  Supervised* const service = supervise(main_process(pid));
  if (service == nullptr) return warn_unstartable();
  takeovers_.push_back({service, pid, rule});
}

void ClientProcesses::resume(ConnectionId connection) {
  const auto paused = paused_.extract(connection);
  if (paused.empty()) return;
  const Instance& instance = paused.mapped();
  const std::optional<ProcessState> state = state_of_process(instance.pid);
  if (!state || state->start_ticks != instance.start_ticks) return;
  ::kill(instance.pid, SIGCONT);
}

void ClientProcesses::warn_spared() {
  if (std::exchange(warned_, true)) return;
  std::fputs(
      "wavetank: a rule asks to signal a client that is not a process started by the test; only its "
      "connection is affected\n",
      stderr);
}

// --- on the supervisor's thread ---

// Returns false when the run has ended.
bool ClientProcesses::sleep(std::chrono::milliseconds duration) {
  std::unique_lock lock(mutex_);
  return !finishing_.wait_for(lock, duration, [this] { return finished_; });
}

void ClientProcesses::run() {
  while (sleep(kPollInterval)) {
    std::vector<Supervised*> services;
    std::vector<Takeover> takeovers;
    {
      const std::lock_guard lock(mutex_);
      for (Supervised& service : services_) services.push_back(&service);
      takeovers.swap(takeovers_);
    }
    for (const Takeover& takeover : takeovers) take_over(takeover);
    for (Supervised* service : services) check(*service);
  }
  const std::lock_guard lock(mutex_);
  for (const int child : std::exchange(children_, {})) {
    kill_tree(child);
    ::waitpid(child, nullptr, 0);
  }
}

// Only this thread changes the instances of a service after its creation, so it reads them without the mutex.
void ClientProcesses::check(Supervised& service) {
  for (const Instance instance : std::vector<Instance>(service.instances)) {
    const std::optional<ProcessState> state = state_of_process(instance.pid);
    const bool collected = !state || state->start_ticks != instance.start_ticks;
    if (!collected && !state->ended) continue;
    bool killed = false;
    {
      const std::lock_guard lock(mutex_);
      std::erase_if(service.instances, [&](const Instance& other) { return other.pid == instance.pid; });
      if (children_.erase(instance.pid) > 0) ::waitpid(instance.pid, nullptr, 0);
      killed = killed_.erase(instance.pid) > 0;
    }
    if (!killed && (collected ? !sleep(kTeardownGrace) : was_stopped_on_purpose(state->wait_status)))
      continue;
    // Requests that the process sent before it died are handled first.
    if (!sleep(kPollInterval)) return;
    end_sessions(instance.pid);
    if (service.instances.empty() && service.restarts++ < kMostRestarts) start_instance(service);
  }
}

void ClientProcesses::take_over(const Takeover& takeover) {
  const std::set<std::string> groups = end_sessions(takeover.pid);
  const bool uses_pulsar = close_pulsar_connections(takeover.pid);
  const auto sum = [&] {
    return sum_of_offsets(cluster_, groups) + (uses_pulsar ? sum_of_acknowledged(cluster_) : 0);
  };
  const auto progress = [&] { return driver_.call(sum).value_or(0); };
  const std::int64_t before = progress();
  start_instance(*takeover.service);
  const Clock::time_point deadline = Clock::now() + kLongestTakeover;
  while (progress() == before && Clock::now() < deadline) {
    if (!sleep(kPollInterval)) return;
  }
  (void)driver_.execute(json::serialize(json::object{{"do", "release_rule"}, {"rule", takeover.rule}}));
}

// The successor would otherwise wait for the session and transaction timeouts, which is longer than most
// tests wait. Returns the groups of the process.
std::set<std::string> ClientProcesses::end_sessions(int pid) {
  std::set<std::string> groups;
  std::vector<json::object> commands;
  (void)driver_.call([&] {
    const std::lock_guard lock(mutex_);
    const auto is_own = [&](ConnectionId connection) {
      const auto peer = peers_.find(connection);
      return peer != peers_.end() && peer->second.belongs_to(pid);
    };
    const kafka::Speakers& speakers = cluster_.controls().speakers;
    for (const auto& [member, connection] : speakers.members) {
      if (!is_own(connection)) continue;
      groups.insert(member.first);
      commands.push_back({{"do", "expire_member"}, {"group", member.first}, {"member", member.second}});
    }
    std::map<std::string, ConnectionId> transactions = cluster::pulsar_transaction_openers(cluster_);
    transactions.insert(speakers.transactions.begin(), speakers.transactions.end());
    for (const auto& [id, connection] : transactions) {
      if (is_own(connection)) commands.push_back({{"do", "abort_transaction"}, {"transaction", id}});
    }
  });
  // A member that has left, or a transaction that is not open, gives an error that does not matter.
  for (const json::object& command : commands) (void)driver_.execute(json::serialize(command));
  return groups;
}

// A Pulsar broker would close them only when its keep-alive has run out. Returns whether there were any.
bool ClientProcesses::close_pulsar_connections(int pid) {
  const std::vector<ListenerAddress> listeners = driver_.addresses();
  std::vector<ConnectionId> connections;
  (void)driver_.call([&] {
    const std::lock_guard lock(mutex_);
    // Each broker has a Kafka listener, and the Pulsar listeners follow those.
    const std::size_t brokers = cluster_.broker_ids().size();
    for (std::size_t i = brokers; i < std::min(2 * brokers, listeners.size()); ++i) {
      for (const auto& [connection, peer] : peers_) {
        if (peer.pid == pid && peer.server_port == listeners[i].port) connections.push_back(connection);
      }
    }
  });
  for (const ConnectionId connection : connections)
    (void)driver_.execute(
        json::serialize(json::object{{"do", "reset_connection"}, {"connection", connection}}));
  return !connections.empty();
}

void ClientProcesses::start_instance(Supervised& service) {
  const std::lock_guard lock(mutex_);
  if (finished_) return;
  const int pid = start_process(service.launch);
  if (pid < 0) {
    std::fputs("wavetank: a rule asks to restart a client whose command cannot be started\n", stderr);
    return;
  }
  children_.insert(pid);
  service.instances.push_back({pid, state_of_process(pid).value_or(ProcessState{}).start_ticks});
}

void watch_client_processes(Driver& driver, cluster::Cluster& cluster) {
  ClientProcesses::install(driver, cluster);
}

Status watch_clients_of_server(Session& session, bool is_fixture) {
  return session.driver().call([&] {
    ClientProcesses::install(session.driver(), session.simulated().cluster(),
                             {.root = is_fixture ? ::getppid() : 0, .spares_children = true});
  });
}

}  // namespace wt::harness
