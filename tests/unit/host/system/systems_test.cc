// What differs between systems: the encoding of paths, locks, child processes, and the features of Linux.
#include <filesystem>
#include <fstream>

#include "harness/core/journal/reader.h"
#include "harness/host/config/named_options.h"
#include "harness/host/system/child.h"
#include "harness/host/system/output_file.h"
#include "harness/host/system/scratch.h"
#include "harness/host/system/this_process.h"
#include "tests/catch.h"
#include "wavetank/process.h"
#include "wavetank/scenario.h"

namespace systems_test {

using namespace wt::harness;
using Catch::Contains;

std::string printed_by_program(std::vector<std::string> words) {
  words.insert(words.begin(), program_of_library().value());
  return output_of_command(words).value();
}

TEST_CASE("files may have spaces and any letters in their paths") {
  const Scratch folder("Grüße 日本");
  const std::string recording = folder.path() + "/ä b.wtj";
  const std::string dump = folder.path() + "/ö b.jsonl";
  wavetank::Options options;
  options.recording = wavetank::Recording::file(recording);
  {
    wavetank::Cluster first(options);
    CHECK_THROWS_WITH(wavetank::Cluster(options), Contains("another run is writing it"));
    first.dump(dump);
    first.create_topic("orders");
    first.dump(dump);
    const auto held = OutputFile::open(dump, FileKind::dump, Audience::owner);
    CHECK_THROWS_WITH(first.dump(dump), Contains("another cluster is using it"));
  }
  CHECK(std::distance(std::filesystem::directory_iterator(to_path(folder.path())), {}) == 2);
  CHECK(JournalReader::open_file(recording).ok());
  CHECK_THAT(printed_by_program({"replay", "--json", recording}), Contains(R"("equal":true)"));
  wavetank::Cluster second;
  second.load(dump);
  CHECK_THAT(second.query(R"({"get":"topics"})"), Contains("orders"));

  const std::string scenario = folder.path() + "/ü b.textproto";
  std::filesystem::copy_file(WT_SOURCE_DIR "/scenarios/zombie_producer.textproto", to_path(scenario));
  CHECK(wavetank::run_scenario(scenario).ok());
}

TEST_CASE("a child gets its arguments unchanged") {
  const std::string word = R"(a "b" \"c & 日本\)";
  CHECK_THAT(printed_by_program({"dump", word}), Contains("'" + word + "' is not the address"));
  CHECK(output_of_command({"no-such-program"}).status().code() == wt::StatusCode::kNotFound);
}

TEST_CASE("dates are read and written in UTC") {
  CHECK(parse_date("2028-02-29T01:02:03Z").value() == 1'835'398'923 * wt::kSecond_ns);
  CHECK(date_text(parse_date("2168-05-01").value()) == "2168-05-01T00:00:00Z");
  for (const char* wrong :
       {"", "2027-02-29", "2027-13-01", "2027-01-01T24:00:00Z", "2027-01-01T00:00:00", "2027-1-1x"})
    CHECK_FALSE(parse_date(wrong).ok());
}

#if !WT_HAS_LINUX_FEATURES
TEST_CASE("what needs Linux is refused by name") {
  wavetank::Cluster cluster;
  CHECK_THAT(cluster.execute(R"({"do":"add_rule","point":"kafka.request.received","action":"kill_client"})"),
             Contains("kills or pauses a client needs Linux"));
  wavetank::sim::Campaign campaign;
  campaign.explain = false;
  const auto starts = [](wavetank::sim::Run& run) {
    const wavetank::sim::Process shop(run, "shop", {"true"});
  };
  CHECK_THAT(campaign.run(starts).report(), Contains("sim::Process needs Linux"));
  for (const std::string command : {"explore", "test"})
    CHECK_THAT(printed_by_program({command, "--", "true"}), Contains("'" + command + "' needs Linux"));
}
#endif

}  // namespace systems_test
