// The poller of every system. Asio's handlers only note readiness, so the driver keeps its own order.
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/host/system/poller.h"

namespace wt::harness {
namespace {

namespace asio = boost::asio;

class AsioPoller final : public Poller {
 public:
  ~AsioPoller() override {
    while (!watches_.empty()) remove(watches_.begin()->first);
  }

  // Asio takes its descriptors with the first socket, so a cluster without ports needs none.
  Status open() override { return ok_status(); }
  void wake() noexcept override {
    asio::post(context_, [] {});
  }

  Status add(int descriptor, std::uint32_t events, PollSource& source) override {
    try {
      watches_.emplace(descriptor, std::make_shared<Watch>(context_, descriptor));
    } catch (const boost::system::system_error& error) {
      return make_status(StatusCode::kResourceExhausted, "cannot watch a socket: " + error.code().message());
    }
    change(descriptor, events, source);
    return ok_status();
  }

  void change(int descriptor, std::uint32_t events, PollSource& source) override {
    Watch& watch = *touched_.emplace_back(watches_.at(descriptor));
    watch.source = &source;
    watch.wanted = events;
  }

  void remove(int descriptor) override {
    const auto entry = watches_.extract(descriptor);
    if (entry.empty()) return;
    entry.mapped()->wanted = 0;
    boost::system::error_code ignored;
    entry.mapped()->socket.release(ignored);
  }

  std::span<const Ready> wait(DurationNs at_most_ns) override {
    // A new wait ends at once if bytes were left unread, which makes the poller level-triggered.
    for (const std::shared_ptr<Watch>& watch : touched_) {
      arm(watch, kIn, Socket::wait_read);
      arm(watch, kOut, Socket::wait_write);
    }
    touched_.clear();
    if (at_most_ns < 0) context_.run_one();
    if (at_most_ns > 0) context_.run_one_for(std::chrono::nanoseconds(std::min(at_most_ns, kHour_ns)));
    context_.poll();
    ready_.clear();
    for (const std::shared_ptr<Watch>& watch : touched_) {
      const std::uint32_t events = std::exchange(watch->seen, 0) & watch->wanted;
      if (events != 0) ready_.push_back({watch->source, events});
    }
    return ready_;
  }

 private:
  using Executor = asio::io_context::executor_type;
  using Socket = asio::basic_stream_socket<asio::ip::tcp, Executor>;

  // The handlers of its cancelled waits keep it after remove().
  struct Watch {
    Watch(asio::io_context& context, int descriptor)
        : socket(context.get_executor(), asio::ip::tcp::v4(), descriptor) {}

    Socket socket;
    PollSource* source = nullptr;
    std::uint32_t wanted = 0;
    std::uint32_t armed = 0;
    std::uint32_t seen = 0;
  };

  void arm(const std::shared_ptr<Watch>& watch, std::uint32_t event, Socket::wait_type type) {
    if ((watch->wanted & ~watch->armed & event) == 0) return;
    watch->armed |= event;
    // An error counts as readiness, because the read or the write then reports it.
    watch->socket.async_wait(type, [this, event, kept = watch](const boost::system::error_code&) mutable {
      kept->armed &= ~event;
      kept->seen |= event;
      touched_.push_back(std::move(kept));
    });
  }

  asio::io_context context_{1};
  const asio::executor_work_guard<Executor> work_{context_.get_executor()};
  std::unordered_map<int, std::shared_ptr<Watch>> watches_;
  std::vector<std::shared_ptr<Watch>> touched_;  // The watches that may need a new wait.
  std::vector<Ready> ready_;
};

}  // namespace

std::unique_ptr<Poller> make_asio_poller() {
  return std::make_unique<AsioPoller>();
}

}  // namespace wt::harness
