// The shop as a program: it sells one tea.
#include <cstdlib>
#include <iostream>

#include "shop.h"

int main() try {
  const char* servers = std::getenv("KAFKA_BOOTSTRAP_SERVERS");
  Shop shop({{std::string("bootstrap.servers"), servers ? servers : "localhost:9092"}});
  shop.order("tea");
  shop.pay("tea");
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
