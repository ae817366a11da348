#include "sim/broker/publisher_states.h"

#include <algorithm>
#include <vector>

#include "sim/formats/records/pulsar_entry.h"

namespace wt::broker {
namespace {

constexpr std::size_t kMostPublishers = 20'000;

// The highest sequence id of a message that ends here: of one in chunks only the last chunk tells it.
std::optional<std::int64_t> sequence_of(const formats::MessageMetadata& metadata) {
  if (metadata.has_more_chunks()) return std::nullopt;
  return static_cast<std::int64_t>(std::max(metadata.sequence_id, metadata.highest_sequence_id));
}

}  // namespace

void PublisherStates::apply(const formats::Entry& entry) {
  if (entry.header.control) return;  // A transaction marker has no publisher.
  if (entry.header.base_sequence < 0) {
    publishers_.clear();
    return;
  }
  const auto stored = formats::read_pulsar_payload(entry.payload);
  if (!stored.ok()) return;
  const std::optional<std::int64_t> sequence = sequence_of(stored->metadata);
  if (!sequence) return;
  if (publishers_.size() >= kMostPublishers) forget_oldest();
  publishers_[stored->metadata.producer_name] = {*sequence, entry.header.append_time_ms};
}

// Half of them at once, so that one more name costs little.
void PublisherStates::forget_oldest() {
  using Seen = std::pair<std::int64_t, std::string>;  // names differ: there is one order
  std::vector<Seen> seen;
  seen.reserve(publishers_.size());
  for (const auto& [name, publisher] : publishers_) seen.emplace_back(publisher.last_seen_ms, name);
  const auto middle = seen.begin() + static_cast<std::ptrdiff_t>(seen.size() / 2);
  std::nth_element(seen.begin(), middle, seen.end());  // sort-ok: no two are equal
  for (auto one = seen.begin(); one != middle; ++one) publishers_.erase(one->second);
}

std::optional<std::int64_t> PublisherStates::last_sequence(std::string_view producer) const {
  const auto found = publishers_.find(producer);
  return found == publishers_.end() ? std::nullopt : std::optional(found->second.last_sequence);
}

void PublisherStates::expire(std::int64_t now_ms, std::int64_t expiration_ms, const InUse& in_use) {
  std::erase_if(publishers_, [&](const auto& item) {
    return now_ms - item.second.last_seen_ms >= expiration_ms && !in_use(item.first);
  });
}

void PublisherStates::encode(ByteWriter& out) const {
  out.varlong(static_cast<std::int64_t>(publishers_.size()));
  for (const auto& [name, publisher] : publishers_) {
    out.varlong(static_cast<std::int64_t>(name.size()));
    out.text(name);
    out.varlong(publisher.last_sequence);
    out.varlong(publisher.last_seen_ms);
  }
}

bool PublisherStates::decode(ByteReader& in) {
  const std::int64_t size = in.varlong();
  for (std::int64_t i = 0; i < size && in.ok(); ++i) {
    const std::int64_t name_bytes = in.varlong();
    Publisher& publisher = publishers_[std::string(in.take_text(static_cast<std::size_t>(name_bytes)))];
    publisher.last_sequence = in.varlong();
    publisher.last_seen_ms = in.varlong();
  }
  return in.ok();
}

}  // namespace wt::broker
