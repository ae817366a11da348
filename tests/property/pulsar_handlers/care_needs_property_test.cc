// The result that the topics of a namespace share is the one that each would get from its own limits.
#include <array>
#include <cstdint>
#include <random>
#include <string>
#include <utility>

#include "sim/pulsar/policies/care_needs.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"

namespace wt::pulsar::care_needs_property_test {
namespace {

using Policy = std::pair<const char*, const char*>;

constexpr controller::ConfigResourceType kPolicyResource{-2};
constexpr std::array<const char*, 4> kNamespaces = {"public/default", "public/other", "acme/default",
                                                    "acme/other"};
constexpr std::array<Policy, 7> kPolicies = {{{"messageTTL", "5"},
                                              {"messageTTL", "0"},
                                              {"compactionThreshold", "100"},
                                              {"subscriptionExpirationTime", "1"},
                                              {"inactiveTopicPolicies", R"({"deleteWhileInactive":true})"},
                                              {"backlogQuota/destination_storage", R"({"limitSize":10})"},
                                              {"maxProducers", "2"}}};

controller::MetadataImage image_with_policies(std::mt19937_64& random) {
  controller::MetadataImage image;
  for (const char* name_space : kNamespaces) {
    const std::string resource = controller::namespace_resource(name_space);
    const auto& [key, value] = kPolicies.at(random() % kPolicies.size());
    image.apply(controller::ConfigRecord{kPolicyResource, resource, "", ""});
    if (random() % 2 == 0) image.apply(controller::ConfigRecord{kPolicyResource, resource, key, value});
  }
  return image;
}

controller::TopicState any_topic(std::mt19937_64& random) {
  controller::TopicState topic;
  topic.name = controller::kafka_topic_name(std::string("persistent://") +
                                            kNamespaces.at(random() % kNamespaces.size()) + "/orders");
  if (random() % 16 == 0) topic.name = "__consumer_offsets";
  for (const char* other : {"__created", "__single", "owner"}) {
    if (random() % 4 == 0) topic.properties[other] = "1";
  }
  if (random() % 3 == 0) {
    const auto& [key, value] = kPolicies.at(random() % kPolicies.size());
    const std::string_view scope = random() % 2 == 0 ? controller::kGlobalPolicy : "";
    topic.properties[std::string(controller::kPolicyProperty).append(scope).append(key)] = value;
  }
  return topic;
}

TEST_CASE("a topic needs care exactly if its own limits say so") {
  int cared_for_by_namespace = 0;
  int left_alone = 0;
  for (const std::uint64_t seed : wt::test::drawn_seeds(40)) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const controller::MetadataImage image = image_with_policies(random);
    controller::ConfigMap file;
    if (random() % 4 == 0) file["ttlDurationDefaultInSeconds"] = "7";
    CareNeeds needs(image, file);
    for (int count = 0; count < 20; ++count) {
      const controller::TopicState topic = any_topic(random);
      const TopicLimits limits = limits_of(image, topic, file);
      const bool expected = (limits.need_care() || limits.compaction_threshold_bytes > 0) &&
                            !controller::is_internal_topic(topic.name);
      REQUIRE(needs.needs_care(topic) == expected);
      cared_for_by_namespace += expected && file.empty() && topic.properties.empty() ? 1 : 0;
      left_alone += expected ? 0 : 1;
    }
  }
  CHECK(cared_for_by_namespace > 0);
  CHECK(left_alone > 0);
}

}  // namespace
}  // namespace wt::pulsar::care_needs_property_test
