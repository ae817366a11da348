// Kafka record batches (magic 2), all parts: header and splitting, records, validation, building.
#pragma once

#include "sim/formats/records/batch_builder.h"
#include "sim/formats/records/batch_header.h"
#include "sim/formats/records/batch_validation.h"
#include "sim/formats/records/record.h"
