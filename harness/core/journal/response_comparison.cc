#include "harness/core/journal/response_comparison.h"

#include <algorithm>
#include <span>
#include <utility>

namespace wt::harness {
namespace {

// After a difference, the next agreement is looked for among so many outputs on either side.
constexpr std::size_t kLookAhead = 8;

bool same_bytes(const SentOutput& first, const SentOutput& second) {
  return first.size_bytes == second.size_bytes && first.hash_low == second.hash_low;
}

std::uint64_t total_bytes(std::span<const SentOutput> outputs) {
  std::uint64_t sum = 0;
  for (const SentOutput& output : outputs) sum += output.size_bytes;
  return sum;
}

std::string bytes_text(std::uint64_t count) {
  return std::to_string(count) + (count == 1 ? " byte" : " bytes");
}

}  // namespace

// Walks through the recorded and the replayed outputs of one connection, as a diff does through two files.
class ResponseComparison::Alignment {
 public:
  Alignment(ResponseComparison& comparison, ConnectionId connection, std::span<const SentOutput> recorded,
            const Replayed& replayed, TimeNs ignored_from_ns)
      : comparison_(comparison),
        summary_(comparison.summary_),
        prefix_("connection " + std::to_string(connection) +
                (replayed.listener.empty() ? "" : " to " + replayed.listener) + ": "),
        recorded_(recorded),
        replayed_(replayed.outputs),
        names_(replayed.names),
        ignored_from_ns_(ignored_from_ns) {}

  void run() {
    while (!recorded_.empty() || !replayed_.empty()) {
      if (!agree(0, 0)) {
        take_differences();
        continue;
      }
      const bool verified = same_bytes(recorded_[0], replayed_[0]);
      ++(verified ? summary_.same : summary_.same_size);
      if (verified && recorded_[0].time_ns != replayed_[0].time_ns) ++summary_.retimed;
      advance(1, 1);
    }
  }

 private:
  bool agree(std::size_t recorded_at, std::size_t replayed_at) const {
    if (recorded_at >= recorded_.size() || replayed_at >= replayed_.size()) return false;
    const SentOutput& was = recorded_[recorded_at];
    const SentOutput& now = replayed_[replayed_at];
    if (same_bytes(was, now)) return true;
    // The hashes of format 1 are cumulative, so behind a difference only sizes and times say anything.
    const bool behind_difference = diverged_ || recorded_at + replayed_at > 0;
    if (comparison_.format_ != 1 || !behind_difference || was.size_bytes != now.size_bytes) return false;
    return recorded_at == replayed_at || was.time_ns == now.time_ns;
  }

  // How many outputs of either side lie before the nearest agreement. The ends of both sides agree.
  std::pair<std::size_t, std::size_t> gap() const {
    for (std::size_t distance = 1; distance <= 2 * kLookAhead; ++distance) {
      for (std::size_t skipped = 0; skipped <= distance; ++skipped) {
        const bool at_ends = skipped == recorded_.size() && distance - skipped == replayed_.size();
        if (at_ends || agree(skipped, distance - skipped)) return {skipped, distance - skipped};
      }
    }
    return {std::min<std::size_t>(1, recorded_.size()), std::min<std::size_t>(1, replayed_.size())};
  }

  void take_differences() {
    auto [recorded_count, replayed_count] = gap();
    diverged_ = true;
    // A response that comes later can leave together with the next one.
    if (recorded_count != replayed_count &&
        total_bytes(recorded_.first(recorded_count)) == total_bytes(replayed_.first(replayed_count))) {
      summary_.same_size += recorded_count;
      return advance(recorded_count, replayed_count);
    }
    for (; recorded_count > 0 && replayed_count > 0; --recorded_count, --replayed_count) {
      const std::uint64_t was_bytes = recorded_[0].size_bytes;
      const std::uint64_t now_bytes = replayed_[0].size_bytes;
      const std::string change = was_bytes == now_bytes ? " has other content"
                                                        : " has " + bytes_text(now_bytes) + " instead of " +
                                                              std::to_string(was_bytes);
      comparison_.add_difference(replayed_[0].time_ns, prefix_ + replayed_name() + change);
      advance(1, 1);
    }
    for (; recorded_count > 0; --recorded_count) {
      comparison_.add_difference(
          recorded_[0].time_ns,
          prefix_ + "a recorded response of " + bytes_text(recorded_[0].size_bytes) + " is missing");
      advance(1, 0);
    }
    for (; replayed_count > 0; --replayed_count) {
      if (replayed_[0].time_ns < ignored_from_ns_)
        comparison_.add_difference(replayed_[0].time_ns,
                                   prefix_ + replayed_name() + " is not in the recording");
      advance(0, 1);
    }
  }

