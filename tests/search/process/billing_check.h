// The test around each service in this folder: every order gets its invoice.
#pragma once

#include <set>

#include "wavetank/process.h"

namespace billing_check {

namespace sim = wavetank::sim;

inline sim::Campaign small_campaign() {
  sim::Campaign campaign;
  campaign.explain = false;
  for (const char* topic : {"offsets.topic", "transaction.state.log"})
    campaign.cluster.broker_configs[std::string(topic) + ".num.partitions"] = "1";
  return campaign;
}

struct Billing {
  std::vector<std::string> command;
  bool is_exactly_once = false;
  sim::ProcessOptions options{};
  std::set<std::string>* traces = nullptr;

  void operator()(sim::Run& run) const {
    for (const char* topic : {"orders", "invoices"}) run.cluster().create_topic(topic);
    run.cluster().write("orders", {{"1"}, {"2"}, {"3"}, {"4"}});
    const sim::Process billing(run, "billing", command, options);
    sim::Process::settle(run);
    std::string all;
    for (const sim::Record& invoice : run.records("invoices")) all += invoice.value;
    if (traces != nullptr)
      traces->insert(std::to_string(run.cluster().trace_hash()) + " " + all + "\n" + billing.output());
    run.expect(std::set<char>(all.begin(), all.end()).size() == 4, "order.lost", all);
    run.expect(!is_exactly_once || all.size() == 4, "order.twice", all);
  }
};

}  // namespace billing_check
