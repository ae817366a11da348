// Follows how far each Kafka group or lone consumer has read each partition, to name the records that it
// skips or receives again. A jump counts only if an event explains it, because otherwise it is the
// application's seek.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/diagnosis/aborted_reads.h"
#include "harness/core/diagnosis/commit_history.h"
#include "harness/core/diagnosis/cut_offs.h"
#include "harness/core/diagnosis/flow_notes.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/text/text.h"
#include "sim/broker/events.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/kafka/events.h"
#include "sim/traffic/kafka_requests.h"

namespace wt::harness::diagnosis {

// One partition of a Fetch.
struct FetchedPart {
  const std::string& group;  // It is empty if it is not known.
  const std::string& name;   // It tells the readers without a group apart.
  const std::string& client;
  std::uint64_t connection = 0;
  Isolation isolation = Isolation::read_uncommitted;
  const std::string& topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t end = 0;
};

class GroupFlows final : public Observer, Context {
 public:
  // Says how far the readers with that client id have come whose group is not known.
  using UnnamedEnd = absl::FunctionRef<std::int64_t(const std::string&)>;

  GroupFlows(const Context& context, const CutOffCommits& cut_offs) : Context(context), cut_offs_(cut_offs) {}

  void add_read(const FetchedPart& read, UnnamedEnd unnamed_end);
  // The records may have gone to this group.
  void note_sent(const FetchedPart& read, const std::string& group);
  // The Fetch got OFFSET_OUT_OF_RANGE. Returns the first offset at which it can have missed a record.
  std::int64_t add_outside(const FetchedPart& read, const broker::Partition& log);
  // Returns a clause if a batch in [from, end) was older than the retention when it was written, or nothing.
  std::string old_timestamp_text(const broker::Partition& log, std::int64_t from, std::int64_t end) const;
  void examine(Findings& found);
  void forget();

  void on_kafka_request(const events::KafkaRequest& event) override;
  void on_offset_lookup(const events::OffsetLookup& lookup) override;
  void on_committed(const events::Committed& committed) override;
  void on_offset_expiry(const events::OffsetExpiry& event) override;
  void on_log_loss(const events::LogLoss& event) override;
  void on_append(const events::Append& event) override;
  void on_append_stored(const events::AppendStored& event) override;
  void on_intervention(const Intervention& intervention) override;

 private:
  struct Event {
    std::int64_t offset = 0;
    TimeNs time_ns = 0;
    std::string client{};
  };
  struct OldBatch {
    std::int64_t offset = 0;
    std::int64_t timestamp_ms = 0;
  };
  struct Flow {
    Uuid topic_id;
    TimeNs compared_ns = 0;  // when `topic_id` was last compared with the log's
    std::int64_t first = -1;
    std::int64_t end = -1;       // It has come so far, and has received the records from `first` on.
    std::int64_t position = -1;  // where its latest Fetch has ended
    std::string client;
    std::uint64_t connection = 0;
    std::optional<Event> handover;  // where the client before this one had stopped
    CommitHistory commits;
    std::int64_t committed = 0;  // The latest commit that has taken effect. No seek makes it void.
    std::optional<Lapse> repeat;
    // The lowest offset that it has been sent since a transaction was last given its position.
    std::int64_t sent_again_from = 0;
    std::optional<Lapse> aborted;  // It has received these only for that transaction.
    // These wait for the Fetch that shows their effect.
    std::optional<Event> lookup;
    std::optional<Event> outside;
    std::optional<Event> expiry;
    std::optional<Event> loss;
    std::optional<Event> former_topic;  // how far it had come there, if its reader has outlived that topic
  };
  using Key = std::pair<std::uint64_t, std::uint64_t>;  // subject_key(), and a hash of the group or name

  Flow& flow_of(const FetchedPart& read);
  void follow_topic(Flow& flow, const broker::Partition& log) const;
  std::optional<Event> take_lookup(Flow& flow, const FetchedPart& read) const;
  std::optional<Lapse> start_in_new_topic(const Flow& flow, const FetchedPart& read, bool has_asked) const;
  std::optional<Lapse> go_on_after_outside(Flow& flow, const FetchedPart& read,
                                           const broker::Partition& log) const;
  std::optional<Lapse> start_without_commit(Flow& flow, const FetchedPart& read, TimeNs lookup_ns) const;
  std::optional<Lapse> resume_at_commit(Flow& flow, const FetchedPart& read, UnnamedEnd unnamed_end) const;
  void resume_at_own_position(Flow& flow, const FetchedPart& read) const;
  void add_assignment(const std::string& group, std::string_view client);
  std::optional<Lapse> judge_position(Flow& flow, const FetchedPart& read, const broker::Partition& log,
                                      UnnamedEnd unnamed_end) const;
  void add_commits(const kafka::RequestContext& request, const wt::traffic::Commit& commit);
  void note_passed_abort(Flow& flow, const events::Committed& committed);
  std::string cut_off_text(const FetchedPart& read, std::int64_t committed) const;

  const CutOffCommits& cut_offs_;
  FlowNotes notes_{offsets_text};
  AbortedReads aborted_{cluster_, notes_};
  std::map<Key, Flow> flows_;
  // When a client last asked for the end of a log, by subject_key() and the hash of its id.
  std::map<Key, TimeNs> asked_for_end_ns_;
  // When a member last took an assignment, by the hashes of its group and its client id.
  std::map<Key, TimeNs> assigned_ns_;
  std::map<std::pair<Uuid, std::int32_t>, OldBatch> old_batches_;  // the latest of each partition
  TimeNs commits_lost_ns_ = -1;  // when a coordinator's replicated log last lost committed records
};

}  // namespace wt::harness::diagnosis
