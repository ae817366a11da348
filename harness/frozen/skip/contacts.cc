#include "harness/frozen/skip/contacts.h"

#include <absl/strings/str_cat.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <sys/un.h>

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstring>

#include "harness/core/text/text.h"
#include "harness/frozen/skip/socket_table.h"

namespace wt::harness::skip {
namespace {

constexpr std::size_t kMostContacts = 65'536;
// A port that is awaited may still turn out to be that of a server inside.
constexpr DurationNs kContactPatience_ns = 3 * kSecond_ns;

std::optional<Endpoint> internet_endpoint(const void* address) {
  sockaddr_in four{};
  std::memcpy(&four, address, sizeof four);
  if (four.sin_family == AF_INET)
    return ipv4_endpoint(std::bit_cast<std::array<std::uint8_t, 4>>(four.sin_addr), ntohs(four.sin_port));
  if (four.sin_family != AF_INET6) return std::nullopt;
  sockaddr_in6 six{};
  std::memcpy(&six, address, sizeof six);
  return Endpoint{std::bit_cast<decltype(Endpoint::address)>(six.sin6_addr), ntohs(six.sin6_port)};
}

bool is_of_an_interface(const Endpoint& endpoint) {
  ifaddrs* interfaces = nullptr;
  if (::getifaddrs(&interfaces) != 0) return false;
  bool is_found = false;
  for (const ifaddrs* at = interfaces; at != nullptr && !is_found; at = at->ifa_next) {
    const std::optional<Endpoint> own =
        at->ifa_addr == nullptr ? std::nullopt : internet_endpoint(at->ifa_addr);
    is_found = own && own->address == endpoint.address;
  }
  ::freeifaddrs(interfaces);
  return is_found;
}

Contact contact_in(const ContactSlot& slot) {
  if (const std::optional<Endpoint> peer = internet_endpoint(slot.address))
    return {*peer, "", is_loopback(*peer) || is_of_an_interface(*peer)};
  constexpr std::size_t kPathOffset = offsetof(sockaddr_un, sun_path);
  const std::string_view bytes(reinterpret_cast<const char*>(slot.address),
                               std::clamp<std::size_t>(slot.address_bytes, kPathOffset, sizeof slot.address));
  return {{}, unix_path_text(bytes.substr(kPathOffset))};
}

}  // namespace

void ContactLog::collect() {
  for (ContactSlot& slot : page_.contacts) {
    if (std::atomic_ref(slot.state).load() != kContactWritten) continue;
    const Contact contact = contact_in(slot);
    const std::string program(slot.program, ::strnlen(slot.program, sizeof slot.program));
    if (entries_.size() < kMostContacts) {
      entries_[{contact.text(), program}] = {contact, slot.pid, slot.address_index % kAddressIndexes,
                                             std::nullopt};
    } else {
      std::atomic_ref(page_.overflowed_pid).store(slot.pid);
    }
    std::atomic_ref(slot.state).store(kContactFree);
  }
}

void ContactLog::prolong(const std::string& exemption) {
  for (auto& [key, entry] : entries_) {
    if (entry.contact.exemption() == exemption) entry.held_until_ns.reset();
  }
}

std::optional<Obstacle> ContactLog::find_recent(const Descendants& tree, std::span<const Socket> sockets,
                                                const std::set<std::uint64_t>& own,
                                                const Exemptions& exemptions, TimeNs real_ns) {
  for (auto& [key, entry] : entries_) {
    entry.contact.was_bound = std::atomic_ref(page_.was_bound[entry.address_index]).load() != 0;
    if (!entry.held_until_ns) entry.held_until_ns = real_ns + kHold_ns;
  }
  std::erase_if(entries_, [&](const auto& item) {
    const Entry& entry = item.second;
    return real_ns >= *entry.held_until_ns || tree.excused().contains(entry.pid) ||
           exemptions.has_process(item.first.second) ||
           !leads_outside(entry.contact, sockets, own, exemptions);
  });
  if (entries_.empty()) return std::nullopt;
  const auto& [key, entry] = *entries_.begin();
  const std::string exemption = entry.contact.exemption();
  return Obstacle{
      printable("contact " + exemption),
      printable(absl::StrCat("process ", entry.pid, " (", key.second, ") has contacted ", key.first,
                             ", which is outside the command. Time passes at the real rate for ",
                             kHold_ns / kSecond_ns,
                             " s after each contact, and a longer wait for that peer may time out falsely. "
                             "Start it inside the command, or pass --exempt-peer ",
                             exemption, " if nobody waits for it.")),
      kContactPatience_ns, true};
}

}  // namespace wt::harness::skip
