// The test around each service of services.h, as the function of a campaign.
#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <string>

#include "tests/rdkafka/services.h"
#include "wavetank/rdkafka.h"

namespace twins {

enum class Promise { at_least_once, exactly_once, in_order };

struct Twin {
  const char* name;
  int (*main)(const service_config*);
  Promise promise;
  const char* broken_check;  // The faulty twin fails it.
};

inline constexpr std::array<Twin, 6> kTwins = {{
    {"commit before processing", commits_before_processing, Promise::at_least_once, "order.lost"},
    {"an ignored delivery report", ignores_delivery_reports, Promise::at_least_once, "order.lost"},
    {"automatic commits ahead of a queue", commits_ahead_of_queue, Promise::at_least_once, "order.lost"},
    {"no rewind after an abort", does_not_rewind, Promise::exactly_once, "order.lost"},
    {"a zombie that keeps writing", keeps_writing_as_zombie, Promise::exactly_once, "order.twice"},
    {"reordering by retries", reorders_by_retries, Promise::in_order, "events.reordered"},
}};

inline wavetank::sim::Campaign campaign() {
  wavetank::sim::Campaign campaign;
  campaign.explain = false;
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"}};
  return campaign;
}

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
    const service_config config{"any:9092", faulty, nullptr};
    wavetank::rdkafka::ServiceOptions options;
    options.restarts =
        twin.promise != Promise::in_order;  // A second instance would begin with the first event.
    const wavetank::rdkafka::Service billing(
        run, "billing", [&] { return twin.main(&config); }, options);
    wavetank::rdkafka::settle(run);
    check_invoices(run, twin.promise);
  };
}

}  // namespace twins
