// Six services that know only librdkafka: `process_twins NAME faulty|correct`. Each has one bug if it is faulty.
#include <librdkafka/rdkafka.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { kEventCount = 6 };

struct service {
  rd_kafka_t* consumer;
  rd_kafka_t* producer;
  int failed_deliveries;
};

static void on_delivery(rd_kafka_t* producer, const rd_kafka_message_t* message, void* service) {
  (void)producer;
  if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) ++((struct service*)service)->failed_deliveries;
}

// With a callback, partitions come and go only during a poll, and so never inside a transaction.
static void on_rebalance(rd_kafka_t* consumer, rd_kafka_resp_err_t kind,
                         rd_kafka_topic_partition_list_t* partitions, void* service) {
  (void)service;
  rd_kafka_assign(consumer, kind == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS ? partitions : NULL);
}

static void set(rd_kafka_conf_t* conf, const char* name, const char* value) {
  if (rd_kafka_conf_set(conf, name, value, NULL, 0) != RD_KAFKA_CONF_OK) abort();
}

static rd_kafka_t* open_client(struct service* service, rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  char problem[256];
  set(conf, "bootstrap.servers", getenv("KAFKA_BOOTSTRAP_SERVERS"));
  set(conf, "log_level", "0");
  rd_kafka_conf_set_opaque(conf, service);
  rd_kafka_t* client = rd_kafka_new(type, conf, problem, sizeof problem);
  if (client == NULL) abort();
  return client;
}

