// The test around each service of native/twins.c, as the function of a campaign.
#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <string>

#include "wavetank/process.h"

namespace twins {

enum class Promise { at_least_once, exactly_once, in_order };

struct Twin {
  const char* name;
  Promise promise;
  const char* broken_check;  // The faulty twin fails it.
};

inline constexpr std::array<Twin, 6> kTwins = {{
    {"commits_before_processing", Promise::at_least_once, "order.lost"},
    {"ignores_delivery_reports", Promise::at_least_once, "order.lost"},
    {"commits_ahead_of_queue", Promise::at_least_once, "order.lost"},
    {"does_not_rewind", Promise::exactly_once, "order.lost"},
    {"keeps_writing_as_zombie", Promise::exactly_once, "order.twice"},
    {"reorders_by_retries", Promise::in_order, "events.reordered"},
}};

inline void check_invoices(wavetank::sim::Run& run, Promise promise) {
  std::string all;
  std::string distinct;
  for (const wavetank::sim::Record& record : run.records("invoices")) {
    if (all.find(record.value) == std::string::npos) distinct += record.value;
    all += record.value;
  }
  if (promise == Promise::in_order)
    return run.expect(std::is_sorted(distinct.begin(), distinct.end()), "events.reordered", all);
  run.expect(distinct.size() == 4, "order.lost", all);
  run.expect(promise != Promise::exactly_once || all == distinct, "order.twice", all);
}

inline std::function<void(wavetank::sim::Run&)> program(const Twin& twin, bool faulty) {
  return [twin, faulty](wavetank::sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().create_topic("invoices");
    run.cluster().write("orders", {{"a"}, {"b"}, {"c"}, {"d"}});
    wavetank::sim::ProcessOptions options;
    // A second instance would begin with the first event.
    options.restarts = twin.promise != Promise::in_order;
    const wavetank::sim::Process billing(
        run, "billing", {WT_SERVICES "/process_twins", twin.name, faulty ? "faulty" : "correct"}, options);
    wavetank::sim::Process::settle(run);
    check_invoices(run, twin.promise);
  };
}

}  // namespace twins
