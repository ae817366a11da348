// Writes one record, and waits for it in a function that a debugger must show.
#include <librdkafka/rdkafka.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

namespace {

[[gnu::noinline]] int announce_order(rd_kafka_t* producer, std::string item) {
  rd_kafka_produce(rd_kafka_topic_new(producer, "output", nullptr), 0, RD_KAFKA_MSG_F_COPY, item.data(),
                   item.size(), nullptr, 0, nullptr);
  return rd_kafka_flush(producer, -1) == RD_KAFKA_RESP_ERR_NO_ERROR ? 0 : 1;
}

}  // namespace

int main() {
  rd_kafka_conf_t* const settings = rd_kafka_conf_new();
  rd_kafka_conf_set(settings, "bootstrap.servers", std::getenv("KAFKA_BOOTSTRAP_SERVERS"), nullptr, 0);
  const int result = announce_order(rd_kafka_new(RD_KAFKA_PRODUCER, settings, nullptr, 0), "tea");
  return result != 0 ? result : ::pause();
}
