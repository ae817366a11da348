// Models of what a response must say, given what the clients have done. They follow the manual, and call none
// of the broker's code. Each returns its first anomaly.
#pragma once

#include <optional>

#include "sim/clients/history_check.h"

namespace wt::harness::scenario {

// "altered": a key, a null, a header, a time, a schema version or the entry format differs from what was
// sent.
std::optional<clients::Anomaly> check_records(const clients::History& history, const clients::Audit& audit);
// "offset": a group has an offset that nobody has committed, or has lost one.
// "reprocessed" and "unprocessed": an input of `transform` has two committed outputs, or none.
std::optional<clients::Anomaly> check_offsets(const clients::History& history, const clients::Audit& audit);
// "position": a Pulsar consumer goes on at the wrong message after a seek, or gets a wrong last message id.
std::optional<clients::Anomaly> check_positions(const clients::History& history, const clients::Audit& audit);
// "response": a look-up or a description contradicts the logs or the clients.
std::optional<clients::Anomaly> check_responses(const clients::History& history, const clients::Audit& audit);
// "schema": no order of the requests explains the ids, versions and refusals of a subject or a Pulsar topic.
std::optional<clients::Anomaly> check_schemas(const clients::History& history, const clients::Audit& audit);

// Whether a raw request may have changed offsets or transactions in a way that the history does not show.
bool has_raw_commits(const clients::History& history);

}  // namespace wt::harness::scenario