static void open_consumer(struct service* service, const char* name, const char* value) {
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  set(conf, "group.id", "billing");
  set(conf, "auto.offset.reset", "earliest");
  set(conf, "session.timeout.ms", "10000");
  set(conf, name, value);
  rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
  service->consumer = open_client(service, RD_KAFKA_CONSUMER, conf);
  rd_kafka_poll_set_consumer(service->consumer);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, "orders", RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(service->consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
}

static void open_producer(struct service* service, const char* name, const char* value) {
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  set(conf, name, value);
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  service->producer = open_client(service, RD_KAFKA_PRODUCER, conf);
}

static int shut_down(struct service* service, bool is_well) {
  if (service->consumer != NULL) rd_kafka_destroy(service->consumer);
  rd_kafka_destroy(service->producer);
  return is_well ? EXIT_SUCCESS : EXIT_FAILURE;
}

static rd_kafka_message_t* next_order(struct service* service, int timeout_ms) {
  rd_kafka_message_t* message = rd_kafka_consumer_poll(service->consumer, timeout_ms);
  if (message == NULL || message->err == RD_KAFKA_RESP_ERR_NO_ERROR) return message;
  rd_kafka_message_destroy(message);
  return NULL;
}

static bool send_invoice(struct service* service, void* bytes, size_t size) {
  return rd_kafka_producev(service->producer, RD_KAFKA_V_TOPIC("invoices"), RD_KAFKA_V_VALUE(bytes, size),
                           RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                           RD_KAFKA_V_END) == RD_KAFKA_RESP_ERR_NO_ERROR;
}

static bool send_and_flush(struct service* service, const rd_kafka_message_t* order) {
  return send_invoice(service, order->payload, order->len) &&
         rd_kafka_flush(service->producer, -1) == RD_KAFKA_RESP_ERR_NO_ERROR;
}

// --- at least once ---

static int relay(bool commits_first, bool checks_reports) {
  struct service service = {NULL, NULL, 0};
  open_consumer(&service, "enable.auto.commit", "false");
  open_producer(&service, "acks", "all");
  bool is_well = true;
  while (is_well) {
    rd_kafka_message_t* order = next_order(&service, 100);
    if (order == NULL) continue;
    if (commits_first) rd_kafka_commit_message(service.consumer, order, 0);
    is_well = send_and_flush(&service, order) && !(checks_reports && service.failed_deliveries > 0);
    if (is_well && !commits_first) rd_kafka_commit_message(service.consumer, order, 0);
    rd_kafka_message_destroy(order);
  }
  return shut_down(&service, is_well);
}

static int commits_before_processing(bool is_faulty) {
  return relay(is_faulty, true);
}

static int ignores_delivery_reports(bool is_faulty) {
  return relay(false, !is_faulty);
}

static int commits_ahead_of_queue(bool is_faulty) {
  enum { kCapacity = 16 };
  struct service service = {NULL, NULL, 0};
  open_consumer(&service, "enable.auto.offset.store", is_faulty ? "true" : "false");
  open_producer(&service, "acks", "all");
  rd_kafka_message_t* queue[kCapacity];
  int first = 0;
  int end = 0;
  bool is_well = true;
  while (is_well) {
    rd_kafka_message_t* order = end - first < kCapacity ? next_order(&service, 100) : NULL;
    if (order != NULL) queue[end++ % kCapacity] = order;
    if (order != NULL || first == end) continue;
    order = queue[first++ % kCapacity];
    sleep(1);
    do {
      service.failed_deliveries = 0;
      is_well = send_and_flush(&service, order);
    } while (is_well && service.failed_deliveries > 0);
    if (is_well && !is_faulty) rd_kafka_offset_store(order->rkt, order->partition, order->offset);
    rd_kafka_message_destroy(order);
  }
  while (first < end) rd_kafka_message_destroy(queue[first++ % kCapacity]);
  return shut_down(&service, is_well);
}

// --- exactly once ---

static bool succeeds(rd_kafka_error_t* error) {
  rd_kafka_error_destroy(error);
  return error == NULL;
}

static rd_kafka_error_t* bill_in_transaction(struct service* service, const rd_kafka_message_t* order,
                                             bool names_generation) {
  rd_kafka_error_t* error = rd_kafka_begin_transaction(service->producer);
  if (error != NULL) return error;
  if (!send_invoice(service, order->payload, order->len))
    return rd_kafka_error_new(RD_KAFKA_RESP_ERR__FAIL, NULL);
  rd_kafka_topic_partition_list_t* offsets = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(offsets, "orders", order->partition)->offset = order->offset + 1;
  rd_kafka_consumer_group_metadata_t* group = names_generation
                                                  ? rd_kafka_consumer_group_metadata(service->consumer)
                                                  : rd_kafka_consumer_group_metadata_new("billing");
  error = rd_kafka_send_offsets_to_transaction(service->producer, offsets, group, -1);
  rd_kafka_consumer_group_metadata_destroy(group);
  rd_kafka_topic_partition_list_destroy(offsets);
  return error != NULL ? error : rd_kafka_commit_transaction(service->producer, -1);
}

static int relay_exactly_once(bool rewinds, bool can_be_fenced) {
  struct timespec started;
  clock_gettime(CLOCK_REALTIME, &started);
  char id[64];
  snprintf(id, sizeof id, "billing-%ld", can_be_fenced ? 0 : (long)started.tv_sec);
  struct service service = {NULL, NULL, 0};
  open_producer(&service, "transactional.id", id);
  bool is_well = succeeds(rd_kafka_init_transactions(service.producer, -1));
  if (is_well) open_consumer(&service, "enable.auto.commit", "false");
  while (is_well) {
    rd_kafka_message_t* order = next_order(&service, 100);
    if (order == NULL) continue;
    rd_kafka_error_t* error = bill_in_transaction(&service, order, can_be_fenced);
    if (error != NULL) {
      is_well = rd_kafka_error_txn_requires_abort(error) &&
                succeeds(rd_kafka_abort_transaction(service.producer, -1));
      if (is_well && rewinds)
        is_well =
            rd_kafka_seek(order->rkt, order->partition, order->offset, -1) == RD_KAFKA_RESP_ERR_NO_ERROR;
      rd_kafka_error_destroy(error);
    }
    rd_kafka_message_destroy(order);
  }
  return shut_down(&service, is_well);
}

static int does_not_rewind(bool is_faulty) {
  return relay_exactly_once(!is_faulty, true);
}

static int keeps_writing_as_zombie(bool is_faulty) {
  return relay_exactly_once(true, !is_faulty);
}

// --- in order ---

static int reorders_by_retries(bool is_faulty) {
  struct service service = {NULL, NULL, 0};
  open_producer(&service, "enable.idempotence", is_faulty ? "false" : "true");
  bool is_well = true;
  bool is_known_to_broker = false;
  for (int event = 0; is_well && event < kEventCount; ++event) {
    char digit = (char)('0' + event);
    is_well = send_invoice(&service, &digit, 1);
    // A broker accepts any sequence number from a new producer, so idempotence orders nothing until then.
    if (!is_known_to_broker) {
      rd_kafka_flush(service.producer, -1);
      is_known_to_broker = service.failed_deliveries <= event;
    }
    usleep(10000);
    rd_kafka_poll(service.producer, 0);
  }
  return shut_down(&service, rd_kafka_flush(service.producer, -1) == RD_KAFKA_RESP_ERR_NO_ERROR && is_well);
}

// Without arguments it is the correct relay, which the benchmarks measure.
int main(int count, char** words) {
  static const struct {
    const char* name;
    int (*run)(bool is_faulty);
  } kServices[] = {
      {"commits_before_processing", commits_before_processing},
      {"ignores_delivery_reports", ignores_delivery_reports},
      {"commits_ahead_of_queue", commits_ahead_of_queue},
      {"does_not_rewind", does_not_rewind},
      {"keeps_writing_as_zombie", keeps_writing_as_zombie},
      {"reorders_by_retries", reorders_by_retries},
  };
  if (count == 1) return commits_before_processing(false);
  for (size_t i = 0; count == 3 && i < sizeof kServices / sizeof *kServices; ++i) {
    if (strcmp(words[1], kServices[i].name) == 0) return kServices[i].run(strcmp(words[2], "faulty") == 0);
  }
  return 2;
}
