// What the C++ tests need instead of a test framework.
#pragma once

#include <librdkafka/rdkafkacpp.h>
#include <wavetank/cluster.h>

#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <string>

// A failure runs no destructors, because an affected client may hang in its own.
inline void require(bool holds, const std::string& problem) {
  if (holds) return;
  std::fprintf(stderr, "%s\n%s\n", wavetank::failure_timelines().c_str(), problem.c_str());
  std::_Exit(1);
}

inline void require_ok(RdKafka::ErrorCode code, const std::string& problem) {
  require(code == RdKafka::ERR_NO_ERROR, problem + ": " + RdKafka::err2str(code));
}

template <class Client>
std::unique_ptr<Client> make_client(const wavetank::Cluster& sim,
                                    std::map<std::string, std::string> settings) {
  settings["bootstrap.servers"] = sim.kafka_bootstrap();
  const std::unique_ptr<RdKafka::Conf> config(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  std::string error;
  for (const auto& [name, value] : settings)
    require(config->set(name, value, error) == RdKafka::Conf::CONF_OK, error);
  std::unique_ptr<Client> client(Client::create(config.get(), error));
  require(client != nullptr, error);
  return client;
}
