// What the protocols and the cluster stand on: a broker with its partitions, the controller's plans, JSON,
// and the messages that most batches read.
#pragma once

#include <boost/json.hpp>

#include "cmake/pch.h"
#include "sim/broker/broker.h"
#include "sim/broker/partition.h"
#include "sim/broker/peers.h"
#include "sim/controller/planner.h"
#include "sim/formats/schema/schema.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/metadata/key_table.h"
