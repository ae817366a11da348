// What is read again and again above a cluster, in the WebAssembly module, which has no native session.
#pragma once
#include "cmake/pch.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"
