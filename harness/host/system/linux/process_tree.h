// What /proc says about the processes on this machine: who descends from whom, how a process was started, and
// which process holds the other end of a connection.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace wt::harness {

struct ProcessState {
  int parent = 0;
  std::uint64_t start_ticks = 0;  // It tells a process from a later one with the same id.
  bool ended = false;             // The parent has not collected it yet.
  int wait_status = 0;            // It is valid once the process has ended.
  bool forked = false;            // It has executed no program since its fork.
};
std::optional<ProcessState> state_of_process(int pid);

// The parent comes first.
std::vector<int> ancestors_of(int pid);
std::vector<int> descendants_of(int root);
bool descends_from(int pid, int root);
// Returns the nearest process, from `pid` upwards, whose command line can start it. A forked worker has only
// a copy of its parent's command line.
int origin_of(int pid);
// Returns the path of this program.
std::string own_program();

// All that is needed to start a process again.
struct Launch {
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::string folder;
  std::shared_ptr<const int> program;  // It is kept open, because `go run` deletes its program on exit.
};
// The arguments and the folder are the present ones, which the process may have changed since its start.
std::optional<Launch> launch_of(int pid);
// Returns the id of the new child, or -1. The child writes to this process's standard error. It is killed
// when the calling thread ends.
int start_process(const Launch& launch);

// The IPv4 addresses and ports of a connection, in network byte order.
struct TcpEnds {
  std::uint32_t client_address = 0;
  std::uint32_t server_address = 0;
  std::uint16_t client_port = 0;
  std::uint16_t server_port = 0;
};
// For a connection that this process has accepted. It returns nothing when the client is on another host.
std::optional<TcpEnds> ends_of(int descriptor);
// Returns 0 when the socket at the client's end is gone.
std::uint64_t client_socket_inode(const TcpEnds& ends);
std::vector<std::uint64_t> sockets_of(int pid);

}  // namespace wt::harness
