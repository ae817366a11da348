#include "harness/frozen/skip/peers.h"

#include <rapidcheck.h>

#include "tests/catch.h"

namespace wt::harness::skip {
namespace {

using Kind = Socket::Kind;
using State = Socket::State;

Endpoint loopback(int port) {
  return ipv4_endpoint({127, 0, 0, 1}, static_cast<std::uint16_t>(port));
}

Socket tcp(std::uint64_t inode, int own_port, int peer_port, State state = State::open) {
  return {Kind::tcp, state, inode, loopback(own_port), loopback(peer_port), 0, ""};
}

Socket listener(std::uint64_t inode, int port) {
  return tcp(inode, port, 0, State::listening);
}

Socket unix_socket(std::uint64_t inode, std::uint64_t peer_inode, const std::string& path) {
  return {Kind::unix_stream, State::open, inode, {}, {}, peer_inode, path};
}

std::string outsider_of(const std::vector<Socket>& sockets, const std::set<std::uint64_t>& own,
                        const std::vector<std::string>& exempt = {}) {
  return find_outsider(sockets, own, parse_exemptions(exempt).value())
      .outsider.value_or(Outsider{})
      .connection;
}

TEST_CASE("a connection is inside only if the tree holds both ends") {
  const std::vector<Socket> sockets = {listener(1, 80), tcp(2, 80, 5000), tcp(3, 5000, 80)};
  CHECK(outsider_of(sockets, {1, 2, 3}).empty());
  CHECK(outsider_of(sockets, {3}) == "a connection to 127.0.0.1:80");
  CHECK(outsider_of(sockets, {1, 2}) == "a connection from 127.0.0.1:5000 on port 80");
  CHECK(outsider_of(sockets, {3}, {"80"}).empty());
  CHECK(outsider_of(sockets, {1, 2}, {"80"}).empty());
}

TEST_CASE("a connection that is not accepted yet belongs to its listener") {
  const std::vector<Socket> sockets = {listener(1, 80), tcp(0, 80, 5000), tcp(3, 5000, 80)};
  CHECK(outsider_of(sockets, {1, 3}).empty());
  CHECK_FALSE(outsider_of(sockets, {3}).empty());
}

TEST_CASE("another machine is outside even if the tree listens on the same port") {
  Socket remote = tcp(3, 5000, 80);
  remote.peer = {{0x20, 0x01, 0x0d, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}, 80};
  CHECK(outsider_of({listener(1, 80), remote}, {1, 3}) == "a connection to [2001:db8::1]:80");
  remote.kind = Kind::udp;
  Socket bound = listener(1, 80);
  bound.kind = Kind::udp;
  CHECK(outsider_of({bound, remote}, {1, 3}) == "a UDP connection to [2001:db8::1]:80");
  remote.peer = loopback(80);
  CHECK(outsider_of({bound, remote}, {1, 3}).empty());
}

TEST_CASE("a peer that has closed its end cannot be waited for") {
  CHECK(outsider_of({tcp(3, 5000, 80, State::finished)}, {3}).empty());
}

TEST_CASE("a Unix socket is named and exempted by its listener's path") {
  const std::vector<Socket> sockets = {unix_socket(1, 2, ""), unix_socket(2, 1, "/run/db")};
  CHECK(outsider_of(sockets, {1, 2}).empty());
  CHECK(outsider_of(sockets, {1}) == "a connection through /run/db");
  CHECK(outsider_of(sockets, {2}) == "a connection through /run/db");
  CHECK(outsider_of(sockets, {1}, {"/run/db"}).empty());
}

TEST_CASE("a contact belongs to whoever listens at its address, or else to whoever has bound it") {
  const std::vector<Socket> sockets = {listener(1, 80)};
  CHECK_FALSE(leads_outside({loopback(80), "", true, false}, sockets, {1}, {}));
  CHECK(leads_outside({loopback(80), "", true, true}, sockets, {}, {}));
  CHECK(leads_outside({loopback(81), "", true, false}, sockets, {1}, {}));
  CHECK_FALSE(leads_outside({loopback(81), "", true, true}, sockets, {1}, {}));
  const Contact remote{ipv4_endpoint({192, 0, 2, 1}, 80), "", false, true};
  CHECK(leads_outside(remote, sockets, {1}, {}));
  CHECK_FALSE(leads_outside(remote, sockets, {1}, parse_exemptions({"80"}).value()));
  CHECK_FALSE(leads_outside({{}, "/run/systemd/userdb/io.systemd.Machine"}, sockets, {}, {}));
}

TEST_CASE("an exemption is a port or an absolute path") {
  for (const char* const text : {"", "0", "65536", "-1", "db:5432", "run/db"})
    CHECK_FALSE(parse_exemptions({text}).ok());
}

TEST_CASE("among any connections, exactly those with one end in the tree are not settled") {
  CHECK(rc::check([](const std::vector<std::pair<bool, bool>>& owned_ends) {
    std::vector<Socket> sockets;
    std::set<std::uint64_t> own;
    std::set<std::uint64_t> inside;
    for (const auto& [has_client, has_server] : owned_ends) {
      const std::uint64_t client = sockets.size() + 1;
      const int port = 5000 + static_cast<int>(client);
      sockets.push_back(tcp(client, port, 80));
      sockets.push_back(tcp(client + 1, 80, port));
      if (has_client) own.insert(client);
      if (has_server) own.insert(client + 1);
      if (has_client && has_server) inside.insert({client, client + 1});
    }
    const PeerReport report = find_outsider(sockets, own, {});
    RC_ASSERT(report.settled == inside);
    RC_ASSERT(report.outsider.has_value() == (own != inside));
  }));
}

}  // namespace
}  // namespace wt::harness::skip
