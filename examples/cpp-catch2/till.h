// A producer of orders on librdkafka, which does not wait for acknowledgements.
#pragma once

#include <librdkafka/rdkafkacpp.h>

#include <map>
#include <memory>
#include <stdexcept>
#include <string>

class Till {
 public:
  Till(std::map<std::string, std::string> settings, bool is_idempotent) {
    settings["enable.idempotence"] = is_idempotent ? "true" : "false";
    settings["linger.ms"] = settings["log_level"] = "0";
    const std::unique_ptr<RdKafka::Conf> conf(
        RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
    std::string error;
    for (const auto& [name, value] : settings) {
      if (conf->set(name, value, error) != RdKafka::Conf::CONF_OK)
        throw std::runtime_error(error);
    }
    producer_.reset(RdKafka::Producer::create(conf.get(), error));
    if (!producer_) throw std::runtime_error(error);
  }

  void send(std::string order) {
    check(producer_->produce("orders", 0, RdKafka::Producer::RK_MSG_COPY, order.data(),
                             order.size(), nullptr, 0, 0, nullptr));
  }
  void flush() { check(producer_->flush(60'000)); }

 private:
  static void check(RdKafka::ErrorCode code) {
    if (code != RdKafka::ERR_NO_ERROR) throw std::runtime_error(RdKafka::err2str(code));
  }

  std::unique_ptr<RdKafka::Producer> producer_;
};
