// What the protocols and the cluster stand on: a broker with its partitions.
#pragma once
#include "cmake/pch.h"
#include "sim/broker/broker.h"
#include "sim/broker/partition.h"
