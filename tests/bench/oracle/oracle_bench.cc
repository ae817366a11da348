// The CPU time of measuring six runs and of judging one, by the number of records.
#include <absl/strings/str_cat.h>
#include <benchmark/benchmark.h>

#include "sim/kernel/hash.h"
#include "tests/unit/check/oracle/histories.h"

namespace {

using namespace wt;
using namespace wt::harness::oracle;
using wt::harness::oracle::Observation;

enum class Run : std::uint8_t { calm, reversed, redelivered, wrong };

// The service bills the orders of four partitions for 50 customers. Each invoice has an id and a time. A
// wrong run loses every tenth invoice, and changes another tenth.
Observation billed(std::int64_t orders, std::int64_t world, Run kind) {
  constexpr std::int64_t kPartitions = 4;
  test::Script script;
  History& history = script.history;
  history.wall_start_ns = (1'790'000'000 + world * 35'000'000) * kSecond_ns;
  for (std::int64_t step = 0; step < orders; ++step) {
    const std::int64_t order = kind == Run::reversed ? step ^ (kPartitions - 1) : step;
    WrittenRecord& input = history.loaded.emplace_back();
    const RecordPosition at =
        input.at = {"orders", static_cast<std::int32_t>(order % kPartitions), order / kPartitions};
    input.value = absl::StrCat("order-", order);
    for (int round = kind == Run::redelivered && order % 10 == 0 ? 2 : 1; round > 0; --round) {
      script.request(test::kService, "Fetch", "orders");
      history.deliveries.push_back(
          {at, std::nullopt, history.requests.size() - 1, history.end_ns, history.requests.size()});
      if (kind == Run::wrong && order % 10 == 3) continue;
      script.write(test::kService, "invoices", absl::StrCat("customer-", order % 50),
                   absl::StrCat(R"({"order":)", order, R"(,"cents":)",
                                kind == Run::wrong && order % 10 == 7 ? 0 : 5 * order, R"(,"id":")",
                                mix64(static_cast<std::uint64_t>(world * orders + order)), R"(","at":)",
                                (history.wall_start_ns + history.end_ns) / kMillisecond_ns, "}"));
    }
    script.commit(test::kService, "orders", at.offset + 1).at.partition = at.partition;
  }
  history.wall_end_ns = history.wall_start_ns + history.end_ns;
  return {.history = std::move(history)};
}

BaselineRuns calm_runs(std::int64_t orders) {
  const Observation first = billed(orders, 0, Run::calm);
  return {{first, billed(orders, 1, Run::calm), billed(orders, 2, Run::calm)},
          {billed(orders, 0, Run::reversed), first},
          first};
}

void measure_six_runs(benchmark::State& state) {
  const BaselineRuns runs = calm_runs(state.range(0));
  for (auto _ : state) {
    if (!measure(runs).doubts.empty()) state.SkipWithError("the runs without faults fail");
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}

void judge_run(benchmark::State& state, Run kind, VerdictKind expected) {
  static std::map<std::int64_t, Baseline> baselines;
  if (!baselines.contains(state.range(0))) baselines = {{state.range(0), measure(calm_runs(state.range(0)))}};
  const Observation run = billed(state.range(0), 0, kind);
  for (auto _ : state) {
    if (judge(baselines.at(state.range(0)), run, {}).verdict.kind != expected)
      state.SkipWithError("wrong verdict");
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}

void sizes(benchmark::internal::Benchmark* bench) {
  bench->RangeMultiplier(10)->Range(1'000, 100'000)->Unit(benchmark::kMillisecond);
}

BENCHMARK(measure_six_runs)->Apply(sizes);
BENCHMARK_CAPTURE(judge_run, redelivered, Run::redelivered, VerdictKind::redelivered)->Apply(sizes);
BENCHMARK_CAPTURE(judge_run, wrong, Run::wrong, VerdictKind::lost)->Apply(sizes);

}  // namespace

BENCHMARK_MAIN();
