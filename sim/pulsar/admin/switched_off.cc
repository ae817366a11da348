// What is not built, answered as by a broker that has it switched off or has never used it.
#include "sim/pulsar/admin/admin.h"

namespace wt::pulsar {
namespace {

Task<http::Response> no_schema_ledgers(Admin&, const Call&) {
  co_return refuse(405, "Wavetank keeps schemas in the metadata store, so they have no ledgers");
}

constexpr Route kSwitchedOffRoutes[] = {

    {"GET", "admin/v2/schemas/*t/*n/*x/metadata", &no_schema_ledgers},
};

}  // namespace

std::span<const Route> switched_off_routes() {
  return kSwitchedOffRoutes;
}

}  // namespace wt::pulsar
