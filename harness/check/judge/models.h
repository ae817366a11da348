// Models of what a response must say, given what the clients have done. They follow the manual, and call none
// of the broker's code. Each returns its first anomaly.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/check/history/history_check.h"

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
// `unjudged` gets a sentence for each part that the model cannot judge.
std::optional<clients::Anomaly> check_schemas(const clients::History& history, const clients::Audit& audit,
                                              std::set<std::string>& unjudged);
// "response": a list of groups, partitions or share offsets contradicts itself, its request or another one.
std::optional<clients::Anomaly> check_listings(const clients::History& history, const clients::Audit& audit);

clients::Anomaly wrong_response(const clients::History::Exchange& exchange, const std::string& problem);
// Returns nothing unless the request to Pulsar's admin API is a deletion of schemas that the model knows.
std::string topic_losing_schemas(const std::string& method, const std::string& path);

}  // namespace wt::harness::scenario
