// Takes the place of harness/campaign/process_api, so that a test suite for several systems links on all of
// them.
#include "harness/embed/refusals/needs_linux.h"
#include "wavetank/peers.h"
#include "wavetank/process.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

[[noreturn]] void refuse_processes(const std::string& feature = "sim::Process") {
  throw Error(ErrorCode::invalid_argument,
              wt::harness::needs_linux(feature, "traps the system calls of a program",
                                       "use sim::Producer and sim::Consumer"));
}

}  // namespace

struct Process::State {};
struct Peers::State {};

Process::Process(Run&, const std::string&, const std::vector<std::string>&, const ProcessOptions&) {
  refuse_processes();
}
Process::~Process() = default;
void Process::settle(Run&, Duration) {
  refuse_processes();
}
bool Process::wait_until(Run&, const std::function<bool()>&, Duration) {
  refuse_processes();
}
void Process::wait_until_ready(Run&) {
  refuse_processes();
}
std::optional<int> Process::run_test(Run&, const std::vector<std::string>&, const ProcessOptions&) {
  refuse_processes();
}
std::optional<int> Process::wait(Duration) {
  refuse_processes();
}
int Process::starts() const {
  refuse_processes();
}
std::string Process::output() const {
  refuse_processes();
}
std::string Process::folder() const {
  refuse_processes();
}
std::optional<std::string> Process::read_file(const std::string&) const {
  refuse_processes();
}
void Process::crash() {
  refuse_processes();
}
void Process::terminate() {
  refuse_processes();
}
void Process::pause() {
  refuse_processes();
}
void Process::resume() {
  refuse_processes();
}
void Process::start() {
  refuse_processes();
}

Peers::Peers(Run&, const PeerOptions&) {
  refuse_processes("sim::Peers");
}
Peers::~Peers() = default;
std::string Peers::check(const std::vector<std::string>&) {
  refuse_processes("sim::Peers");
}
std::string Peers::output(const std::string&) const {
  refuse_processes("sim::Peers");
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
