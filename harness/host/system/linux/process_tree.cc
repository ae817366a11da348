#include "harness/host/system/linux/process_tree.h"

#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <sstream>
#include <string_view>

#include "harness/host/system/files.h"
#include "harness/host/system/posix/spawn.h"

namespace wt::harness {
namespace {

namespace fs = std::filesystem;

std::string proc_path(int pid, std::string_view name) {
  return "/proc/" + std::to_string(pid) + "/" + std::string(name);
}

// A process may vanish at any time, so a file that cannot be read counts as empty.
std::vector<std::string> read_parts(const std::string& path, char separator) {
  std::ifstream file(path);
  std::vector<std::string> parts;
  for (std::string part; std::getline(file, part, separator);) parts.push_back(part);
  return parts;
}

std::vector<fs::path> entries_of(const std::string& folder) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at(folder, error); !error && at != fs::directory_iterator();
       at.increment(error))
    entries.push_back(at->path());
  return entries;
}

std::vector<std::string> fields_of(const std::string& line) {
  std::istringstream stream(line);
  return {std::istream_iterator<std::string>(stream), std::istream_iterator<std::string>()};
}

std::uint64_t number_in(const std::string& text, std::size_t from = 0, int base = 10) {
  return std::strtoull(text.c_str() + from, nullptr, base);
}

// The table writes an address as "0100007F:2384".
std::uint16_t port_in(const std::string& address) {
  return static_cast<std::uint16_t>(number_in(address, address.find(':') + 1, 16));
}

// Asks the kernel for one socket. It also finds the IPv6 socket from which Java connects to an IPv4 address.
std::uint64_t inode_from_netlink(const TcpEnds& ends) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = AF_INET;
  request.body.sdiag_protocol = IPPROTO_TCP;
  request.body.id.idiag_src[0] = ends.client_address;
  request.body.id.idiag_dst[0] = ends.server_address;
  request.body.id.idiag_sport = ends.client_port;
  request.body.id.idiag_dport = ends.server_port;
  request.body.id.idiag_cookie[0] = request.body.id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } response{};
  const int link = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (link < 0) return 0;
  // The kernel has responded by the time that send() returns.
  const bool responded = ::send(link, &request, sizeof request, 0) > 0 &&
                         ::recv(link, &response, sizeof response, MSG_DONTWAIT) == sizeof response;
  ::close(link);
  const bool found = responded && response.header.nlmsg_type == SOCK_DIAG_BY_FAMILY &&
                     response.body.id.idiag_dport == ends.server_port;
  return found ? response.body.idiag_inode : 0;
}

// Some sandboxes have no netlink. Reading these tables takes milliseconds, because they list every socket.
std::uint64_t inode_from_tables(const TcpEnds& ends) {
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    for (const std::string& line : read_parts(table, '\n')) {
      // Only the state 01, ESTABLISHED, matters, and a busy machine has thousands of lines in other states.
      if (line.find(" 01 ") == std::string::npos) continue;
      const std::vector<std::string> fields = fields_of(line);
      if (fields.size() >= 10 && fields[3] == "01" && port_in(fields[1]) == ntohs(ends.client_port) &&
          port_in(fields[2]) == ntohs(ends.server_port))
        return number_in(fields[9]);
    }
  }
  return 0;
}

std::vector<std::string> arguments_of(int pid) {
  return read_parts(proc_path(pid, "cmdline"), '\0');
}

std::optional<Launch> with_program(Launch launch, const std::string& path) {
  const int program = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (program < 0) return std::nullopt;
  launch.program.reset(new int(program), [](const int* descriptor) {
    ::close(*descriptor);
    delete descriptor;
  });
  return launch;
}

}  // namespace

std::optional<ProcessState> state_of_process(int pid) {
  const std::vector<std::string> text = read_parts(proc_path(pid, "stat"), '\0');
  if (text.empty()) return std::nullopt;
  // The name in parentheses may contain anything. The first field after it is field 3 of proc(5).
  const std::vector<std::string> fields = fields_of(text[0].substr(text[0].rfind(')') + 1));
  if (fields.size() < 20) return std::nullopt;
  ProcessState state;
  state.parent = static_cast<int>(number_in(fields[1]));
  state.start_ticks = number_in(fields[19]);
  // The sockets of a process stay open until its last thread has ended.
  state.ended = fields[0] == "Z" && number_in(fields[17]) <= 1;
  constexpr std::uint64_t kForkedWithoutExec = 0x40;  // PF_FORKNOEXEC
  state.forked = (number_in(fields[6]) & kForkedWithoutExec) != 0;
  if (fields.size() > 35) {
  }
  if (fields.size() > 49) state.wait_status = static_cast<int>(number_in(fields[49]));
  return state;
}

