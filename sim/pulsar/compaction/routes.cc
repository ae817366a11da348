// The admin routes that start Pulsar's compaction and report on it.
#include <string>
#include <variant>

#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/compaction/compaction.h"

namespace wt::pulsar {
namespace {

const char* status_json(Compaction::State state) {
  switch (state) {
    case Compaction::State::running:
      return R"({"status":"RUNNING","lastError":""})";
    case Compaction::State::succeeded:
      return R"({"status":"SUCCESS","lastError":""})";
    case Compaction::State::failed:
      return R"({"status":"ERROR","lastError":"The topic moved or its storage failed during the compaction"})";
    case Compaction::State::not_run:
      break;
  }
  return R"({"status":"NOT_RUN","lastError":""})";
}

Task<http::Response> compaction_status(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  co_return json_reply(status_json(std::get<TopicPtr>(opened)->compaction()->state()));
}

Task<http::Response> start_compaction(Admin& admin, const Call& call) {
  const auto opened = co_await admin.topic_of(call, false);
  if (const http::Response* refusal = std::get_if<http::Response>(&opened)) co_return *refusal;
  if (!std::get<TopicPtr>(opened)->compaction()->start())
    co_return refuse(409, "Compaction already in progress");
  co_return done();
}

constexpr Route kCompactionRoutes[] = {
    {"GET", "admin/v2/persistent/*t/*n/*x/compaction", &compaction_status, Partitions::not_found},
    {"PUT", "admin/v2/persistent/*t/*n/*x/compaction", &start_compaction, Partitions::each},
};

}  // namespace

std::span<const Route> compaction_routes() {
  return kCompactionRoutes;
}

}  // namespace wt::pulsar
