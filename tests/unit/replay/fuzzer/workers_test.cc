// Work in processes that may die.
#include "harness/replay/fuzzer/share_out.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <map>

#include "tests/catch.h"

namespace cli_workers_test {

using namespace wt::harness::fuzzer;

namespace {

// Whether `holds` in a process that may be spoiled.
bool holds_elsewhere(const std::function<bool()>& holds) {
  const pid_t process = ::fork();
  REQUIRE(process >= 0);
  if (process == 0) ::_exit(holds() ? 0 : 1);
  int status = 0;
  ::waitpid(process, &status, 0);
  return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

// From now on this process gets no others, and dies when it sends a signal to anybody.
bool forbid_processes() {
  constexpr auto kIfSo = static_cast<std::uint16_t>(BPF_JMP | BPF_JEQ | BPF_K);
  constexpr auto kAnswer = static_cast<std::uint16_t>(BPF_RET | BPF_K);
  std::array<sock_filter, 7> filter = {{
      {BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
      {kIfSo, 3, 0, __NR_clone},
      {kIfSo, 2, 0, __NR_clone3},
      {kIfSo, 2, 0, __NR_kill},
      {kAnswer, 0, 0, SECCOMP_RET_ALLOW},
      {kAnswer, 0, 0, SECCOMP_RET_ERRNO | EAGAIN},
      {kAnswer, 0, 0, SECCOMP_RET_KILL_PROCESS},
  }};
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

// From now on this process can open so many descriptors.
void leave_descriptors(rlim_t count) {
  for (int open = 3; open < 1024; ++open) ::close(open);
  const rlimit limit{3 + count, 3 + count};
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::string name_of(std::uint64_t number) {
  return std::to_string(number);
}

}  // namespace

TEST_CASE("work whose process is killed is done again, and given up when it dies of itself") {
  const std::string killed =
      std::filesystem::temp_directory_path() / ("wavetank-killed-" + std::to_string(::getpid()));
  const auto work = [&](std::uint64_t number) {
    if (number == 2 && !std::filesystem::exists(killed)) {
      std::ofstream(killed) << "once";
      ::raise(SIGKILL);
    }
    if (number == 3) ::raise(SIGKILL);
    if (number == 5) ::_exit(1);
    return std::to_string(number);
  };
  std::map<std::uint64_t, std::string> results;
  const wt::Status done =
      share_out(8, 2, work, [&](std::uint64_t number, const std::optional<std::string>& result) {
        CHECK(results.emplace(number, result.value_or("died")).second);
        return true;
      });
  CHECK(done.ok());
  std::filesystem::remove(killed);
  const std::map<std::uint64_t, std::string> expected = {{0, "0"}, {1, "1"},    {2, "2"}, {3, "died"},
                                                         {4, "4"}, {5, "died"}, {6, "6"}, {7, "7"}};
  CHECK(results == expected);
}

TEST_CASE("where no process can be started that is an error, and nobody is killed") {
  CHECK(holds_elsewhere([] {
    const auto nothing = [](std::uint64_t, const std::optional<std::string>&) { return false; };
    return forbid_processes() && !share_out(8, 4, name_of, nothing).ok();
  }));
}

TEST_CASE("with few descriptors fewer processes do all the work, and with none it is not done") {
  const auto results_with = [](rlim_t descriptors, std::size_t expected) {
    return holds_elsewhere([=] {
      leave_descriptors(descriptors);
      std::size_t results = 0;
      const auto count = [&results](std::uint64_t, const std::optional<std::string>& result) {
        results += result ? 1 : 0;
        return true;
      };
      return share_out(8, 4, name_of, count).ok() == (expected == 8) && results == expected;
    });
  };
  CHECK(results_with(2, 8));
  CHECK(results_with(1, 0));
}

TEST_CASE("work that nobody wants any more is ended in the middle") {
  const auto began = std::chrono::steady_clock::now();
  const auto waited = [began] { return std::chrono::steady_clock::now() - began; };
  const auto sleep = [](std::uint64_t) {
    ::sleep(60);
    return std::string();
  };
  const auto none = [](std::uint64_t, const std::optional<std::string>&) {
    FAIL("It is not done.");
    return true;
  };
  CHECK(share_out(2, 2, sleep, none, [&] { return waited() < std::chrono::milliseconds(300); }).ok());
  CHECK(waited() < std::chrono::seconds(30));
}

}  // namespace cli_workers_test
