// Policies of namespaces and topics, as rows: names, the form of the value, what holds without one.
//
// A namespace's policy is a config of its resource (sim/controller/policies.h), a topic's one is among the
// topic's properties and goes with it. Both are JSON texts in one fixed form.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/config/reach.h"
#include "sim/controller/image.h"
#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"

namespace wt::pulsar {

struct PolicyRow {
  config::Reach for_kafka;
  std::string_view name_space;  // its name in a namespace's path; empty: only topics have it
  std::string_view topic;       // … in a topic's path; empty: only namespaces have it
  // Its name in the description of a namespace. With '?' before it, it is left out while it is not set; with
  // '@' it is given by cluster.
  std::string_view field;
  // number (0 or more), integer, decimal, flag, text, list, map, "A|B|…" (one of these, else the first), or
  // "{name:form,name:form=value,name?:form}", where what is marked is left out unless it is given.
  std::string_view form;
  std::string_view unset = {};    // what a namespace without it answers
  std::string_view applied = {};  // what brokers do when neither topic nor namespace has it
  std::string_view refusal = {};  // of a negative number, where that is no general sentence
  bool unset_is_204 = false;      // and not 200 without a body
};

const PolicyRow* find_namespace_policy(std::string_view name);
const PolicyRow* find_topic_policy(std::string_view name);

// The value in its fixed form; empty for null, which removes a policy. Nothing when it has another form.
std::optional<std::string> in_form(std::string_view json, std::string_view form);
// What is wrong with a value in its form.
struct PolicyFault {
  int status = 412;
  std::string reason;
};
std::optional<PolicyFault> fault_of(const PolicyRow& row, std::string_view name, const std::string& value);

// --- what is kept ---
// A key of a namespace: who may use a subscription.
inline constexpr std::string_view kSubscriptionRolePolicy = "subscription role/";

// What holds for a topic, by the name that topics know it by: the topic's own, else its namespace's, else
// what brokers do without. Empty when nothing does.
std::string policy_of(const controller::MetadataImage& image, const controller::TopicState& topic,
                      std::string_view name, const controller::ConfigMap& file = {});
// Returns a sentence when the policy is stored without effect, or when `json` names a choice that does not
// exist. `value` is `json` in its fixed form.
std::optional<std::string> policy_warning(const PolicyRow& row, std::string_view json,
                                          const std::string& value, std::string_view cluster);
// What a namespace without the policy responds in the cluster of that name.
std::string unset_value(const PolicyRow& row, std::string_view cluster);
bool has_effect(const PolicyRow& row);
std::span<const PolicyRow> policy_rows();

// All members of a namespace's description that are policies.
void describe_policies(const controller::ConfigMap& policies, std::string_view cluster, JsonWriter& out);
// The same the other way round: those that a new namespace is to have. False if one has another form.
bool take_policies(const json_text::Object& description, std::string_view cluster,
                   std::map<std::string, std::optional<std::string>>& changes);

}  // namespace wt::pulsar
