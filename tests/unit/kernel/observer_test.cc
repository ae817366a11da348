#include <optional>
#include <string>

#include "sim/kernel/events.h"
#include "tests/catch.h"

namespace wt::observer_test {
namespace {

struct Absences final : Observer {
  Absences(std::string& log, std::string own_name) : heard(log), name(std::move(own_name)) {}
  void on_absence(const events::Absence& absence) override { heard += name + std::string(absence.name); }
  std::string& heard;
  std::string name;
};

struct Follower final : Observer {
  bool needs_every_request() const override { return true; }
};

}  // namespace

TEST_CASE("observers get the events that they override, in the order in which they were attached") {
  Kernel kernel({});
  std::string heard;
  Absences first(heard, "a");
  Absences second(heard, "b");
  std::optional<Observation> of_first(std::in_place, kernel.observers(), first);
  const Observation of_second(kernel.observers(), second);
  CHECK(kernel.observers().want<events::Absence>());
  CHECK_FALSE(kernel.observers().want<events::CallServed>());
  observe(kernel, events::Absence{"1", ""});
  of_first.reset();
  observe(kernel, events::Absence{"2", ""});
  CHECK(heard == "a1b1b2");
}

TEST_CASE("a dead process reports nothing") {
  Kernel kernel({});
  std::string heard;
  Absences absences(heard, "");
  const Observation observation(kernel.observers(), absences);
  Process& process = kernel.create_process("p");
  observe(process, events::Absence{"alive", ""});
  process.schedule_now(
      [](void* self, std::uint64_t) {
        Process& victim = *static_cast<Process*>(self);
        victim.kernel().kill(victim.id());
        observe(victim, events::Absence{" dead", ""});
        observe(victim.kernel(), events::Absence{" outside", ""});
      },
      &process);
  kernel.run_until(kernel.now() + 1);
  CHECK(heard == "alive outside");
}

TEST_CASE("every request is needed only while such an observer is attached") {
  Kernel kernel({});
  Follower follower;
  std::optional<Observation> observation(std::in_place, kernel.observers(), follower);
  CHECK(kernel.observers().need_every_request());
  observation.reset();
  CHECK_FALSE(kernel.observers().need_every_request());
}

}  // namespace wt::observer_test
