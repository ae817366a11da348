// Source that worked with 0.3.0 or 0.4.0. test_sources.py compiles it with each value of WAVETANK_COMPAT, and
// runs it. A part that contradicts another release is left out where docs/reference/releases.md says so.
#include <cstdlib>
#include <functional>
#include <future>
#include <string>
#include <vector>

#include "wavetank/api.h"
#include "wavetank/explore.h"

namespace {

using wavetank::Cluster;
using Records = std::vector<wavetank::TopicRecord>;

void require(bool holds) {
  if (!holds) std::abort();
}

void write_records(Cluster& tank) {
  const Records two{{"a"}, {"b", "key"}};
  require(tank.write("t", two) == two);
  require(tank.write("t", {{"a"}, {"b", "key"}}) == two);
  require(tank.write("t", {two[0], two[1]}) == two);
  require(tank.write("t", {two.begin(), two.end()}) == two);
  require(tank.write("t", {{"a", "key"}}).at(0).key == "key");
  require(tank.write("t", {3, two[0]}).size() == 3);
  require(tank.write("t", {}).empty());
#if WAVETANK_COMPAT != 4
  require(std::async(std::launch::deferred, &Cluster::write, &tank, "t", two).get() == two);
#endif
#if WAVETANK_COMPAT != 0
  Records (Cluster::*const write)(const std::string&, Records) = &Cluster::write;
  require((tank.*write)("t", two) == two);
#endif
}

#if WAVETANK_COMPAT == 3
void create_topic(Cluster& tank) {
  std::invoke(&Cluster::create_topic, tank, "t", wavetank::TopicSpec{});
}
#else
void create_topic(Cluster& tank) {
  tank.create_topic("t", 1, {{"retention.ms", "-1"}});
  const Records two{{"a"}, {"b"}};
  require(tank.write("t", "a") == Records{two[0]});
  require(tank.write("t", std::string("a")) == Records{two[0]});
  require(tank.write("t", two[0]) == Records{two[0]});
  require(tank.write("t", {"a"}) == Records{two[0]});
  require(tank.write("t", {"a", "b"}) == two);
  require(tank.write("t", std::vector<std::string>{"a", "b"}) == two);
}
#endif

wavetank::ErrorCode code_of_a_server_that_is_down(Cluster& tank) {
  const wavetank::api::Client api(tank);
  api.crash_registry();
  wavetank::api::RegistryRequestRequest request;
  request.path = "/subjects";
  try {
    api.registry_request(request);
  } catch (const wavetank::Error& error) {
    return error.code();
  }
  return wavetank::ErrorCode::invalid_argument;
}

}  // namespace

#if WAVETANK_COMPAT == 4
const wavetank::sim::Campaign kCampaign;
constexpr wavetank::ErrorCode kDown = wavetank::ErrorCode::unavailable;
#else
using namespace wavetank;  // NOLINT(google-build-using-namespace): users do.
constexpr int sim = 0;     // NOLINT(readability-identifier-naming): the name is the point.
static_assert(sim == 0);
constexpr ErrorCode kDown = ErrorCode::timed_out;
#endif

int main() {  // NOLINT(bugprone-exception-escape): an exception fails the test.
  Cluster tank;
  create_topic(tank);
  write_records(tank);
  require(code_of_a_server_that_is_down(tank) == kDown);
}
