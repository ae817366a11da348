// Conformance rows: their files, and how to pick and keep them. docs: tests/conformance/README.md.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tests/conformance/runner/json_text.h"

namespace wt::conformance {

// What a row needs: how many brokers, and settings of server.properties beyond the defaults.
struct ClusterSpec {
  int brokers = 3;
  std::vector<std::string> settings;         // key=value
  bool pulsar = false;                       // one with ports for Pulsar's clients and administrators
  std::map<std::string, std::string> users;  // passwords; with any, clients must log in (SASL_PLAINTEXT)
  // Wavetank then has the replicated log and, like Kafka, notices a crash only when the session expires.
  bool replicated = false;
  // The security protocols of the listeners besides the main one, by name. Clients reach the first of them as
  // kafka::service_of_listener(1).
  std::map<std::string, std::string> listeners;
  // Only the first of the real brokers is a controller, so the other ones may all be down at once.
  bool single_controller = false;
  friend bool operator==(const ClusterSpec&, const ClusterSpec&) = default;
  bool is_default() const { return *this == ClusterSpec{}; }
  std::string text() const;
  // Returns `settings` with the paths of credentials filled in.
  std::vector<std::string> resolved_settings() const;
  // Returns the settings that give Wavetank the listeners, with one port for each of `listeners`.
  std::vector<std::string> listener_settings(const std::vector<int>& first_ports) const;
};

struct Row {
  std::string name;
  std::string file;
  json::object source;  // as in the file; "steps" is an array of objects
  json::array& steps() { return source["steps"].as_array(); }
  const json::array& steps() const { return source.at("steps").as_array(); }
  ClusterSpec cluster;
  std::shared_ptr<const json::object> entry;  // of the file, which is several rows: runner/versions.h
};

// The steps and clusters that have names, from steps.json beside the folder of rows; there need not be any.
absl::StatusOr<json::object> named_steps(const std::string& folder);
// Each step as it is meant: names are replaced by what they stand for.
absl::StatusOr<json::array> whole_steps(const json::array& steps, const json::object& named);
// A "cluster" that is a string is looked up in `named`, like a step.
absl::StatusOr<ClusterSpec> read_cluster(const json::object& row, const json::object& named);

// All rows of a folder's *.json files, in the order of file names and of the files. Steps that many rows take
// are in steps.json beside that folder, {"steps": {"name": {…}}}, and a row holds their names.
absl::StatusOr<std::vector<Row>> load_rows(const std::string& folder);
// Writes the rows of one file back; steps that have a name are written as that.
absl::Status save_rows(const std::string& file, const std::vector<Row>& rows);

}  // namespace wt::conformance
