// Any bytes on a connection of each service. What passes the filter must not depend on how they are cut.
// HTTP's requests are written anew, so there the server must read as many of them as it would have.
#include <cstdlib>
#include <string>

#include "harness/core/secrets/filter.h"
#include "sim/formats/token/token.h"
#include "sim/network/http_server.h"

namespace {

using namespace wt;

std::string filtered(Service service, std::string_view bytes, std::size_t part_bytes) {
  static const cluster::ClusterOptions kGiven = [] {
    cluster::ClusterOptions options;
    options.security.protocol = cluster::SecurityProtocol::sasl_plaintext;
    options.security.users = {{"ann", "hers"}, {std::string(kTokenPrefix), "a key of the test"}};
    return options;
  }();
  static const cluster::ClusterOptions kSimulated = harness::secrets::with_stand_ins(kGiven);
  harness::secrets::Filter filter(kGiven, kSimulated);
  filter.open(1, service);
  std::string passed;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(part_bytes, bytes.size()))) {
    for (const Slice& part : filter.take(1, Slice::copy_of(bytes.substr(0, part_bytes))))
      passed += part.text();
  }
  return passed;
}

int requests_in(std::string_view bytes) {
  http::RequestReader reader;
  int count = 0;
  for (reader.feed(bytes); reader.state() == http::RequestReader::State::ready; reader.pop()) ++count;
  return count;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  for (const Service service : {Service::kafka, Service::pulsar}) {
    if (filtered(service, bytes, size) != filtered(service, bytes, 1 + size % 13)) std::abort();
  }
  if (requests_in(filtered(kHttpService, bytes, 1 + size % 13)) != requests_in(bytes)) std::abort();
  return 0;
}
