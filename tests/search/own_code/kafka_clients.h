// What the classes under test need of librdkafka. A failed call throws, and its worker then starts again.
#pragma once

#include <librdkafka/rdkafkacpp.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

namespace wt::test {

using Settings = std::map<std::string, std::string>;
using KafkaError = std::unique_ptr<RdKafka::Error>;

inline constexpr int kTimeout_ms = 30'000;

template <class Client, class Callback = RdKafka::DeliveryReportCb>
std::unique_ptr<Client> create_client(Settings settings, const char* event = "",
                                      Callback* callback = nullptr) {
  const std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  std::string error;
  settings["log_level"] = "0";
  for (const auto& [name, value] : settings) {
    if (conf->set(name, value, error) != RdKafka::Conf::CONF_OK) throw std::invalid_argument(error);
  }
  if (callback != nullptr) conf->set(event, callback, error);
  std::unique_ptr<Client> client(Client::create(conf.get(), error));
  if (!client) throw std::invalid_argument(error);
  return client;
}

inline void check(RdKafka::ErrorCode code) {
  if (code != RdKafka::ERR_NO_ERROR) throw std::runtime_error(RdKafka::err2str(code));
}

inline void check(RdKafka::Error* result) {
  if (const KafkaError error{result}) throw std::runtime_error(error->str());
}

// Returns when the record has been delivered or has failed.
inline void produce_and_flush(RdKafka::Producer& producer, const std::string& topic, std::string value) {
  check(producer.produce(topic, 0, RdKafka::Producer::RK_MSG_COPY, value.data(), value.size(), nullptr, 0, 0,
                         nullptr));
  while (producer.flush(kTimeout_ms) != RdKafka::ERR_NO_ERROR) {
  }
}

// A thread that repeats a session until the object ends.
class Worker {
 public:
  using Session = std::function<void(const std::atomic<bool>& stops)>;

  explicit Worker(Session session) : thread_([this, session = std::move(session)] { repeat(session); }) {}
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;
  ~Worker() {
    stops_ = true;
    thread_.join();
  }

 private:
  void repeat(const Session& session) const {
    while (!stops_) {
      try {
        session(stops_);
      } catch (const std::runtime_error&) {
        std::this_thread::sleep_for(std::chrono::seconds(1));
      }
    }
  }

  std::atomic<bool> stops_ = false;
  std::thread thread_;
};

}  // namespace wt::test
