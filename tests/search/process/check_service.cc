// `check_service MODE RUNS at-least-once|exactly-once COMMAND…` measures one service; see README.md.
#include <sys/resource.h>

#include <algorithm>
#include <iostream>

#include "tests/search/process/billing_check.h"

namespace {

namespace sim = wavetank::sim;
using billing_check::Billing;
using billing_check::small_campaign;

// Each campaign takes new snapshots, and compares the thread switches of two of them.
bool repeats(Billing billing, std::uint64_t runs) {
  constexpr std::uint64_t kRunsPerCampaign = 10;
  std::set<std::string> traces;
  billing.traces = &traces;
  sim::Campaign campaign;
  for (std::uint64_t run = 0; run < runs; ++run) {
    if (run % kRunsPerCampaign == 0) campaign = small_campaign();
    campaign.explain = true;
    const sim::Result result =
        campaign.run_with(billing, {{"billing: crash after receiving records", "", 1}});
    if (result.ok() && result.unreached.empty()) continue;
    std::cout << result.report();
    return false;
  }
  std::cout << traces.size() << " trace in " << runs << " runs\n";
  return traces.size() == 1;
}

// Plays the default campaign, but leaves out the service in the runs beyond the limit, and in all after the
// first failure and its repetition if `stops_early`.
sim::Result search(const Billing& billing, std::uint64_t runs, bool stops_early) {
  sim::Campaign campaign = small_campaign();
  campaign.pairs = stops_early ? 0 : runs;
  std::uint64_t played = 0;
  std::uint64_t passed = 0;
  sim::Result result = campaign.run([&](sim::Run& run) {
    if (stops_early ? played - passed >= 2 || passed > runs : played > runs) return;
    ++played;
    billing(run);
    ++passed;
  });
  result.runs = played - 1;
  return result;
}

bool finds(const Billing& billing, std::uint64_t runs) {
  const sim::Result result = search(billing, runs, true);
  if (result.ok()) std::cout << "nothing was found\n";
  for (const sim::Failure& failure : result.failures)
    std::cout << failure.check << " in run " << failure.run << " (" << failure.faults << ")\n";
  return result.failures.size() == 1 && result.failures[0].check.starts_with("order.") &&
         result.failures[0].run > 0;
}

bool passes(const Billing& billing, std::uint64_t runs) {
  const sim::Result result = search(billing, runs, false);
  std::cout << result.report();
  return result.ok() && result.runs == runs;
}

rusage usage_of(int who) {
  rusage usage{};
  getrusage(who, &usage);
  return usage;
}

double cpu_seconds(int who) {
  const rusage usage = usage_of(who);
  double sum = 0;
  for (const timeval& time : {usage.ru_utime, usage.ru_stime})
    sum += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  return sum;
}

// A snapshot's CPU time, with that of its instances, counts once its campaign has ended.
double cpu_seconds() {
  return cpu_seconds(RUSAGE_SELF) + cpu_seconds(RUSAGE_CHILDREN);
}

// The cluster's process is measured after the service has done its work.
bool measure_idle(const Billing& billing, int minutes) {
  const auto program = [&](sim::Run& run) {
    for (const char* topic : {"orders", "invoices"}) run.cluster().create_topic(topic);
    run.cluster().write("orders", {{"1"}, {"2"}});
    const sim::Process service(run, "billing", billing.command);
    sim::Process::settle(run);
    run.expect(run.records("invoices").size() == 2, "order.lost");
    const double began = cpu_seconds(RUSAGE_SELF);
    sim::Process::settle(run, std::chrono::minutes(minutes));
    std::cout << (cpu_seconds(RUSAGE_SELF) - began) * 1e3 / minutes << " ms for an idle minute\n";
  };
  const sim::Result result = small_campaign().run_with(program, {});
  if (!result.ok()) std::cout << result.report();
  return result.ok();
}

// Prints for each seed what a run with a crash did. hosts.py compares the lines.
void print_courses(Billing billing, std::uint64_t seeds) {
  sim::Campaign campaign = small_campaign();
  for (campaign.cluster.seed = 1; campaign.cluster.seed <= seeds; ++campaign.cluster.seed) {
    std::set<std::string> traces;
    billing.traces = &traces;
    (void)campaign.run_with(billing, {{"billing: crash after Produce", "", 1}});
    for (const std::string& trace : traces) std::cout << trace.substr(0, trace.find('\n')) << "\n";
  }
}

void measure(const Billing& billing, std::uint64_t runs) {
  const std::vector<sim::Fault> faults = small_campaign().faults(billing);
  const double began = cpu_seconds();
  int failures = 0;
  {
    const sim::Campaign campaign = small_campaign();
    for (std::uint64_t run = 1; run <= runs; ++run) {
      const sim::Result result = campaign.run_with(billing, sim::draw_faults(faults, run, 8));
      if (!result.ok() && ++failures == 1) std::cout << result.report();
      if (run % std::max<std::uint64_t>(1, runs / 4) == 0)
        std::cout << usage_of(RUSAGE_SELF).ru_maxrss << " KiB after " << run << " runs\n";
    }
  }
  std::cout << static_cast<double>(runs) / (cpu_seconds() - began) << " runs per CPU second, " << failures
            << " failed\n";
  for (const int who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    const rusage usage = usage_of(who);
    std::cout << (who == RUSAGE_SELF ? "test: " : "services: ") << usage.ru_nvcsw + usage.ru_nivcsw
              << " context switches, " << usage.ru_minflt << " page faults, at most " << usage.ru_maxrss
              << " KiB\n";
  }
}

}  // namespace

int main(int count, char** arguments) {
  const std::vector<std::string> words(arguments + 1, arguments + count);
  if (words.size() < 4) return 2;
  const std::uint64_t runs = std::stoull(words[1]);
  const Billing billing{{words.begin() + 3, words.end()}, words[2] == "exactly-once"};
  if (words[0] == "repeat") return repeats(billing, runs) ? 0 : 1;
  if (words[0] == "find") return finds(billing, runs) ? 0 : 1;
  if (words[0] == "pass") return passes(billing, runs) ? 0 : 1;
  if (words[0] == "idle") return measure_idle(billing, static_cast<int>(runs)) ? 0 : 1;
  if (words[0] == "courses") print_courses(billing, runs);
  if (words[0] == "measure") measure(billing, runs);
  return words[0] == "courses" || words[0] == "measure" ? 0 : 2;
}
