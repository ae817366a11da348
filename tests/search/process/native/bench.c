// The service of tests/rdkafka/bench_simulated.cc as a program with the real librdkafka.
#include <stdlib.h>

#include "tests/rdkafka/services.h"

int main(void) {
  const struct service_config config = {getenv("KAFKA_BOOTSTRAP_SERVERS"), false, NULL};
  return commits_before_processing(&config);
}
