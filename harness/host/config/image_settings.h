// Turns the environment variables of Kafka's and Pulsar's container images into a session's options.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "harness/host/config/session_options.h"

namespace wt::harness {

using Variables = std::map<std::string, std::string>;

enum class Image : std::uint8_t { kafka, pulsar };

Variables own_environment();

// No setting of a broker begins with a capital letter.
bool is_variable_name(std::string_view name);
// Returns whether any variable sets something of a broker, unlike KAFKA_HEAP_OPTS.
bool configures_image(const Variables& variables);

// The image's defaults apply where the options have no value yet. `options.listen` must be set before.
Status apply_image_variables(SessionOptions& options, const Variables& variables);

// Does the same with a container's whole environment. It adds the image's ports and its mounted config file.
Status stand_in_for_image(SessionOptions& options, Image image, const Variables& environment);

}  // namespace wt::harness
