// The controllers' Kafka ports, which exist only with the config `wavetank.controller.port`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/cluster/controllers.h"

namespace wt::cluster {

// Returns the port of the first controller, which is 0 for any free one, or nothing without ports.
std::optional<std::uint16_t> first_controller_port(const ClusterOptions& options);

// Gives each controller an address in the nodes' file, which stands until a host sets the real one.
void add_controller_ports(Cluster& cluster, config::Map& file);
// It does nothing unless a controller with a port has the id.
void set_controller_address(config::Map& file, std::int32_t controller, const std::string& host,
                            std::int32_t port);
// The latency between the nodes of a cluster is not that of its clients.
void connect_clients_to_controllers(Cluster& cluster);
// Returns the value for `bootstrap.controllers`, which is empty without ports.
std::string bootstrap_controllers(const Cluster& cluster);

// Adds the Kafka front end to the new process of a controller.
void open_controller_port(Cluster& cluster, Controllers::Slot& slot);

}  // namespace wt::cluster
