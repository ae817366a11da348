// What is not built, answered as by a broker that has it switched off or has never used it.
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/admin/unimplemented.h"

namespace wt::pulsar {
namespace {

Task<http::Response> no_schema_ledgers(Admin& admin, const Call& call) {
  co_return refuse_unlike_pulsar(admin.process().kernel(), "the ledgers of schemas", call.request);
}

constexpr Route kSwitchedOffRoutes[] = {

    {"GET", "admin/v2/schemas/*t/*n/*x/metadata", &no_schema_ledgers},
};

}  // namespace

std::span<const Route> switched_off_routes() {
  return kSwitchedOffRoutes;
}

}  // namespace wt::pulsar
