// What is not built, answered as by a broker that has it switched off or has never used it.
#include "sim/pulsar/admin/admin.h"

namespace wt::pulsar {
namespace {

Task<http::Response> no_schema_ledgers(Admin&, const Call&) {
  co_return refuse(405, "Wavetank keeps schemas in the metadata store, so they have no ledgers");
}

Task<http::Response> never_compacted(Admin& admin, const Call& call) {
  const auto topic = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&topic)) co_return *refusal;
  co_return json_reply(R"({"status":"NOT_RUN","lastError":""})");
}

Task<http::Response> not_built(Admin&, const Call&) {
  co_return refuse(405, "Wavetank has no compaction by Pulsar's means yet");
}

constexpr Route kSwitchedOffRoutes[] = {

    {"GET", "admin/v2/schemas/*t/*n/*x/metadata", &no_schema_ledgers},
    {"GET", "admin/v2/persistent/*t/*n/*x/compaction", &never_compacted, Partitions::not_found},
    {"PUT", "admin/v2/persistent/*t/*n/*x/compaction", &not_built},
};

}  // namespace

std::span<const Route> switched_off_routes() {
  return kSwitchedOffRoutes;
}

}  // namespace wt::pulsar
