// The bridge as a program. After any error it exits, and expects to be started again.
#include <cstdlib>
#include <iostream>

#include "bridge.h"

int main() try {
  const char* kafka = std::getenv("KAFKA_BOOTSTRAP_SERVERS");
  const char* pulsar = std::getenv("PULSAR_SERVICE_URL");
  Bridge bridge(kafka ? kafka : "localhost:9092",
                pulsar ? pulsar : "pulsar://localhost:6650");
  for (;;) bridge.forward();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
