// Models of what a response must say, given what the clients have done. They follow the manual, and call none
// of the broker's code.
#pragma once

#include <string>

#include "harness/check/history/history_check.h"

namespace wt::harness::check {
struct ShareStarts;
}

namespace wt::harness::scenario {

// Every part of a record, and its entry format, as each protocol must show them.
void check_records(const clients::History& history, const clients::Audit& audit, clients::Findings& findings);
// The offsets of groups, and the inputs and outputs of `transform`.
void check_offsets(const clients::History& history, const clients::Audit& audit, clients::Findings& findings);
// Pulsar's seeks and last message ids.
void check_positions(const clients::History& history, const clients::Audit& audit,
                     clients::Findings& findings);
// Look-ups of offsets, and descriptions of producers, transactions and groups.
void check_responses(const clients::History& history, const clients::Audit& audit,
                     clients::Findings& findings);
// The start offsets of share groups, up to that moment.
void check_share_offsets(const clients::History& history, const clients::Audit& audit,
                         const check::ShareStarts& starts, clients::History::Moment until,
                         clients::Findings& findings);
// Lists of groups and partitions.
void check_listings(const clients::History& history, const clients::Audit& audit,
                    clients::Findings& findings);
// The ids and versions of any schema, and their durability.
void check_schema_ids(const clients::History& history, const clients::Audit& audit,
                      clients::Findings& findings);
// The order of all requests about flat schemas, with their compatibility.
void check_schemas(const clients::History& history, const clients::Audit& audit, clients::Findings& findings);
// Pulsar's exclusive producers.
void check_fencing(const clients::History& history, const clients::Audit& audit, clients::Findings& findings);
// Administrative changes.
void check_changes(const clients::History& history, const clients::Audit& audit, clients::Findings& findings);

void report_response(const clients::History::Exchange& exchange, clients::Scope scope,
                     const std::string& problem, clients::Findings& findings,
                     const clients::Doubt& doubt = {});

}  // namespace wt::harness::scenario