  std::string replayed_name() const {
    return names_[0].empty() ? "the response" : "the " + names_[0] + " response";
  }

  void advance(std::size_t recorded_count, std::size_t replayed_count) {
    recorded_ = recorded_.subspan(recorded_count);
    replayed_ = replayed_.subspan(replayed_count);
    names_ = names_.subspan(replayed_count);
  }

  ResponseComparison& comparison_;
  ResponseSummary& summary_;
  std::string prefix_;
  // What is left of both sides.
  std::span<const SentOutput> recorded_;
  std::span<const SentOutput> replayed_;
  std::span<const std::string> names_;
  TimeNs ignored_from_ns_;
  bool diverged_ = false;
};

void ResponseComparison::add_connection(ConnectionId connection, std::string listener) {
  replayed_[connection].listener = std::move(listener);
}

bool ResponseComparison::is_recorded(ConnectionId connection, const SentOutput& output) const {
  const auto recorded = index_.outputs.find(connection);
  const auto replayed = replayed_.find(connection);
  if (recorded == index_.outputs.end() || replayed == replayed_.end()) return false;
  const std::size_t place = replayed->second.outputs.size();
  const std::size_t end = std::min(place + kLookAhead, recorded->second.size());
  for (std::size_t i = place - std::min(place, kLookAhead); i < end; ++i) {
    if (same_bytes(recorded->second[i], output)) return true;
  }
  return false;
}

void ResponseComparison::add_output(ConnectionId connection, const SentOutput& output, std::string name) {
  Replayed& replayed = replayed_[connection];
  replayed.outputs.push_back(output);
  replayed.names.push_back(std::move(name));
}

void ResponseComparison::add_call(TimeNs time_ns, const std::string& name, bool same) {
  if (same) {
    ++summary_.same;
  } else {
    add_difference(time_ns, "the control call " + name + (name.empty() ? "" : " ") + "has another response");
  }
}

void ResponseComparison::add_difference(TimeNs time_ns, std::string text) {
  ++summary_.different;
  summary_.listed.push_back({time_ns, std::move(text)});
  if (summary_.listed.size() >= 2 * ResponseSummary::kMostListed) keep_earliest();
}

void ResponseComparison::keep_earliest() {
  std::vector<ResponseDifference>& listed = summary_.listed;
  std::stable_sort(listed.begin(), listed.end(),
                   [](const auto& first, const auto& second) { return first.time_ns < second.time_ns; });
  listed.resize(std::min(listed.size(), ResponseSummary::kMostListed));
}

ResponseSummary ResponseComparison::finish(TimeNs ignored_from_ns) {
  for (const auto& recorded : index_.outputs) replayed_.try_emplace(recorded.first);
  for (const auto& [connection, replayed] : replayed_) {
    const auto found = index_.outputs.find(connection);
    std::span<const SentOutput> recorded;
    if (found != index_.outputs.end()) recorded = found->second;
    Alignment(*this, connection, recorded, replayed, ignored_from_ns).run();
  }
  keep_earliest();
  return std::move(summary_);
}

std::string to_text(const ResponseSummary& summary) {
  const std::string all = std::to_string(summary.same + summary.same_size + summary.different);
  std::string text = summary.different == 0 ? "none" : std::to_string(summary.different);
  text += " of " + all + (summary.different > 1 ? " responses differ" : " responses differs");
  const auto add = [&text](std::uint64_t count, std::string_view before, std::string_view after) {
    if (count > 0) text += ", " + std::string(before) + std::to_string(count) + std::string(after);
  };
  add(summary.same_size, "", " could be compared by size only");
  add(summary.retimed, "", " came at another time");
  add(summary.translated_ids, "", " of the ids in requests had to be translated");
  add(summary.undelivered_inputs, "", " of the inputs could not be delivered");
  return text;
}

}  // namespace wt::harness
