// Gives SQL statements their names and their texts for a timeline. Only the server's response says what a
// statement has done.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/simulation/run_event.h"

namespace wt::harness::process {

enum class SqlDialect : std::uint8_t { postgres, mysql };

// Returns an event for each statement, with its name, texts, form and data. `values` replace the
// placeholders. A statement that may hold a login shows no value.
std::vector<RunEvent> read_sql(std::string_view text, SqlDialect dialect,
                               std::span<const std::string> values = {});

// Whether a query returns the result of a function that SQL does not define, and that may therefore write.
bool selects_own_function(std::string_view query);
// Whether the text has a word such as "password".
bool mentions_secret(std::string_view text);

}  // namespace wt::harness::process
