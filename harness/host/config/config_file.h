// Reads a server.properties or a broker.conf, both of which have the format of java.util.Properties.
#pragma once

#include <cstdint>
#include <istream>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/host/config/image_settings.h"
#include "harness/host/config/session_options.h"

namespace wt::harness {

struct Property {
  std::string value;
  std::uint64_t line = 0;
  std::optional<std::string> written;  // The value with its escapes, unless the line is only a name.
  bool is_exported = false;            // The line begins with "export" or is an item of a list.
};

// Resolves the escapes with backslashes in a name or a value.
StatusOr<std::string> unescape_property(std::string_view text);

// The last line of a name counts. An error is a clause such as "line 3: …".
StatusOr<std::map<std::string, Property>> read_properties(std::istream& input);

// Reads an env file, whose quoted values may have several lines. `notes` gets a clause such as "3: NAME has
// …" for each doubtful value.
StatusOr<std::map<std::string, Property>> read_env_file(const std::vector<std::string>& lines,
                                                        Variables environment,
                                                        std::vector<std::string>& notes);

// Applies each line as apply_broker_config() does. An unknown name is only a warning, because real brokers
// start with the settings of plug-ins in their files. The file may also hold the variables of an image.
Status apply_config_file(SessionOptions& options, const std::string& path);

// Returns false for a name that neither Kafka nor Pulsar has, and is otherwise like apply_broker_config().
StatusOr<bool> apply_known_config(SessionOptions& options, const std::string& key, const std::string& value);

// Returns a sentence, with a leading blank, on what an unknown name may have meant, or an empty string.
std::string setting_hint(const std::string& name);

}  // namespace wt::harness
