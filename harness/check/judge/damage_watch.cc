#include "harness/check/judge/damage_watch.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace wt::harness::scenario {

DamageWatch::DamageWatch(cluster::Cluster& cluster, const check::Witness& witness)
    : cluster_(cluster), witness_(witness) {
  cluster_.kernel().trace().observe(this);
}

DamageWatch::~DamageWatch() {
  cluster_.kernel().trace().unobserve(this);
}

void DamageWatch::on_text(std::uint64_t /*hash*/, std::string_view text) {
  last_text_ = text;
}

void DamageWatch::on_record(const TraceRecord& record) {
  constexpr std::uint64_t kDamaged = hash_text("log.damaged");
  if (record.label->hash != kDamaged || check::wiped_bookies(cluster_) >= cluster_.options().ack_quorum)
    return;
  const controller::ImagePtr image = cluster_.image();
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (hash_text(topic.name) != record.a || witness_.is_damaged(topic.name) ||
        witness_.known().deleted.contains(topic.name))
      return;
    reports_.try_emplace(topic.name, absl::StrCat("A broker reports damage in ", topic.name, "-", record.b,
                                                  " that no step has caused: ", last_text_, "."));
  });
}

std::optional<std::string> DamageWatch::false_alarm() const {
  return reports_.empty() ? std::nullopt : std::optional(reports_.begin()->second);
}

}  // namespace wt::harness::scenario
