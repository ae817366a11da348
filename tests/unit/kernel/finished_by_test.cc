#include "sim/kernel/finished_by.h"

#include "sim/kernel/kernel.h"
#include "tests/catch.h"

namespace finished_by_test {

using namespace wt;

namespace {

using Lines = std::vector<std::string>;

struct Note {
  explicit Note(Lines& lines) : lines_(lines) {}
  ~Note() { lines_.push_back("freed"); }
  Lines& lines_;
};

Task<void> work(Process& process, Lines& lines, DurationNs duration_ns) {
  const Note note(lines);
  if (duration_ns > 0) co_await process.sleep(duration_ns);
  lines.push_back("done");
}

Task<void> breaks(Process& process) {
  co_await process.sleep(10);
  WT_INVARIANT(process.now() < 0, "test.broken", "late");
}

Task<void> wait(Process& process, Lines& lines, Task<void> task) {
  const TimeNs deadline_ns = process.now() + 5;
  const bool finished = co_await FinishedBy(process, std::move(task), deadline_ns);
  lines.push_back(finished ? "in time" : "too late");
}

struct Rig {
  Kernel kernel{KernelOptions{}};
  Process& process = kernel.create_process("a");
  Lines lines;
  void run(DurationNs duration_ns) { kernel.run_until(kernel.now() + duration_ns); }
};

}  // namespace

TEST_CASE("a task that ends in time is as any child, without an event of its own") {
  Rig rig;
  rig.process.spawn(wait(rig.process, rig.lines, work(rig.process, rig.lines, 0)));
  const std::uint64_t steps = rig.kernel.steps();
  rig.run(kSecond_ns);
  CHECK(rig.lines == Lines{"done", "freed", "in time"});
  CHECK(rig.kernel.steps() == steps + 1);
}

TEST_CASE("a task that is late goes on by itself, and ends with its process") {
  Rig rig;
  rig.process.spawn(wait(rig.process, rig.lines, work(rig.process, rig.lines, 8)));
  rig.run(7);
  CHECK(rig.lines == Lines{"too late"});
  rig.run(1);
  CHECK(rig.lines == Lines{"too late", "done", "freed"});
  CHECK(rig.process.task_count() == 0);

  rig.lines.clear();
  rig.process.spawn(wait(rig.process, rig.lines, work(rig.process, rig.lines, kHour_ns)));
  rig.run(7);
  CHECK(rig.process.task_count() == 1);
  rig.kernel.kill(rig.process.id());
  CHECK(rig.lines == Lines{"too late", "freed"});
}

TEST_CASE("a task that ends at the deadline is not lost") {
  Rig rig;
  rig.process.spawn(wait(rig.process, rig.lines, work(rig.process, rig.lines, 5)));
  rig.run(5);
  std::sort(rig.lines.begin(), rig.lines.end());
  CHECK(rig.lines == Lines{"done", "freed", "too late"});
  CHECK(rig.process.task_count() == 0);
}

TEST_CASE("what breaks in a late task is found") {
  Rig rig;
  rig.process.spawn(wait(rig.process, rig.lines, breaks(rig.process)));
  rig.run(20);
  REQUIRE(rig.kernel.finding());
  CHECK(rig.kernel.finding()->check == "test.broken");
}

}  // namespace finished_by_test
