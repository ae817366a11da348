// Six services that know only librdkafka. Each has one bug if `faulty` is set, and is correct otherwise.
#pragma once

#include <stdbool.h>

#ifdef __cplusplus
extern "C" {
#endif

enum { kEventCount = 6 };

struct service_config {
  const char* servers;
  bool faulty;
  const int* stop;  // The service ends once this is not 0. It may be null.
};

// These write an invoice for each record of "orders" to "invoices", at least once.
int commits_before_processing(const struct service_config* config);
int ignores_delivery_reports(const struct service_config* config);
int commits_ahead_of_queue(const struct service_config* config);
// These do so exactly once.
int does_not_rewind(const struct service_config* config);
int keeps_writing_as_zombie(const struct service_config* config);
// It writes the digits below kEventCount to "invoices", in order.
int reorders_by_retries(const struct service_config* config);

#ifdef __cplusplus
}
#endif