std::vector<int> ancestors_of(int pid) {
  constexpr std::size_t kMostGenerations = 1000;
  std::vector<int> ancestors;
  std::optional<ProcessState> state = state_of_process(pid);
  while (state && state->parent > 0 && ancestors.size() < kMostGenerations) {
    ancestors.push_back(state->parent);
    state = state_of_process(state->parent);
  }
  return ancestors;
}

std::vector<int> descendants_of(int root) {
  std::multimap<int, int> children;
  for (const fs::path& entry : entries_of("/proc")) {
    const auto pid = static_cast<int>(number_in(entry.filename().string()));
    if (pid <= 0) continue;
    if (const std::optional<ProcessState> state = state_of_process(pid)) children.emplace(state->parent, pid);
  }
  std::vector<int> found = {root};
  for (std::size_t i = 0; i < found.size(); ++i) {
    const auto [first, last] = children.equal_range(found[i]);
    for (auto child = first; child != last; ++child) found.push_back(child->second);
    children.erase(first, last);
  }
  found.erase(found.begin());
  return found;
}

bool descends_from(int pid, int root) {
  const std::vector<int> ancestors = ancestors_of(pid);
  return std::find(ancestors.begin(), ancestors.end(), root) != ancestors.end();
}

int origin_of(int pid) {
  for (const int parent : ancestors_of(pid)) {
    // A worker that Python's multiprocessing has spawned gets its code from its parent through a pipe.
    const std::vector<std::string> arguments = arguments_of(pid);
    const bool spawned = !arguments.empty() && arguments.back() == "--multiprocessing-fork";
    if (!spawned && !state_of_process(pid).value_or(ProcessState{}).forked) break;
    pid = parent;
  }
  return pid;
}

std::optional<Launch> launch_of(int pid) {
  Launch launch;
  launch.arguments = arguments_of(pid);
  launch.environment = read_parts(proc_path(pid, "environ"), '\0');
  std::error_code error;
  launch.folder = fs::read_symlink(proc_path(pid, "cwd"), error).string();
  if (error || launch.arguments.empty()) return std::nullopt;
  return with_program(std::move(launch), proc_path(pid, "exe"));
}

int start_process(const Launch& launch) {
  return start_program({.arguments = launch.arguments,
                        .environment = launch.environment,
                        .descriptors = {{STDOUT_FILENO, STDERR_FILENO}, {STDERR_FILENO, STDERR_FILENO}},
                        .folder = launch.folder,
                        .has_own_group = false,
                        .keeps_ignored_signals = true,
                        .open_program = *launch.program});
}

std::string own_program() {
  std::error_code ignored;
  return fs::read_symlink("/proc/self/exe", ignored).string();
}

std::optional<TcpEnds> ends_of(int descriptor) {
  sockaddr_in client{};
  sockaddr_in server{};
  socklen_t size_bytes = sizeof client;
  if (::getpeername(descriptor, reinterpret_cast<sockaddr*>(&client), &size_bytes) != 0) return {};
  if (::getsockname(descriptor, reinterpret_cast<sockaddr*>(&server), &size_bytes) != 0) return {};
  // A client on another host could have the same port as an unrelated local process.
  const bool local = client.sin_addr.s_addr == server.sin_addr.s_addr ||
                     ntohl(client.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
  if (!local) return std::nullopt;
  return TcpEnds{client.sin_addr.s_addr, server.sin_addr.s_addr, client.sin_port, server.sin_port};
}

std::uint64_t client_socket_inode(const TcpEnds& ends) {
  const std::uint64_t inode = inode_from_netlink(ends);
  return inode != 0 ? inode : inode_from_tables(ends);
}

std::vector<std::uint64_t> sockets_of(int pid) {
  constexpr std::string_view kPrefix = "socket:[";
  std::vector<std::uint64_t> inodes;
  for (const fs::path& entry : entries_of(proc_path(pid, "fd"))) {
    std::error_code error;
    const std::string target = fs::read_symlink(entry, error).string();
    if (target.starts_with(kPrefix)) inodes.push_back(number_in(target, kPrefix.size()));
  }
  return inodes;
}

}  // namespace wt::harness
