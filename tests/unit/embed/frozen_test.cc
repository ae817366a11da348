// A clock that stands still is no live-lock, however much clients ask for meanwhile.

#include "harness/core/journal/boundary.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/produce.h"
#include "tests/catch.h"

namespace frozen_test {

using namespace wt;
using namespace wt::harness;

namespace {

constexpr std::uint64_t kMostEvents = 2000;
constexpr int kProduces = 3 * static_cast<int>(kMostEvents);

// Counts the answers and takes all of them.
class Answers final : public OutputReceiver {
 public:
  void on_outputs(std::vector<Output>& outputs) override {
    for (const Output& output : outputs) {
      count += output.bytes.empty() ? 0 : 1;
      ended = ended || output.ended || output.reset;
    }
  }
  int count = 0;
  bool ended = false;
};

Slice produce_request(TimeNs now_ns) {
  formats::BatchBuilder builder;
  formats::NewRecord record;
  record.value = "v";
  record.timestamp_ms = to_ms(now_ns);
  builder.add(record);
  kafka::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = 1000;
  auto& topic = request.topic_data.emplace_back();
  topic.name = "t";
  topic.partition_data.emplace_back().records = SliceList{builder.build()};
  kafka::RequestHeader header;
  header.request_api_version = 9;
  header.client_id = "test";
  return flatten(*kafka::encode_request(*kafka::find_api(0), header, &request));
}

}  // namespace

TEST_CASE("a frozen cluster takes more requests than there may be events at one instant") {
  cluster::ClusterOptions options;
  options.brokers = 1;
  options.max_events_at_once = kMostEvents;
  SimulatedCluster simulated(options);
  simulated.start_without_listeners();
  Answers answers;
  Boundary boundary(simulated, answers, kDefaultOutputWindow_bytes);
  boundary.settle();
  boundary.execute(R"({"do":"create_topic","name":"t"})");
  boundary.settle();
  const TimeNs start_ns = simulated.kernel().now();
  const std::uint64_t start_steps = simulated.kernel().steps();
  const ConnectionId client = boundary.accept(0).value();
  const Slice request = produce_request(start_ns);
  for (int i = 0; i < kProduces; ++i) {
    boundary.bytes(client, request);
    boundary.settle();
  }
  CHECK(answers.count == kProduces);
  CHECK_FALSE(answers.ended);
  CHECK(simulated.kernel().steps() - start_steps > kMostEvents);
  CHECK(simulated.kernel().now() == start_ns);
  CHECK_FALSE(simulated.kernel().finding());
  CHECK(simulated.cluster().partition("t", 0)->leo == kProduces);
}

}  // namespace frozen_test
