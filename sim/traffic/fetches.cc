#include "sim/traffic/fetches.h"

#include <algorithm>
#include <limits>

#include "sim/broker/partition.h"
#include "sim/clients/events.h"
#include "sim/faults/events.h"
#include "sim/kafka/server/context.h"
#include "sim/kernel/refusals.h"
#include "sim/network/events.h"
#include "sim/traffic/events.h"

namespace wt::traffic {
namespace {

// A consumer that is no member and has not fetched for so long is taken to have ended.
constexpr DurationNs kLongestPause_ns = kMinute_ns;
constexpr std::size_t kMostAssigned = 100'000;

template <class Event>
OffsetLookups::Key key_of(const Event& event) {
  return {subject_key(event.topic, event.partition), hash_text(event.client)};
}

std::uint64_t hash_of(const OffsetLookups::Key& key) {
  return fold64(key.first, key.second);
}

std::shared_ptr<Reader> reader_among(std::set<std::string> groups, const events::FetchedRange& range) {
  if (groups.contains(std::string(kAnyGroup))) groups.emplace();
  Reader reader{.client = std::string(range.client), .origin = range.connection};
  if (groups.size() == 1) reader.group = *groups.begin();
  if (groups.size() > 1) reader.rivals.assign(groups.begin(), groups.end());
  return std::make_shared<Reader>(std::move(reader));
}

void add_candidates(const Reader& reader, std::set<std::string>& groups) {
  for (std::string& group : reader.candidates()) groups.insert(std::move(group));
}

}  // namespace

Fetches::Fetches(Kernel& kernel, const Streams& streams, ClusterFacts facts)
    : kernel_(kernel),
      connections_(streams),
      facts_(std::move(facts)),
      observation_(kernel.observers(), *this) {}

// --- the evidence ---

// The other streams stay, because a consumer that outlives a reset does not ask for its offsets again.
void Fetches::on_intervention(const events::Intervention& intervention) {
  if (intervention.kind != Intervention::Kind::reset_done) return;
  lookups_.clear();
  unsent_.clear();
  forgotten_members_ = {};
  std::erase_if(streams_, [this](const auto& one) { return !connections_.has_client(one.first.second); });
}

void Fetches::on_kafka_consumer_start(const events::KafkaConsumerStart& start) {
  constexpr std::size_t kMostNames = 100'000;
  if (simulated_.size() >= kMostNames) {
    for (const auto& [client, group] : std::exchange(simulated_, {}))
      forgotten_simulated_.add(hash_text(client));
  }
  simulated_[std::string(start.client)] = start.group;
}

void Fetches::on_assignment(const events::Assignment& assignment) {
  constexpr std::size_t kMostClients = 10'000;
  constexpr std::size_t kMostGroups = 8;
  if (joined_.size() >= kMostClients) {
    for (const auto& [client, groups] : std::exchange(joined_, {})) forgotten_members_.add(hash_text(client));
  }
  std::vector<std::string>& groups = joined_[std::string(assignment.client)];
  std::erase(groups, assignment.group);
  if (groups.size() == kMostGroups) {
    // Test after test may use the same client id, and the groups of the earlier ones hold nothing any more.
    if (!facts_.group(groups.front()).held.empty()) forgotten_members_.add(hash_text(assignment.client));
    groups.erase(groups.begin());
  }
  groups.emplace_back(assignment.group);
  const std::uint64_t group = hash_text(assignment.group);
  const std::uint64_t client = hash_text(assignment.client);
  for (const std::uint64_t partition : assignment.partitions) {
    if (assigned_.size() < kMostAssigned || assigned_.contains({group, partition}))
      assigned_[{group, partition}] = client;
  }
}

void Fetches::on_offset_lookup(const events::OffsetLookup& lookup) {
  const broker::Partition* const log = facts_.leader_log(lookup.topic, lookup.partition);
  lookups_.add(key_of(lookup), {std::string(lookup.group), lookup.offset,
                                log == nullptr ? 0 : log->last_stable_offset(), kernel_.now()});
}

void Fetches::on_process_change(const events::ProcessChange&) {
  outage_ns_ = kernel_.now();
}

void Fetches::on_link_change(const events::LinkChange&) {
  outage_ns_ = kernel_.now();
}

void Fetches::on_fault_hit(const events::FaultHit& hit) {
  const auto link = links_.find(hit.site.connection);
  if (link != links_.end() && hit.fault.action != FaultAction::observe)
    link->second->failed_ns = kernel_.now();
}

void Fetches::note_errors(const events::KafkaResponse& event, const kafka::FetchResponse& response) {
  bool has_error = response.error_code != kafka::ErrorCode::kNone;
  for (const auto& topic : response.responses) {
    for (const auto& data : topic.partitions)
      has_error = has_error || data.error_code != kafka::ErrorCode::kNone;
  }
  if (const auto link = has_error ? links_.find(event.request.connection.id) : links_.end();
      link != links_.end())
    link->second->failed_ns = kernel_.now();
}

void Fetches::on_client_left(const events::ClientLeft& left) {
  const auto gone = links_.extract(left.connection);
  if (gone.empty()) return;
  Link& link = *gone.mapped();
  link.has_quit =
      connections_.is_external(left.connection) && std::max(link.failed_ns, outage_ns_) < link.asked_ns;
}

// A member whose consumer has ended stays in its group until its session expires, but without a connection.
bool Fetches::may_have_ended(const Key& key, const std::vector<Stream*>& streams) {
  const auto is_connected = [&](const std::string& group) {
    return !group.empty() && facts_of(group).held.contains(key) && facts_of(group).held.at(key);
  };
  return std::ranges::all_of(streams, [&](const Stream* one) {
    return one->is_outlived || (one->link != nullptr && one->link->has_quit &&
                                !std::ranges::all_of(one->reader->candidates(), is_connected));
  });
}

const GroupFacts& Fetches::facts_of(const std::string& group) {
  if (std::exchange(groups_step_, kernel_.steps()) != kernel_.steps()) groups_.clear();
  const auto [known, is_new] = groups_.try_emplace(group);
  if (is_new) known->second = facts_.group(group);
  return known->second;
}

// Returns the groups whose readers may come back: members that still hold the partition, and other consumers
// that have fetched since that time.
Fetches::Groups Fetches::returning(const Key& key, const std::vector<Stream*>& stopped, TimeNs since_ns) {
  Groups groups;
  for (const Stream* const stream : stopped) {
    const auto joined = joined_.find(stream->reader->client);
    for (const std::string& group : stream->reader->candidates()) {
      const bool has_joined = joined != joined_.end() && std::ranges::count(joined->second, group) > 0;
      if (has_joined && facts_of(group).is_known ? facts_of(group).held.contains(key)
                                                 : stream->active_ns >= since_ns)
        groups.insert(group);
    }
  }
  return groups;
}

Fetches::Namesakes Fetches::namesakes_of(const Key& key, const events::FetchedRange& range) {
  constexpr int kMostNamesakes = 64;
  Namesakes found;
  const auto oldest = streams_.lower_bound({key, 0});
  auto next = streams_.upper_bound({key, std::numeric_limits<std::uint64_t>::max()});
  for (int seen = 0; next != oldest && seen < kMostNamesakes; ++seen) {
    Stream& stream = (--next)->second;
    const bool fits = stream.asked <= range.offset && range.offset <= stream.position;
    if (stream.has_successor) {
      if (fits && stream.connection != range.connection &&
          kernel_.now() - stream.active_ns < kLongestPause_ns)
        found.succeeded.push_back(&stream);
      continue;
    }
    found.all.push_back(&stream);
    if (stream.broker == range.log->identity().broker && connections_.has_client(stream.connection)) {
      found.served.push_back(&stream);
    } else if (fits) {
      // The last response may have been lost on its way, or a part of it dropped by the client.
      found.stopped.push_back(&stream);
    } else if (stream.position < range.offset) {
      found.behind.push_back(&stream);
    }
  }
  found.is_partial = next != oldest;
  return found;
}

// --- the rules ---

// `groups` are those that fit for another reason. The lookups wait for as many readers as there are groups.
Fetches::Attribution Fetches::follow(const std::vector<Lookup*>& lookups, Groups groups,
                                     const events::FetchedRange& range) {
  for (const Lookup* const one : lookups) {
    groups.insert(one->group);
    groups.insert(one->rivals.begin(), one->rivals.end());
  }
  Attribution found{reader_among(groups, range), lookups.front()->commit};
  const bool fits_any = found.reader->fits_any_group();
  for (Lookup* const one : lookups) {
    one->rivals = groups;
    if (++one->claims >= groups.size() && !fits_any) one->reader = found.reader;
    found.commit = std::max(*found.commit, one->commit);
  }
  if (fits_any) found.commit.reset();
  return found;
}

Fetches::Attribution Fetches::begin_life(const Key& key, const std::vector<Lookup*>& lookups,
                                         const Namesakes& namesakes, const events::FetchedRange& range) {
  Groups groups = returning(key, namesakes.stopped, kernel_.now() - kLongestPause_ns);
  const auto may_be_taken = [&lookups](const Lookup* one) { return one->claims >= lookups.size(); };
  if (std::ranges::all_of(lookups, may_be_taken) && may_have_ended(key, namesakes.stopped)) groups.emplace();
  // A test or a monitor may have asked for the offsets of a group whose member has another client id.
  const auto is_of_outsider = [&](const Lookup* one) {
    // The facts of a large group are too costly to take for each of its consumers.
    const auto holder = assigned_.find({hash_text(one->group), key.first});
    const bool may_be_other =
        holder == assigned_.end() ? assigned_.size() == kMostAssigned : holder->second != key.second;
    return may_be_other && facts_of(one->group).is_held_by_other(key);
  };
  if (std::ranges::any_of(lookups, is_of_outsider)) groups.emplace();
  Attribution found = follow(lookups, std::move(groups), range);
  for (Stream* const one : namesakes.stopped) ++one->claims;
  for (Stream* const earlier : namesakes.all) {
    const bool is_gone = std::ranges::count(namesakes.served, earlier) == 0;
    earlier->is_outlived =
        earlier->is_outlived || std::ranges::any_of(lookups, [&](const Lookup* one) {
          return earlier->reader->group == one->group || (is_gone && earlier->reader->may_be_in(one->group));
        });
  }
  return found;
}

std::shared_ptr<Reader> Fetches::succeed(const Key& key, std::vector<Stream*> stopped,
                                         const events::FetchedRange& range) {
  if (stopped.size() > 1) {
    const TimeNs since_ns = std::ranges::max(stopped, {}, &Stream::active_ns)->active_ns - kLongestPause_ns;
    std::vector<Stream*> expected = stopped;
    std::erase_if(expected, [&](Stream* one) { return returning(key, {one}, since_ns).empty(); });
    if (!may_have_ended(key, expected)) stopped = std::move(expected);
  }
  Groups groups;
  for (const Stream* const one : stopped) add_candidates(*one->reader, groups);
  // A consumer without a group may begin just where the consumer of a group has ended.
  const auto may_be_back = [&groups](const Stream* one) {
    return one->claims >= groups.size() || one->is_outlived;
  };
  const bool may_be_new =
      groups != Groups{""} && (std::ranges::all_of(stopped, may_be_back) || may_have_ended(key, stopped));
  if (may_be_new) groups.emplace();
  // A guess among uncertain readers would join the lives of two consumers, so this one starts a life of its
  // own. The streams then stay, because each of their readers may still come back.
  const bool is_one =
      std::ranges::count(stopped, stopped.front()->reader, &Stream::reader) == std::ssize(stopped);
  if (groups.size() > 1 && (!is_one || may_be_new)) {
    for (Stream* const one : stopped) ++one->claims;
    return reader_among(groups, range);
  }
  stopped.front()->has_successor = true;
  stopped.front()->active_ns = kernel_.now();
  return stopped.front()->reader;
}

// A member sends no OffsetFetch if the application gives it its offset.
Fetches::Groups Fetches::without_reader(const Key& key, const Namesakes& namesakes,
                                        const events::FetchedRange& range) {
  const auto joined = joined_.find(range.client);
  if (joined == joined_.end()) return {};
  Groups groups;
  for (const std::string& group : joined->second) {
    const GroupFacts& facts = facts_of(group);
    // The former holder of a partition keeps its connection after a rebalance.
    const bool resumes = range.offset > 0 && facts.has_commit(key, range.offset);
    const bool has_reader = std::ranges::any_of(
        namesakes.served, [&group](const Stream* one) { return one->reader->group == group; });
    if (!facts.held.contains(key) || (has_reader && !resumes)) continue;
    groups.insert(group);
    // A consumer without a group fits too if the member may be at work, is gone, or is about to begin
    // elsewhere.
    const bool may_have_reader = std::ranges::any_of(namesakes.all, [&](const Stream* one) {
      return one->reader->may_be_in(group) && connections_.has_client(one->connection);
    });
    if (may_have_reader || !facts.held.at(key) || lookups_.is_open(key, group)) groups.emplace();
  }
  return groups;
}

// A reader that is still at work may have been given an OffsetFetch or a predecessor that was this Fetch's.
// One of the two then has no group, and both become uncertain.
Fetches::Groups Fetches::dispute(const Key& key, const Namesakes& namesakes,
                                 const events::FetchedRange& range) {
  Groups groups;
  const auto doubt = [&](const std::shared_ptr<Reader>& earlier) {
    if (std::ranges::count(namesakes.served, earlier, &Stream::reader) == 0) return;
    if (!earlier->group.empty()) earlier->rivals = {"", std::exchange(earlier->group, {})};
    groups.emplace();
    add_candidates(*earlier, groups);
  };
  for (const Lookup* const lookup : lookups_.fitting(key, range, kernel_.now(), true)) {
    // A predecessor explains this Fetch, unless it was an earlier life of the consumer that has asked.
    const auto is_earlier_life = [lookup](const Stream* one) {
      return one->reader != lookup->reader && one->reader->may_be_in(lookup->group);
    };
    if (namesakes.stopped.empty() || std::ranges::any_of(namesakes.stopped, is_earlier_life))
      doubt(lookup->reader);
  }
  if (!namesakes.stopped.empty()) return groups;
  for (const Stream* const stream : namesakes.succeeded) doubt(stream->reader);
  // A consumer that commits beyond its position and goes on there over a new connection looks like a lone
  // one.
  for (const Stream* const stream : namesakes.behind) {
    for (const std::string& group : stream->reader->candidates()) {
      if (!group.empty() && facts_of(group).has_commit(key, range.offset))
        groups.insert({std::string(), group});
    }
  }
  return groups;
}

// The result has no reader for a late request that no client waits for, which must not use up the OffsetFetch
// of another.
Fetches::Attribution Fetches::attribute_first(const Key& key, const events::FetchedRange& range) {
  const Namesakes namesakes = namesakes_of(key, range);
  if (!namesakes.all.empty() && !connections_.has_client(range.connection)) return {};
  if (const auto lookups = lookups_.fitting(key, range, kernel_.now(), false); !lookups.empty())
    return begin_life(key, lookups, namesakes, range);
  Groups groups = namesakes.stopped.empty() ? without_reader(key, namesakes, range) : Groups();
  if (groups.size() != 1) groups.merge(dispute(key, namesakes, range));
  if (groups.empty() && !namesakes.stopped.empty()) return {succeed(key, namesakes.stopped, range)};
  for (Stream* const one : namesakes.stopped) {
    ++one->claims;
    add_candidates(*one->reader, groups);
  }
  if (forgotten_members_.may_have(key.second) || forgotten_streams_.may_have(hash_of(key)) ||
      (namesakes.is_partial && joined_.contains(range.client)))
    groups.emplace(kAnyGroup);
  return {reader_among(groups, range)};
}

// A jump is a seek, unless an OffsetFetch explains it. Some clients share a connection among their groups.
Fetches::Attribution Fetches::attribute_jump(const Key& key, const std::shared_ptr<Reader>& known,
                                             const events::FetchedRange& range, bool is_simulated) {
  const std::vector<Lookup*> lookups = lookups_.fitting(key, range, kernel_.now(), false);
  if (const auto own = std::ranges::find(lookups, known->group, &Lookup::group); own != lookups.end()) {
    (*own)->reader = known;
    return {known, (*own)->commit};
  }
  const auto has_claimed = [&known](const Lookup* one) {
    return one->claims > 0 && known->may_be_in(one->group);
  };
  if (is_simulated || std::ranges::all_of(lookups, has_claimed)) return {known};
  Groups groups;
  if (!known->is_certain() || !known->group.empty()) add_candidates(*known, groups);
  return follow(lookups, std::move(groups), range);
}

// --- requests and responses ---

// Returns whether it had to forget streams that are in use.
bool Fetches::make_room() {
  constexpr std::size_t kMostStreams = 200'000;
  if (streams_.size() < kMostStreams) return false;
  const auto has_client = [this](const auto& one) { return connections_.has_client(one.first.second); };
  const bool takes_all =
      std::cmp_greater_equal(std::ranges::count_if(streams_, has_client), kMostStreams / 2);
  std::erase_if(streams_, [&](const auto& one) {
    if (!takes_all && has_client(one)) return false;
    if (!one.second.has_successor) forgotten_streams_.add(hash_of(one.first.first));
    return true;
  });
  return takes_all;
}

void Fetches::on_fetched_range(const events::FetchedRange& range) {
  if (range.log == nullptr) return;
  const bool follows_limit = make_room();
  const Key key = key_of(range);
  const auto simulated = simulated_.find(range.client);
  const bool is_simulated = (simulated != simulated_.end() || forgotten_simulated_.may_have(key.second)) &&
                            !connections_.is_external(range.connection);
  auto known = streams_.find({key, range.connection});
  Attribution found;
  if (known == streams_.end() || known->second.has_successor) {
    const std::string_view group = simulated == simulated_.end() ? kAnyGroup : simulated->second;
    found = is_simulated ? attribute_jump(key, reader_among({std::string(group)}, range), range, true)
                         : attribute_first(key, range);
    if (found.reader == nullptr) return;
    Stream fresh{.connection = range.connection, .broker = range.log->identity().broker};
    if (const auto link = links_.find(range.connection); link != links_.end()) fresh.link = link->second;
    known = streams_.insert_or_assign({key, range.connection}, fresh).first;
  } else if (known->second.position != range.offset) {
    found = attribute_jump(key, known->second.reader, range, is_simulated);
  } else {
    found.reader = known->second.reader;
    const std::shared_ptr<const Link>& link = known->second.link;
    lookups_.drop(key, found.reader->group, link == nullptr ? kernel_.now() : link->asked_ns);
  }
  Stream& stream = known->second;
  const ReaderPtr reader = stream.reader = std::move(found.reader);
  const std::int64_t position = stream.position;
  stream.active_ns = kernel_.now();
  if (found.commit) stream.is_outlived = false;
  if (stream.claims > 0 && connections_.has_client(range.connection)) stream.claims = 0;
  if (!range.is_out_of_range) stream.asked = stream.position = range.offset;
  if (range.end > range.offset) {
    unsent_[range.connection].push_back({key, std::string(range.topic), range.log->identity().topic_id, range,
                                         reader, position, found.commit, is_simulated});
  }
  observe(kernel_, events::Fetched{range, reader, position, found.commit, is_simulated, follows_limit});
}

// The request may change a group, and a rule may have dropped the response to the one before it.
void Fetches::on_kafka_arrival(const events::KafkaArrival& arrival) {
  if (!groups_.empty()) groups_.clear();
  if (!unsent_.empty()) unsent_.erase(arrival.request.connection.id);
  if (arrival.request.request.body.get<kafka::FetchRequest>() == nullptr) return;
  std::shared_ptr<Link>& link = links_[arrival.request.connection.id];
  if (link == nullptr) link = std::make_shared<Link>();
  link->asked_ns = kernel_.now();
}

void Fetches::on_connection_end(const events::ConnectionEnd& end) {
  unsent_.erase(end.connection);
  links_.erase(end.connection);
}

void Fetches::on_kafka_response(const events::KafkaResponse& event) {
  const auto* const response = event.reply.body.get<kafka::FetchResponse>();
  if (response == nullptr) return;
  note_errors(event, *response);
  const auto waiting = unsent_.extract(event.request.connection.id);
  if (waiting.empty() || event.request.connection.client_left) return;
  const std::vector<Unsent>& unsent = waiting.mapped();
  auto next = unsent.begin();
  // A rule may have replaced the records of some partitions by an error.
  for (const auto& topic : response->responses) {
    for (const auto& data : topic.partitions) {
      if (data.error_code != kafka::ErrorCode::kNone || !data.records || data.records->empty()) continue;
      const auto sent = std::find_if(next, unsent.end(), [&](const Unsent& one) {
        return one.range.partition == data.partition_index &&
               (one.topic_id == topic.topic_id || one.topic == topic.topic);
      });
      if (sent == unsent.end()) continue;
      next = std::next(sent);
      events::FetchedRange range = sent->range;
      range.client = event.request.client_id;
      range.topic = sent->topic;
      range.log = nullptr;
      if (const auto stream = streams_.find({sent->key, range.connection}); stream != streams_.end())
        stream->second.position = range.end;
      const events::Fetched fetch{range, sent->reader, sent->position, sent->commit, sent->is_simulated};
      observe(kernel_, events::Delivered{fetch, sent->topic_id, data});
    }
  }
}

}  // namespace wt::traffic
