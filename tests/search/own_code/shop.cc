// A program for the tests of gdb and of coverage. It serves as a test and as a service.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>

#include "tests/search/own_code/kafka_clients.h"

namespace {

class Shop final : public RdKafka::DeliveryReportCb {
 public:
  void dr_cb(RdKafka::Message& record) override {
    if (record.err() == RdKafka::ERR_NO_ERROR) return;
    has_failed = true;  // The tests look for this line.
  }
  bool has_failed = false;
};

}  // namespace

// With an argument, it stays until it is killed.
int main(int count, char** /*arguments*/) {
  Shop shop;
  const char* const address = std::getenv("KAFKA_BOOTSTRAP_SERVERS");
  const auto producer = wt::test::create_client<RdKafka::Producer, RdKafka::DeliveryReportCb>(
      {{"bootstrap.servers", address == nullptr ? "" : address}}, "dr_cb", &shop);
  wt::test::produce_and_flush(*producer, "orders", "tea");
  if (count > 1) {
    for (;;) producer->poll(1000);
  }
  return shop.has_failed ? 1 : 0;
}
