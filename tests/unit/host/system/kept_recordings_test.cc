// The recordings that failed tests keep, and scenario files in C++.
#include "harness/host/system/kept_recordings.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

#include "harness/cli/demo_client.h"
#include "tests/catch.h"
#include "wavetank/cluster.h"
#include "wavetank/scenario.h"

namespace kept_recordings_test {
namespace {

namespace fs = std::filesystem;

void set_variable(const std::string& name, const std::string& value) {
#ifdef _WIN32
  ::_putenv_s(name.c_str(), value.c_str());
#else
  ::setenv(name.c_str(), value.c_str(), 1);
#endif
}

struct Folder {
  Folder() {
    fs::create_directories(path);
    set_variable("WAVETANK_RECORDINGS", path.string());
    set_variable("WAVETANK_RECORDINGS_MIB", "1");
  }
  ~Folder() {
    set_variable("WAVETANK_RECORDINGS", "");
    set_variable("WAVETANK_RECORDINGS_MIB", "");
    fs::remove_all(path);
  }
  const fs::path path = fs::temp_directory_path() / ("wavetank-kept-test-" + std::to_string(::getpid()));
};

void check_replays(const wavetank::Replay& replay) {
  INFO(replay.text);
  CHECK(replay.equal);
  CHECK(replay.complete);
}

}  // namespace

TEST_CASE("a copy taken while a client works is complete, and the recording goes on") {
  const Folder folder;
  wavetank::Cluster cluster(
      {.clock = GENERATE(wavetank::Clock::flow, wavetank::Clock::frozen), .topics = {{"orders", {}}}});
  std::thread producer([&cluster] {
    wt::harness::cli::DemoClient client(cluster.kafka_bootstrap(), "shop");
    for (int i = 0; i < 100; ++i) (void)client.produce("orders", 0, {"a"});
  });
  std::vector<std::string> copies(10);
  for (std::string& copy : copies) copy = cluster.keep_recording("../a test");
  producer.join();
  CHECK(cluster.partition("orders").leo == 100);
  for (const std::string& copy : copies) check_replays(wavetank::replay_file(copy));
  CHECK(fs::path(copies[0]).parent_path() == folder.path);
#ifndef _WIN32
  CHECK(fs::status(copies[0]).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
#endif
  cluster.stop_recording();
  check_replays(wavetank::replay_bytes(cluster.recording()));
  check_replays(wavetank::replay_file(cluster.keep_recording()));
}

TEST_CASE("a recording in a file is only named, and none is an error") {
  const Folder folder;
  const std::string own = (folder.path / "own.wtj").string();
  CHECK(wavetank::Cluster({.recording = wavetank::Recording::file(own)}).keep_recording() == own);
  CHECK_THROWS_AS(wavetank::Cluster({.recording = wavetank::Recording::off()}).keep_recording(),
                  wavetank::Error);
}

TEST_CASE("the oldest recordings make room, and other files stay") {
  const Folder folder;
  std::ofstream(folder.path / "wavetank-zombie.wtj") << "mine";
  const auto save = [](std::size_t size_bytes) {
    return wt::harness::save_recording(std::string(size_bytes, 'a'), "test").value();
  };
  const std::string oldest = save(400'000);
  fs::last_write_time(oldest, fs::last_write_time(oldest) - std::chrono::minutes(1));
  const std::string second = save(400'000);
  CHECK(fs::exists(oldest));
  save(400'000);
  CHECK_FALSE(fs::exists(oldest));
  CHECK(fs::exists(second));
  CHECK(fs::exists(save(2'000'000)));
  CHECK_FALSE(fs::exists(second));
  CHECK(fs::exists(folder.path / "wavetank-zombie.wtj"));
}

TEST_CASE("a scenario file gives a result, and a file that is none throws") {
  const Folder folder;
  const std::string scenarios = WT_SOURCE_DIR "/tests/consumer/frameworks/scenarios";
  CHECK(wavetank::run_scenario(scenarios + "/passes.textproto").ok());
  CHECK(fs::is_empty(folder.path));
  const wavetank::ScenarioResult failed = wavetank::run_scenario(scenarios + "/fails.textproto");
  CHECK(failed.name == "a scenario that fails");
  CHECK(failed.check == "expectation.partition");
  CHECK(failed.line == 4);
  check_replays(wavetank::replay_file(failed.recording));
  std::ofstream(folder.path / "empty.textproto") << "";
  for (const std::string& wrong : {scenarios, failed.recording, (folder.path / "empty.textproto").string()})
    CHECK_THROWS_AS(wavetank::run_scenario(wrong), wavetank::Error);
}

}  // namespace kept_recordings_test
