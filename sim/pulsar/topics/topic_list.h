// The topics of a namespace as clients list them: all, those of a pattern, and what changes.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/controller/follower.h"
#include "sim/pulsar/subscriptions/client_link.h"
#include "sim/pulsar/wire/commands_lookup.h"

namespace re2 {
class RE2;
}

namespace wt::pulsar {

// In RE2's syntax, with or without "persistent://"; it is asked for whole names without their partition.
class TopicPattern {
 public:
  explicit TopicPattern(std::string_view pattern);
  // A pattern that RE2 cannot compile, such as one with a lookahead, must be left to the client.
  bool is_valid() const;
  bool matches(std::string_view full_name) const;
  const std::string& text() const;

 private:
  std::shared_ptr<const re2::RE2> regex_;
};

// In ascending order, partitions one by one; without a pattern all.
std::vector<std::string> list_topics(const controller::MetadataImage& image, std::string_view name_space,
                                     const TopicPattern* pattern);
// Tells whether two lists are the same. The names must be in ascending order.
std::string topics_hash(const std::vector<std::string>& names);

// Clients that are told when the topics of a pattern change.
class TopicWatches final : public controller::MetadataListener {
 public:
  explicit TopicWatches(controller::MetadataFollower& follower) : follower_(follower) {
    follower_.add_listener(*this);
  }

  // Answers with the topics that there are.
  void add(const std::shared_ptr<ClientLink>& link, const CommandWatchTopicList& command);
  void remove(const ClientLink& link, std::uint64_t watcher_id);

  void on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) override;

 private:
  struct Watch {
    std::weak_ptr<ClientLink> link;
    std::uint64_t id = 0;  // the client's, unique in its connection
    std::string name_space;
    TopicPattern pattern;
  };
  controller::MetadataFollower& follower_;
  std::vector<Watch> watches_;
};

}  // namespace wt::pulsar
