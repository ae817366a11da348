#include "sim/pulsar/topics/topic_list.h"

#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/controller/names.h"
#include "sim/formats/crc32c.h"
#include "sim/pulsar/topics/topic_name.h"

namespace wt::pulsar {
namespace {

constexpr std::string_view kSchemeEnd = "://";

std::string_view without_scheme(std::string_view name) {
  const std::size_t end = name.find(kSchemeEnd);
  return end == std::string_view::npos ? name : name.substr(end + kSchemeEnd.size());
}

// As clients know the topic: by its name, or by the names of its partitions.
std::vector<std::string> names_of(const controller::TopicState* topic) {
  std::vector<std::string> names;
  if (topic == nullptr || controller::is_internal_topic(topic->name)) return names;
  const std::string full = full_name(topic->name);
  if (is_single(*topic)) return {full};
  for (std::int32_t number = 0; number < topic->partition_count(); ++number)
    names.push_back(controller::partition_name(full, number));
  std::sort(names.begin(), names.end());  // sort-ok: names are unique
  return names;
}

bool is_in(std::string_view full_name, std::string_view name_space) {
  const std::string_view rest = without_scheme(full_name);
  return rest.starts_with(name_space) && rest.substr(name_space.size()).starts_with('/');
}

std::vector<std::string> chosen(const std::vector<std::string>& names, std::string_view name_space,
                                const TopicPattern* pattern) {
  std::vector<std::string> result;
  std::copy_if(names.begin(), names.end(), std::back_inserter(result), [&](const std::string& name) {
    return is_in(name, name_space) && (pattern == nullptr || pattern->matches(name));
  });
  return result;
}

}  // namespace

TopicPattern::TopicPattern(std::string_view pattern) {
  const std::string anchor = pattern.starts_with('^') ? "^" : "";
  RE2::Options options;
  options.set_log_errors(false);
  regex_ = std::make_shared<const RE2>(anchor + std::string(without_scheme(pattern)), options);
}

bool TopicPattern::matches(std::string_view full_name) const {
  const std::optional<controller::PartitionName> partition = controller::split_partition_name(full_name);
  const std::string_view name = without_scheme(partition ? partition->topic : full_name);
  return regex_->ok() && RE2::FullMatch(re2::StringPiece(name.data(), name.size()), *regex_);
}

bool TopicPattern::is_valid() const {
  return regex_->ok();
}

const std::string& TopicPattern::text() const {
  return regex_->pattern();
}

std::vector<std::string> list_topics(const controller::MetadataImage& image, std::string_view name_space,
                                     const TopicPattern* pattern) {
  std::vector<std::string> all;
  image.for_each_topic([&](const controller::TopicState& topic) {
    std::vector<std::string> names = chosen(names_of(&topic), name_space, pattern);
    std::move(names.begin(), names.end(), std::back_inserter(all));
  });
  std::sort(all.begin(), all.end());  // sort-ok: names are unique
  return all;
}

// CRC32C of the names with commas between them, its bytes from the lowest on.
std::string topics_hash(const std::vector<std::string>& names) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ",") + name;
  std::uint32_t crc = formats::crc32c({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
  std::string hash;
  for (int byte = 0; byte < 4; ++byte, crc >>= 8) {
    hash += kDigits[crc >> 4 & 0xF];
    hash += kDigits[crc & 0xF];
  }
  return hash;
}

void TopicWatches::add(const std::shared_ptr<ClientLink>& link, const CommandWatchTopicList& command) {
  remove(*link, command.watcher_id);
  const TopicPattern pattern(command.topics_pattern);
  CommandWatchTopicListSuccess answer;
  answer.request_id = command.request_id;
  answer.watcher_id = command.watcher_id;
  answer.topics = list_topics(*follower_.image(), command.namespace_name, &pattern);
  answer.topics_hash = topics_hash(answer.topics);
  if (command.topics_hash == answer.topics_hash) answer.topics.clear();
  watches_.push_back(Watch{link, command.watcher_id, command.namespace_name, pattern});
  send_command(*link, answer);
}

// Also those of connections that are gone.
void TopicWatches::remove(const ClientLink& link, std::uint64_t watcher_id) {
  std::erase_if(watches_, [&](const Watch& watch) {
    const std::shared_ptr<ClientLink> owner = watch.link.lock();
    return owner == nullptr || (owner.get() == &link && watch.id == watcher_id);
  });
}

void TopicWatches::on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) {
  if (watches_.empty()) return;
  std::vector<std::string> gone;
  std::vector<std::string> come;
  controller::MetadataImage::for_each_changed_topic(
      *before, *now, [&](const controller::TopicState* old, const controller::TopicState* present) {
        // Most changes are those of leaders.
        if (old != nullptr && present != nullptr && old->partition_count() == present->partition_count())
          return;
        const std::vector<std::string> earlier = names_of(old);
        const std::vector<std::string> later = names_of(present);
        std::set_difference(earlier.begin(), earlier.end(), later.begin(), later.end(),
                            std::back_inserter(gone));
        std::set_difference(later.begin(), later.end(), earlier.begin(), earlier.end(),
                            std::back_inserter(come));
      });
  // Many clients watch the same, and a list of all topics takes its time.
  std::map<std::pair<std::string_view, std::string_view>, std::string> hashes;
  for (const Watch& watch : watches_) {
    const std::shared_ptr<ClientLink> link = watch.link.lock();
    CommandWatchTopicUpdate update;
    update.watcher_id = watch.id;
    update.new_topics = chosen(come, watch.name_space, &watch.pattern);
    update.deleted_topics = chosen(gone, watch.name_space, &watch.pattern);
    if (link == nullptr || (update.new_topics.empty() && update.deleted_topics.empty())) continue;
    std::string& hash = hashes[{watch.name_space, watch.pattern.text()}];
    if (hash.empty()) hash = topics_hash(list_topics(*now, watch.name_space, &watch.pattern));
    update.topics_hash = hash;
    send_command(*link, update);
  }
}

}  // namespace wt::pulsar
