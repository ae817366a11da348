// The functions of the public Cluster that load and dump its data.
#include "harness/core/journal/json_access.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/host/system/data_files.h"

namespace wavetank {
inline namespace v1 {
namespace {

namespace json = wt::cluster::json;

wt::harness::ExecuteCommand executor_of(detail::ClusterImpl& impl) {
  impl.check_callable(true);
  return [&impl](std::string request) { return impl.session().execute(std::move(request)); };
}

}  // namespace

std::int64_t Cluster::load(const std::string& path, const LoadOptions& options) {
  const auto impl = impl_;
  const json::object response =
      wt::harness::load_file(path, {options.shift_timestamps, options.replace}, executor_of(*impl));
  return wt::harness::json_access::number_at(detail::unwrap(json::serialize(response)), "records");
}

std::vector<std::string> Cluster::dump(const std::string& path, const std::vector<std::string>& topics) {
  const auto impl = impl_;
  const wt::harness::ExecuteCommand execute = executor_of(*impl);
  json::object request;
  request["topics"] = json::array(topics.begin(), topics.end());
  const json::object response = wt::harness::dump_to_file(path, request, execute);
  return wt::harness::json_access::texts_at(detail::unwrap(json::serialize(response)), "notes");
}

}  // namespace v1
}  // namespace wavetank
