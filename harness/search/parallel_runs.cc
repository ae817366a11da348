#include "harness/search/parallel_runs.h"

#include <absl/strings/escaping.h>

#include <boost/pfr/core.hpp>
#include <cstring>
#include <set>
#include <tuple>
#include <type_traits>
#include <utility>

#include "harness/host/system/memory.h"

namespace wt::harness::search {
namespace {

// Copies values to a forked process of the same program, so the layout needs neither names nor a version.
template <bool kWrites>
class Archive {
 public:
  explicit Archive(std::string bytes = "") : bytes_(std::move(bytes)) {}
  const std::string& bytes() const { return bytes_; }

  template <class Value>
  void operator()(Value& value) {
    if constexpr (std::is_scalar_v<Value>) {
      pass_bytes(&value, sizeof value);
    } else if constexpr (requires { value.begin(); }) {
      pass_range(value);
    } else if constexpr (requires { value.reset(); }) {
      pass_optional(value);
    } else if constexpr (std::is_aggregate_v<Value>) {
      boost::pfr::for_each_field(value, [this](auto& field) { (*this)(field); });
    } else {
      std::apply([this](auto&... fields) { ((*this)(fields), ...); }, value);
    }
  }

 private:
  void pass_bytes(void* data, std::size_t size) {
    if constexpr (kWrites) bytes_.append(static_cast<const char*>(data), size);
    if constexpr (!kWrites) std::memcpy(data, &bytes_[std::exchange(read_, read_ + size)], size);
  }

  void pass_range(std::string& text) {
    text.resize(passed(text.size()));
    pass_bytes(text.data(), text.size());
  }
  template <class Item>
  void pass_range(std::vector<Item>& items) {
    items.resize(passed(items.size()));
    for (Item& item : items) (*this)(item);
  }
  template <class Item>
  void pass_range(std::set<Item>& items) {
    pass_as<std::vector<Item>>(items);
  }
  template <class Key, class Item>
  void pass_range(std::map<Key, Item>& items) {
    pass_as<std::vector<std::pair<Key, Item>>>(items);
  }
  template <class List, class Tree>
  void pass_as(Tree& items) {
    List list(items.begin(), items.end());
    pass_range(list);
    items.insert(list.begin(), list.end());
  }

  template <class Item>
  void pass_optional(std::optional<Item>& item) {
    if (passed(item.has_value())) (*this)(item ? *item : item.emplace());
  }
  template <class Item>
  void pass_optional(std::shared_ptr<const Item>& item) {
    std::optional<Item> copy = item ? std::optional(*item) : std::nullopt;
    pass_optional(copy);
    if (copy) item = std::make_shared<const Item>(*std::move(copy));
  }

  template <class Scalar>
  Scalar passed(Scalar value) {
    (*this)(value);
    return value;
  }

  std::string bytes_;
  std::size_t read_ = 0;
};

auto parts_of(Played& played) {
  return std::tie(played.test, played.history, played.check, played.failure, played.failure_text,
                  played.output, played.remarks, played.signs);
}

std::shared_ptr<std::atomic<unsigned>> shared_zero() {
  using Word = std::atomic<unsigned>;
  void* const page = map_for_workers(sizeof(Word));
  if (page == nullptr) return nullptr;
  return {std::construct_at(static_cast<Word*>(page), 0U),
          [](Word* word) { unmap_for_workers(word, sizeof(Word)); }};
}

}  // namespace

ParallelRuns::ParallelRuns(Player& player, Play play, std::vector<std::size_t> order, std::size_t jobs,
                           const Settings& settings)
    : player_(player),
      play_(std::move(play)),
      order_(std::move(order)),
      settings_(settings),
      claimed_(jobs > 1 ? shared_zero() : nullptr),
      workers_([this](const json::value& request) { return play_from_end(request); },
               WorkerPool::Lifetime::many_requests) {
  for (std::size_t job = 1; claimed_ && job < std::min(jobs, order_.size()); ++job) workers_.start(job, job);
}

json::value ParallelRuns::play_from_end(const json::value& request) {
  json::array results;
  if (request.is_null()) player_.release();
  for (std::size_t index = order_.size() - 1; index > 0 && !request.is_null(); --index) {
    const std::size_t run = order_[index];
    if (!claim(run)) continue;
    Played played = play_(run);
    auto parts = parts_of(played);
    Archive<true> archive;
    archive(parts);
    results.push_back({{"run", run}, {"played", absl::Base64Escape(archive.bytes())}});
  }
  return results;
}

Played ParallelRuns::take(std::size_t run) {
  while (claimed_ && !played_.contains(run) && next_own_ < order_.size()) {
    if (const std::size_t next = order_[next_own_++]; claim(next)) played_[next] = play_(next);
  }
  while (!played_.contains(run) && workers_.busy() > 0 && !settings_.is_interrupted()) {
    const std::optional<WorkerPool::Done> done = workers_.wait();
    for (const json::value& result : done ? items(done->result) : json::array()) {
      std::string bytes;
      absl::Base64Unescape(text_at(result, "played"), &bytes);
      auto parts = parts_of(played_[static_cast<std::size_t>(number_at(result, "run"))]);
      Archive<false>(std::move(bytes))(parts);
    }
  }
  // A run whose process has died shows its reason here.
  return played_.contains(run) ? std::move(played_.extract(run).mapped()) : play_(run);
}

}  // namespace wt::harness::search
