#include "tests/conformance/runner/row.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/conformance/runner/credentials.h"
#include "tests/conformance/runner/step_fields.h"
#include "tests/conformance/runner/versions.h"

namespace wt::conformance {

namespace {

absl::Status bad(const std::string& file, std::string_view row, std::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat(file, ": row ", absl::string_view(row.data(), row.size()),
                                                 ": ", absl::string_view(what.data(), what.size())));
}

bool read_texts(const json::value* from, std::map<std::string, std::string>& texts) {
  if (from == nullptr) return true;
  if (!from->is_object()) return false;
  for (const auto& [name, value] : from->get_object()) {
    if (!value.is_string()) return false;
    texts.emplace(name, view(value.get_string()));
  }
  return true;
}

json::value with_names(const json::object& row, const json::object& named) {
  json::object out = row;
  for (json::value& step : out["steps"].as_array()) {
    const auto known =
        std::find_if(named.begin(), named.end(), [&](const auto& one) { return one.value() == step; });
    if (known != named.end()) step = known->key();
  }
  return json::value(std::move(out));
}

absl::StatusOr<Row> read_entry(const json::value& value, const json::object& named) {
  const json::value* steps = find(value, "steps");
  if (steps == nullptr || !steps->is_array()) return absl::InvalidArgumentError("no steps");
  absl::StatusOr<json::array> whole = whole_steps(steps->get_array(), named);
  if (!whole.ok()) return whole.status();
  Row row;
  row.source = value.get_object();
  row.source["steps"] = *std::move(whole);
  absl::StatusOr<ClusterSpec> cluster = read_cluster(row.source, named);
  if (!cluster.ok()) return cluster.status();
  row.cluster = *std::move(cluster);
  return row;
}

absl::Status read_file(const std::string& file, const json::object& named, std::set<std::string>& names,
                       std::vector<Row>& rows) {
  absl::StatusOr<json::value> content = read_json_file(file);
  if (!content.ok()) return content.status();
  const json::value* list = find(*content, "rows");
  if (list == nullptr || !list->is_array()) return absl::InvalidArgumentError(file + ": no array \"rows\"");
  for (const json::value& value : list->get_array()) {
    const json::value* name = find(value, "name");
    if (name == nullptr || !name->is_string()) return bad(file, "?", "no name");
    absl::StatusOr<Row> entry = read_entry(value, named);
    if (!entry.ok()) return bad(file, view(name->get_string()), std::string(entry.status().message()));
    entry->name = std::string(view(name->get_string()));
    entry->file = file;
    absl::StatusOr<std::vector<Row>> all = rows_of(*entry);
    if (!all.ok()) return bad(file, entry->name, std::string(all.status().message()));
    for (Row& row : *all) {
      if (!names.insert(row.name).second) return bad(file, row.name, "this name exists already");
      rows.push_back(std::move(row));
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ClusterSpec> read_cluster(const json::object& row, const json::object& named) {
  ClusterSpec spec;
  const json::value* cluster = row.if_contains("cluster");
  if (cluster == nullptr) return spec;
  if (cluster->is_string()) cluster = named.if_contains(cluster->get_string());
  if (cluster == nullptr || !cluster->is_object())
    return absl::InvalidArgumentError("cluster is neither an object nor the name of one");
  spec.single_controller = flag(cluster->get_object(), "single_controller");
  if (const json::value* brokers = cluster->get_object().if_contains("brokers")) {
    if (!brokers->is_int64()) return absl::InvalidArgumentError("brokers is no number");
    spec.brokers = static_cast<int>(brokers->get_int64());
  }
  if (const json::value* replicated = cluster->get_object().if_contains("replicated")) {
    if (!replicated->is_bool()) return absl::InvalidArgumentError("replicated is neither true nor false");
    spec.replicated = replicated->get_bool();
  }
  if (!read_texts(find(*cluster, "users"), spec.users) ||
      !read_texts(find(*cluster, "listeners"), spec.listeners))
    return absl::InvalidArgumentError("users and listeners are objects of strings");
  if (!spec.users.empty() && !spec.listeners.empty())
    return absl::InvalidArgumentError("with listeners, users belong into a JAAS config");
  const json::value* config = cluster->get_object().if_contains("config");
  if (config != nullptr && !config->is_object()) return absl::InvalidArgumentError("config is no object");
  if (config != nullptr) {
    for (const auto& [key, value] : config->get_object()) {
      if (!value.is_string()) return absl::InvalidArgumentError("config values are strings");
      spec.settings.push_back(std::string(key) + "=" + std::string(view(value.get_string())));
    }
  }
  return spec;
}

absl::StatusOr<json::object> named_steps(const std::string& folder) {
  const std::filesystem::path file = std::filesystem::path(folder) / ".." / "steps.json";
  if (!std::filesystem::exists(file)) return json::object();
  absl::StatusOr<json::value> content = read_json_file(file.string());
  if (!content.ok()) return content.status();
  json::value* steps = content->is_object() ? content->get_object().if_contains("steps") : nullptr;
  if (steps == nullptr || !steps->is_object())
    return absl::InvalidArgumentError(file.string() + ": no object \"steps\"");
  json::object named = steps->get_object();
  if (const json::value* clusters = find(*content, "clusters"); clusters != nullptr && clusters->is_object())
    named.insert(clusters->get_object().begin(), clusters->get_object().end());
  return named;
}

absl::StatusOr<json::array> whole_steps(const json::array& steps, const json::object& named) {
  json::array out;
  for (const json::value& step : steps) {
    const json::value* meant = step.is_string() ? named.if_contains(step.get_string()) : &step;
    if (meant == nullptr)
      return absl::NotFoundError(absl::StrCat("no step is called ", json::serialize(step)));
    if (!meant->is_object()) return absl::InvalidArgumentError("a step is no object");
    out.push_back(*meant);
  }
  return out;
}

std::string ClusterSpec::text() const {
  return absl::StrCat(brokers, " brokers", settings.empty() ? "" : ", ", absl::StrJoin(settings, ", "),
                      users.empty() ? "" : ", users", listeners.empty() ? "" : ", listeners",
                      replicated ? ", a replicated log" : "");
}

std::vector<std::string> ClusterSpec::resolved_settings() const {
  std::vector<std::string> resolved = settings;
  for (std::string& setting : resolved) setting = with_credentials_folder(setting);
  return resolved;
}

std::vector<std::string> ClusterSpec::listener_settings(const std::vector<int>& first_ports) const {
  if (listeners.empty()) return {};
  std::string addresses = "listeners=PLAINTEXT://127.0.0.1:0";
  std::string protocols = "listener.security.protocol.map=PLAINTEXT:PLAINTEXT";
  auto port = first_ports.begin();
  for (const auto& [name, protocol] : listeners) {
    absl::StrAppend(&addresses, ",", name, "://127.0.0.1:", *port++);
    absl::StrAppend(&protocols, ",", name, ":", protocol);
  }
  return {protocols, addresses};
}

absl::StatusOr<std::vector<Row>> load_rows(const std::string& folder) {
  std::vector<std::string> files;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    if (entry.path().extension() == ".json") files.push_back(entry.path().string());
  }
  if (error) return absl::NotFoundError(absl::StrCat("cannot read the folder ", folder));
  std::sort(files.begin(), files.end());
  const absl::StatusOr<json::object> named = named_steps(folder);
  if (!named.ok()) return named.status();
  std::vector<Row> rows;
  std::set<std::string> names;
  for (const std::string& file : files) {
    const absl::Status status = read_file(file, *named, names, rows);
    if (!status.ok()) return status;
  }
  return rows;
}

absl::Status save_rows(const std::string& file, const std::vector<Row>& rows) {
  const absl::StatusOr<json::object> named = named_steps(std::filesystem::path(file).parent_path().string());
  if (!named.ok()) return named.status();
  std::ofstream out(file, std::ios::binary | std::ios::trunc);
  out << "{\"rows\": [\n";
  bool is_first = true;
  const auto write = [&](const json::object& row) {
    out << (std::exchange(is_first, false) ? "" : ",\n\n") << pretty(with_names(row, *named));
  };
  for (std::size_t i = 0; i < rows.size();) {
    std::size_t end = i + 1;
    while (rows[i].entry != nullptr && end < rows.size() && rows[end].entry == rows[i].entry) ++end;
    const std::span<const Row> same(&rows[i], end - i);
    i = end;
    if (same.front().file != file) continue;
    const std::optional<json::object> entry = same.size() > 1 ? entry_of(same) : std::nullopt;
    if (entry) {
      write(*entry);
      continue;
    }
    for (const Row& row : same) {
      json::object alone = row.source;
      alone.erase("versions");
      write(alone);
    }
  }
  out << "\n]}\n";
  out.close();
  return out ? absl::OkStatus() : absl::InternalError(absl::StrCat("cannot write ", file));
}

}  // namespace wt::conformance
