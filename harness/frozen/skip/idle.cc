#include "harness/frozen/skip/idle.h"

namespace wt::harness::skip {
namespace {

std::string_view without_fields(std::string_view text, int count) {
  for (; count > 0; --count) {
    const std::size_t space = text.find(' ');
    text.remove_prefix(space == std::string_view::npos ? text.size() : space + 1);
  }
  return text;
}

}  // namespace

Activity probe_activity(ThreadSource& threads, std::size_t suspect, const std::function<void()>& read_waits) {
  const std::size_t count = threads.thread_count();
  if (suspect < count && threads.is_busy(suspect)) return {false, suspect};
  // A thread can wake one that has been looked at already, and then sleep. Only its CPU time gives it away.
  const std::uint64_t before_ns = threads.cpu_time_ns();
  read_waits();
  for (std::size_t thread = 0; thread < count; ++thread) {
    if (threads.is_busy(thread)) return {false, thread};
  }
  return {!threads.update_list() && threads.cpu_time_ns() == before_ns, std::nullopt};
}

std::optional<ThreadStat> parse_thread_stat(std::string_view line) {
  // The name in parentheses may contain anything.
  const std::size_t open = line.find('(');
  const std::size_t close = line.rfind(')');
  if (close == std::string_view::npos || open > close || close + 4 > line.size()) return std::nullopt;
  return ThreadStat{line.substr(open + 1, close - open - 1), line[close + 2], line.substr(close + 4)};
}

std::string_view ThreadStat::image() const {
  // `rest` begins with field 4 of proc(5), and the addresses are the fields 26 to 28.
  const std::string_view from = without_fields(rest, 22);
  return from.substr(0, from.size() - without_fields(from, 3).size());
}

}  // namespace wt::harness::skip
