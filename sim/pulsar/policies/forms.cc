// The forms of policies' values, and what is wrong with one.
#include <algorithm>

#include "sim/pulsar/policies/policies.h"

namespace wt::pulsar {
namespace {

std::string in_quotes(std::string_view text) {
  return JsonWriter().value(text).take();
}

// One of "A|B|…"; of others the first.
std::string one_of(std::string_view choices, std::string_view value) {
  std::string_view rest = choices;
  while (!rest.empty()) {
    const std::string_view choice = rest.substr(0, rest.find('|'));
    if (choice == value) return in_quotes(choice);
    rest.remove_prefix(std::min(choice.size() + 1, rest.size()));
  }
  return in_quotes(choices.substr(0, choices.find('|')));
}

// `value` as json_text reads it. Nothing when it does not fit.
std::optional<std::string> simple(std::string_view value, std::string_view form) {
  if (form == "text") return in_quotes(value);
  if (form == "map") return in_form(value, form);
  if (form.find('|') != std::string_view::npos) return one_of(form, value);
  const std::optional<std::int64_t> number = json_text::to_number(value);
  if (form == "flag") {
    if (value == "true" || value == "false") return std::string(value);
    return number ? std::optional<std::string>(*number != 0 ? "true" : "false") : std::nullopt;
  }
  // A fraction may be written with an exponent.
  const bool is_number =
      !value.empty() && value.find_first_not_of("0123456789+-.eE") == std::string_view::npos;
  if (form == "decimal" && is_number) return std::string(value);
  return number ? std::optional<std::string>(std::to_string(*number)) : std::nullopt;
}

// Of "form=value"; without one nothing, in that form.
std::string_view missing(std::string_view form, std::size_t end) {
  if (end < form.size()) return form.substr(end + 1);
  if (form == "flag") return "false";
  return form == "text" ? "" : "0";
}

// The members that the form names, in its order; others are passed over.
std::optional<std::string> object_of(std::string_view json, std::string_view members) {
  const std::optional<json_text::Object> given = json_text::read_object(json);
  if (!given) return std::nullopt;
  JsonWriter out;
  out.begin_object();
  while (!members.empty()) {
    const std::string_view member = members.substr(0, members.find(','));
    members.remove_prefix(std::min(member.size() + 1, members.size()));
    const std::string_view described = member.substr(member.find(':') + 1);
    const std::size_t form_end = std::min(described.find('='), described.size());
    const std::string_view form = described.substr(0, form_end);
    std::string_view name = member.substr(0, member.find(':'));
    const bool may_miss = name.ends_with('?');
    if (may_miss) name.remove_suffix(1);
    const auto found = given->find(name);
    if (found == given->end() && may_miss) continue;
    const std::optional<std::string> value =
        simple(found == given->end() ? missing(described, form_end) : std::string_view(found->second), form);
    if (!value) return std::nullopt;
    out.name(name).raw(*value);
  }
  out.end_object();
  return out.take();
}

std::int64_t number_in(const json_text::Object& object, std::string_view name) {
  const auto found = object.find(name);
  return found == object.end() ? 0 : json_text::to_number(found->second).value_or(0);
}

std::optional<PolicyFault> fault_of_auto_creation(const json_text::Object& value) {
  const std::string about = "Invalid configuration for autoTopicCreationOverride. the detail is ";
  const auto type = value.find("topicType");
  const bool counted = value.contains("defaultNumPartitions");
  const auto allowed = value.find("allowAutoTopicCreation");
  if (allowed == value.end() || allowed->second != "true") return std::nullopt;
  const std::string named = type == value.end() ? "null" : type->second;
  if (named != "partitioned" && named != "non-partitioned")
    return PolicyFault{412, about + "Unknown topic type [" + named + "]"};
  if (type->second == "partitioned" && !counted)
    return PolicyFault{412, about + "[defaultNumPartitions] cannot be null when the type is partitioned."};
  if (type->second == "partitioned" && number_in(value, "defaultNumPartitions") < 1)
    return PolicyFault{412, about + "[defaultNumPartitions] cannot be less than 1 for partition type."};
  if (type->second != "partitioned" && counted) {
    return PolicyFault{
        412, about + "[defaultNumPartitions] is not allowed to be set when the type is non-partition."};
  }
  return std::nullopt;
}

std::optional<PolicyFault> fault_of_persistence(const json_text::Object& value) {
  const std::int64_t ensemble = number_in(value, "bookkeeperEnsemble");
  const std::int64_t write = number_in(value, "bookkeeperWriteQuorum");
  const std::int64_t ack = number_in(value, "bookkeeperAckQuorum");
  if (ensemble < 1 || ensemble > 5) return PolicyFault{400, "Bookkeeper-Ensemble must be <= 5 and > 0."};
  if (ensemble >= write && write >= ack) return std::nullopt;
  return PolicyFault{400, "Bookkeeper Ensemble (" + std::to_string(ensemble) + ") >= WriteQuorum (" +
                              std::to_string(write) + ") >= AckQuorum (" + std::to_string(ack) + ")"};
}

std::optional<PolicyFault> fault_of_retention(const json_text::Object& value) {
  if (number_in(value, "retentionTimeInMinutes") < -1)
    return PolicyFault{400, "Invalid retention policy: time limit must be >= -1"};
  if (number_in(value, "retentionSizeInMB") < -1)
    return PolicyFault{400, "Invalid retention policy: size limit must be >= -1"};
  if ((number_in(value, "retentionTimeInMinutes") == 0) != (number_in(value, "retentionSizeInMB") == 0)) {
    return PolicyFault{
        400,
        "Invalid retention policy: Setting a single time or size limit to 0 is invalid when one "
        "of the limits has a non-zero value. Use the value of -1 instead of 0 to ignore a "
        "specific limit. To disable retention both limits must be set to 0."};
  }
  return std::nullopt;
}

bool same_but_for_case(std::string_view one, std::string_view other) {
  const auto low = [](char letter) { return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter; };
  return std::equal(one.begin(), one.end(), other.begin(), other.end(),
                    [&low](char a, char b) { return low(a) == low(b); });
}

// Where a broker offloads to, and what else it then has to know.
struct Driver {
  std::string_view name;
  std::string_view bucket;  // another name for the bucket; empty: there is none
  bool has_bucket = true;
};
constexpr Driver kDrivers[] = {{"S3", "s3ManagedLedgerOffloadBucket"},
                               {"aws-s3", "s3ManagedLedgerOffloadBucket"},
                               {"google-cloud-storage", "gcsManagedLedgerOffloadBucket"},
                               {"filesystem", "", false},
                               {"azureblob", ""},
                               {"aliyun-oss", "s3ManagedLedgerOffloadBucket"}};

std::optional<PolicyFault> fault_of_offloading(const json_text::Object& value) {
  const auto name = value.find("managedLedgerOffloadDriver");
  const Driver* driver = std::find_if(std::begin(kDrivers), std::end(kDrivers), [&](const Driver& known) {
    return name != value.end() && same_but_for_case(known.name, name->second);
  });
  if (driver == std::end(kDrivers)) {
    return PolicyFault{412,
                       "The driver is not supported, support value: "
                       "S3,aws-s3,google-cloud-storage,filesystem,azureblob,aliyun-oss"};
  }
  if (!driver->has_bucket || value.contains("managedLedgerOffloadBucket") || value.contains(driver->bucket))
    return std::nullopt;
  return PolicyFault{412, "The bucket must be specified for namespace offload."};
}

}  // namespace

std::optional<std::string> in_form(std::string_view json, std::string_view form) {
  const std::optional<std::string> value = json_text::read_value(json);
  if (!value) return std::nullopt;
  if (value->empty() && json.find('"') == std::string_view::npos) return std::string();
  if (form == "list") {
    const std::optional<std::vector<std::string>> list = json_text::read_list(json);
    return list ? std::optional<std::string>(json_list(*list)) : std::nullopt;
  }
  if (form == "map") {
    const std::optional<json_text::Object> map = json_text::read_object(json);
    if (!map) return std::nullopt;
    JsonWriter out;
    out.begin_object();
    for (const auto& [name, member] : *map) out.member(name, member);
    out.end_object();
    return out.take();
  }
  if (form.starts_with('{')) return object_of(json, form.substr(1, form.size() - 2));
  return simple(*value, form);
}

std::optional<PolicyFault> fault_of(const PolicyRow& row, std::string_view name, const std::string& value) {
  if (row.form == "number" && value.starts_with('-')) {
    if (!row.refusal.empty()) return PolicyFault{412, std::string(row.refusal)};
    return PolicyFault{412, std::string(name) + " must be 0 or more"};
  }
  if (row.name_space == "replication" && value == "[]")
    return PolicyFault{412, "ClusterIds should not be null or empty"};
  if (row.name_space == "subscriptionTypesEnabled") {
    const std::vector<std::string> types = json_text::read_list(value).value_or(std::vector<std::string>());
    for (const std::string& type : types) {
      if (type != "Exclusive" && type != "Shared" && type != "Failover" && type != "Key_Shared")
        return PolicyFault{400, "There is no subscription type '" + type + "'"};
    }
  }
  if (!row.form.starts_with('{')) return std::nullopt;
  const json_text::Object members = json_text::read_object(value).value_or(json_text::Object());
  if (row.name_space == "autoTopicCreation") return fault_of_auto_creation(members);
  if (row.name_space == "persistence") return fault_of_persistence(members);
  if (row.name_space == "retention") return fault_of_retention(members);
  if (row.name_space == "offloadPolicies") return fault_of_offloading(members);
  return std::nullopt;
}

}  // namespace wt::pulsar
