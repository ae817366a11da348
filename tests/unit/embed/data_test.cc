// Loading and dumping files through the C++ interface.
#include <unistd.h>

#include <filesystem>
#include <string>

#include "tests/catch.h"
#include "wavetank/cluster.h"

TEST_CASE("a dump starts another cluster, whose recording replays without the file") {
  const std::string stem =
      (std::filesystem::temp_directory_path() / ("wavetank-data-" + std::to_string(::getpid()))).string();
  const std::string file = stem + ".jsonl";
  const std::string value(300'000, 'v');
  wavetank::Options options;
  options.clock = GENERATE(wavetank::Clock::frozen, wavetank::Clock::virtual_time);
  {
    wavetank::Cluster original(options);
    original.create_topic("orders");
    original.create_topic("other");
    wavetank::TopicRecord record;
    record.value = value;
    original.write("orders", {record, record});
    CHECK(original.dump(file, {"orders"}).empty());
    CHECK_THROWS_WITH(original.load(file),
                      Catch::Contains(file) && Catch::Contains("has reached the offset 2"));
    wavetank::LoadOptions replacing;
    replacing.replace = true;
    CHECK(original.load(file, replacing) == 2);
    CHECK_THROWS_WITH(original.dump(stem + "/no/folder"), Catch::Contains("No such file"));
  }
  options.load = {file};
  options.real_delays = true;
  options.recording.where = wavetank::Recording::Where::file;
  options.recording.path = file;
  CHECK_THROWS_WITH(wavetank::Cluster(options), Catch::Contains("the recording would overwrite it"));
  options.recording.path = stem + ".wtj";
  {
    const wavetank::Cluster loaded(options);
    CHECK(loaded.topics() == std::vector<std::string>{"orders"});
    CHECK(loaded.partition("orders").hw == 2);
  }
  std::filesystem::remove(file);
  CHECK(wavetank::replay_file(options.recording.path).equal);
  CHECK_THROWS_WITH(wavetank::Cluster(options), Catch::Contains("Cannot load '" + file));
  std::filesystem::remove(options.recording.path);
}

TEST_CASE("the C++ interface takes each form of a topic's name") {
  const std::string name = GENERATE("public.default.orders", "public/default/orders");
  wavetank::Cluster cluster;
  cluster.create_topic("orders");
  cluster.write(name, {wavetank::TopicRecord()});
  CHECK(cluster.partition(name).hw == 1);
  CHECK(cluster.wait_until(
      [&name](const wavetank::View& view) { return view.has_topic(name) && view.partition(name, 0).hw == 1; },
      std::chrono::seconds(1)));
}
