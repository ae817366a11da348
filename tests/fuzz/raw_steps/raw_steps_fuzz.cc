// Any bytes as a Pulsar frame, and as the JSON of a raw Pulsar command or of a step that saves values.
#include <cstdlib>

#include "harness/core/journal/json_access.h"
#include "harness/replay/scenario/saved_values.h"
#include "sim/cluster/json_bytes.h"
#include "sim/cluster/pulsar_json.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;

// Whatever is written from JSON must be a frame of that command.
void write_command(json::object fields) {
  const std::string name = json_access::text_at(fields, "command");
  fields.erase("command");
  for (const pulsar::CommandInfo& info : pulsar::all_commands()) {
    if (name != info.name) continue;
    const StatusOr<SliceList> bytes = cluster::frame_from_json(info, fields);
    if (!bytes.ok()) return;
    const auto frame = pulsar::parse_frame(flatten(*bytes).from(sizeof(std::uint32_t)));
    if (!frame.ok() || cluster::frame_to_json(*frame).at("command") != info.name) std::abort();
  }
}

// The object is both the step and its result.
void save_and_fill(const json::object& fields) {
  scenario::Step step;
  step.call = fields;
  if (const json::object* const save = json_access::member(fields, "save").if_object()) {
    for (const auto& field : *save)
      step.save.emplace(cluster::key_of(field), json_access::text_at(*save, cluster::key_of(field)));
  }
  std::set<std::string> names;
  scenario::SavedValues values;
  if (!scenario::declare_names(step, names).empty() || !values.take(step, fields).empty()) return;
  const bool has_names = !scenario::names_in(fields).empty();
  values.fill(step.call);
  if (!has_names && step.call != fields) std::abort();
}

// No record may turn into the name of a saved value.
void write_content(const std::string& bytes) {
  json::object call;
  cluster::put_text_or_base64(call, "value", cluster::BytesIn::raw_body, bytes);
  call["body"] = json::serialize(call);
  if (!scenario::names_in(call).empty()) std::abort();
}

}  // namespace
}  // namespace wt::harness

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  wt::harness::write_content(text);
  if (const auto frame = wt::pulsar::parse_frame(wt::Slice::copy_of(text)); frame.ok())
    wt::harness::write_command(wt::cluster::frame_to_json(*frame));
  if (const auto fields = wt::cluster::parse_object(text); fields.ok()) {
    wt::harness::write_command(*fields);
    wt::harness::save_and_fill(*fields);
  }
  return 0;
}
