// Reports of recordings are whole, say what they leave out, and cost no more than the run is long.

#include <algorithm>

#include "harness/core/report/partition_samples.h"
#include "harness/core/report/run_report.h"
#include "harness/core/simulation/replay_session.h"
#include "tests/catch.h"

namespace wt::harness {
namespace {

using Catch::Contains;
using Form = ReportOptions::Form;

RunReport report_of(const std::string& stored, const ReportOptions& options, int added_events = 0) {
  const StatusOr<JournalReader> journal =
      JournalReader::open_file(WT_SOURCE_DIR "/tests/compat/stored/" + stored);
  REQUIRE(journal.ok());
  SimulatedCluster simulated(*recorded_options(journal->head()));
  for (int i = 0; i < added_events; ++i) {
    (void)simulated.kernel().schedule_now(
        0, [](void*, std::uint64_t) {}, nullptr, 0);
  }
  return report_run(simulated, *journal, options);
}

ReportOptions in_form(Form form) {
  ReportOptions options;
  options.form = form;
  return options;
}

}  // namespace

TEST_CASE("one more event at the simulation's start changes nothing in a report") {
  const std::string name = GENERATE("groups", "mixed", "plain", "pulsar", "run_record", "transactions_crash");
  INFO(name);
  const std::string stored = "2d2fec4/recordings/" + name + ".wtj";
  const RunReport changed = report_of(stored, in_form(Form::text), 1);
  CHECK(changed.text == report_of(stored, in_form(Form::text)).text);
  CHECK(changed.problem.empty());
  CHECK_THAT(changed.notices.at(0),
             Contains("made by version 0.1.0") && Contains("fed at their recorded times"));

  const RunReport page = report_of(stored, in_form(Form::page), 1);
  CHECK(page.events == report_of(stored, in_form(Form::page)).events);
  CHECK(page.events > 4);
  CHECK(page.problem.empty());
}

TEST_CASE("a response that differs from the recorded one is an event at its time") {
  CHECK_THAT(report_of("fe2093d/recordings/plain.wtj", in_form(Form::text)).text,
             Contains("0.021  replay           connection 1 to kafka:2: the ApiVersions response has "));
}

TEST_CASE("a timeline that lacks its beginning says so") {
  ReportOptions options = in_form(Form::text);
  const std::uint64_t all = report_of("2d2fec4/recordings/plain.wtj", options).events;
  options.most_events = 10;
  const RunReport cut = report_of("2d2fec4/recordings/plain.wtj", options);
  CHECK(cut.events == 10);
  CHECK_THAT(cut.text, Catch::StartsWith("  … " + std::to_string(all - 10) + " earlier events\n"));
  CHECK_THAT(cut.notices.back(), Contains("the first " + std::to_string(all - 10) + " events are left out"));
}

TEST_CASE("a long row keeps its changes of leaders and the offsets that have lasted") {
  SimulatedCluster simulated({});
  simulated.start_without_listeners();
  Kernel& kernel = simulated.kernel();
  const PartitionSamples samples(simulated.cluster());
  const auto run = [&](std::string_view command) {
    kernel.run_until(kernel.now() + kMillisecond_ns);
    REQUIRE_THAT(simulated.execute(command), !Contains("error"));
  };
  const auto write = [&run](std::size_t count) {
    while (count-- > 0) run(R"({"do":"write_records","topic":"orders","records":[{"value":"a"}]})");
  };
  run(R"({"do":"create_topic","name":"orders","partitions":1,"replicas":[1,2]})");
  write(10);
  const TimeNs pause_ns = kernel.now();
  kernel.run_until(pause_ns + kSecond_ns);
  write(10);
  run(R"({"do":"move_leader","topic":"orders","to":2})");
  const TimeNs move_ns = kernel.now();
  write(PartitionSamples::kMostPoints);

  using Point = PartitionSamples::Point;
  const std::vector<Point>& points = samples.series().at({"orders", 0}).points;
  const auto values_from = [&points](TimeNs time_ns) {
    const auto found = std::ranges::find(points, time_ns, &Point::time_ns);
    return found == points.end() ? PartitionSamples::Values() : found->values;
  };
  CHECK(points.size() < PartitionSamples::kMostPoints);
  CHECK(values_from(pause_ns) == PartitionSamples::Values{1, 0, 0, 10, 10, 10});
  CHECK(values_from(move_ns) == PartitionSamples::Values{2, 1, 0, 20, 20, 20});
  CHECK(values_from(kernel.now()) == PartitionSamples::Values{2, 1, 0, 6020, 6020, 6020});
}

}  // namespace wt::harness
