// The lines of a dump that the controller keeps: topics, configs, ACLs and Pulsar's policies.
#pragma once

#include <set>
#include <string>
#include <variant>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/parser.h"
#include "sim/controller/acl_requests.h"
#include "sim/controller/policies.h"
#include "sim/controller/restoring.h"

namespace wt::cluster::dump {

// One request to the controller, with the line of each of its items.
struct MetadataChange {
  std::variant<controller::AlterPolicies, controller::IncrementalAlterConfigs, controller::DeleteTopics,
               controller::CreateTopics, controller::CreatePartitions, controller::AlterTopicProperties,
               controller::CreateAcls, controller::RestoreTopic, controller::RaiseCounters,
               controller::AlterClientQuotas, controller::AlterUserScram>
      request;
  std::vector<std::int64_t> lines;
};

struct MetadataPlan {
  std::vector<MetadataChange> changes;
  controller::ImagePtr image;     // This is the metadata after the changes, but new topics get other ids.
  std::set<std::string> topics;   // The file names these.
  std::set<std::string> created;  // These will be new or replaced.
};

// Tries the changes on a copy of the metadata, so that an error comes before the first of them is made. With
// `replaces`, topics of the file that exist are deleted first.
StatusOr<MetadataPlan> plan_metadata(Cluster& cluster, const Contents& contents, bool replaces);
Task<Status> send_change(broker::Broker& broker, const MetadataChange& change);

// Appends everything but topics. `notes` gets a sentence about each kind of metadata that is left out.
void append_metadata_lines(std::string& text, const Cluster& cluster, bool is_for_restart,
                           std::vector<std::string>& notes);
TopicLine topic_line(const controller::MetadataImage& image, const controller::TopicState& topic);

}  // namespace wt::cluster::dump
