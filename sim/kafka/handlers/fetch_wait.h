// A fetch that waits for data: it counts what its partitions hold and reads nothing before there is enough,
// so that an append costs the same however much somebody waits for.
//
// What ends the wait, besides the client's patience: `min_bytes` can be read, of each partition at most what
// the client takes; a partition is lost or its records are; the client has left.
#pragma once

#include <memory>
#include <vector>

#include "sim/broker/partition.h"
#include "sim/kafka/handlers/fetch_session.h"
#include "sim/kafka/server/context.h"

namespace wt::kafka {

class FetchWait {
 public:
  // For `partitions` partitions at most.
  FetchWait(const RequestContext& context, std::size_t partitions, const FetchRequest& request);
  FetchWait(const FetchWait&) = delete;
  FetchWait& operator=(const FetchWait&) = delete;
  ~FetchWait();

  void watch(std::shared_ptr<broker::Partition> partition, const FetchItem& item);
  Task<void> until(TimeNs deadline_ns);

 private:
  // Follows one partition.
  class Watched final : public broker::PartitionListener {
   public:
    Watched(FetchWait& wait, std::shared_ptr<broker::Partition> partition, const FetchItem& item);
    Watched(const Watched&) = delete;
    Watched& operator=(const Watched&) = delete;
    ~Watched() override { partition_->unlisten(*this); }
    void on_partition_changed(const broker::PartitionChange& change) override { look(change.to); }

   private:
    void look(const broker::PartitionStatus& now);

    FetchWait& wait_;
    const std::shared_ptr<broker::Partition> partition_;
    const std::int64_t offset_;
    const std::int64_t max_bytes_;
    const broker::PartitionStatus first_;  // when the wait began
    std::int64_t readable_bytes_ = 0;
  };

  bool is_over() const noexcept {
    return must_respond_ || readable_bytes_ >= min_bytes_ || connection_.client_left;
  }

  ConnectionState& connection_;
  const std::int64_t min_bytes_;
  const bool committed_only_;
  std::int64_t readable_bytes_ = 0;
  bool must_respond_ = false;
  WaitQueue changed_;
  std::vector<std::unique_ptr<Watched>> watched_;
};

}  // namespace wt::kafka
