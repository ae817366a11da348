#include "harness/check/judge/damage_watch.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "sim/cluster/storage_services.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {

std::int64_t wiped_bookies(cluster::Cluster& cluster) {
  return std::ranges::count_if(cluster.storage().bookies(),
                               [](const auto& bookie) { return bookie.lost_data; });
}

DamageWatch::DamageWatch(cluster::Cluster& cluster) : cluster_(cluster) {
  cluster_.kernel().trace().observe(this);
}

DamageWatch::~DamageWatch() {
  cluster_.kernel().trace().unobserve(this);
}

void DamageWatch::see(const cluster::json::object& call) {
  if (json_access::text_at(call, "do") == "damage")
    damaged_topics_.insert(controller::kafka_topic_name(json_access::text_at(call, "topic")));
}

void DamageWatch::on_text(std::uint64_t /*hash*/, std::string_view text) {
  last_text_ = text;
}

void DamageWatch::on_record(const TraceRecord& record) {
  constexpr std::uint64_t kDamaged = hash_text("log.damaged");
  if (record.label->hash != kDamaged || wiped_bookies(cluster_) >= cluster_.options().ack_quorum) return;
  const controller::ImagePtr image = cluster_.image();
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (hash_text(topic.name) != record.a || damaged_topics_.contains(topic.name)) return;
    reports_.try_emplace(topic.name, absl::StrCat("A broker reports damage in ", topic.name, "-", record.b,
                                                  " that no step has caused: ", last_text_, "."));
  });
}

std::optional<std::string> DamageWatch::false_alarm(const std::set<std::string>& deleted_topics) const {
  for (const auto& [topic, sentence] : reports_) {
    if (!deleted_topics.contains(topic)) return sentence;
  }
  return std::nullopt;
}

}  // namespace wt::harness::scenario
