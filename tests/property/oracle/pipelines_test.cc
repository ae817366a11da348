// Generated pipelines meet a crash at each of their steps and a refusal at each of their writes. The oracle
// must report exactly the runs whose final effects are wrong.
#include <algorithm>
#include <utility>

#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::pipelines {
namespace {

enum class Bug : std::uint8_t {
  none,
  early_commit,
  state_in_memory,
  double_insert,
  ignored_refusal,
  empty_dead_letter,
  early_retry_commit
};

// The first service may keep a sum. The last one may have a retry topic and a database.
struct Design {
  Bug bug = Bug::none;
  int services = 1;
  int faulty_service = 0;
  int orders = 3;
  bool sums = false, retries = false, has_database = false, has_dead_letters = false,
       reports_progress = false, has_one_key = false;

  Design(std::uint64_t seed, Bug planted) : bug(planted) {
    RandomStream random(seed);
    services += static_cast<int>(random.below(3));
    orders += static_cast<int>(random.below(2));
    for (bool* feature : {&sums, &retries, &has_database, &has_dead_letters, &reports_progress, &has_one_key})
      *feature = random.below(2) == 1;
    faulty_service = static_cast<int>(random.below(static_cast<std::uint64_t>(services)));
    sums |= bug == Bug::state_in_memory;
    retries |= bug == Bug::early_retry_commit;
    has_database |= bug == Bug::double_insert;
    has_dead_letters |= bug == Bug::empty_dead_letter;
    if (bug == Bug::ignored_refusal || bug == Bug::empty_dead_letter)
      has_database = has_database && faulty_service + 1 < services;
  }
};

class Pipeline : public Script {
 public:
  // The fault comes at that step, counted from 1.
  Pipeline(const Design& design, int fault_at, bool refuses, const std::string& left_out = "")
      : design_(design), steps_left_(fault_at), refuses_(refuses) {
    static TimeNs start_ns = 1'790'000'000 * kSecond_ns;
    history.wall_start_ns = start_ns += kMinute_ns;
    history.processes.erase(kService);
    for (int order = 1; order <= design.orders; ++order) {
      const std::string value = "order-" + std::to_string(order);
      if (value != left_out)
        write(kTest, "t0", design.has_one_key ? "all" : "k" + std::to_string(order), value);
    }
    for (; service_ < design.services; ++service_) {
      start(100 * (service_ + 1));
      consume("t" + std::to_string(service_));
      if (is_last() && design.retries) consume("again");
    }
    history.end_ns += kMinute_ns;
    history.wall_end_ns = history.wall_start_ns + history.end_ns;
  }

  bool has_struck() const { return steps_left_ <= 0; }
  Observation observed() const {
    CheckOutput output;
    for (const std::string& row : results_) output.text += row + "\n";
    return {history, {}, design_.has_database ? std::optional(output) : std::nullopt};
  }
  bool ends_like(const Pipeline& calm) const {
    std::multiset<std::string> due = calm.results_;
    std::erase_if(
        due, [this](const std::string& result) { return !parked_.empty() && result.starts_with(parked_); });
    return results_ == due;
  }

 private:
  struct Crash {};

  bool is_last() const { return service_ + 1 == design_.services; }
  bool has(Bug bug) const { return design_.bug == bug && service_ == design_.faulty_service; }

  void start(int pid) {
    pid_ = history.processes[pid].declared_main = pid;
    history.processes[pid].arguments = {"service-" + std::to_string(service_)};
    history.processes[pid].replacement = pid % 100 != 0;
    remembered_sum_ = 0;
  }

  void step() {
    if (!refuses_ && --steps_left_ == 0) throw Crash();
  }

  void consume(const std::string& topic) {
    for (std::int64_t next = 0; read(pid_, topic, next), next < ends[topic];) {
      const WrittenRecord record =
          *std::ranges::find(history.records, RecordPosition{topic, 0, next}, &WrittenRecord::at);
      const bool early = topic == "again" ? design_.bug == Bug::early_retry_commit : has(Bug::early_commit);
      try {
        if (early) commit(pid_, topic, ++next);
        handle(record);
        step();
        if (!early) commit(pid_, topic, ++next);
      } catch (const Crash&) {
        history.changes.push_back({history.end_ns, ProcessChange::Kind::killed, pid_});
        start(pid_ + 1);
        history.changes.push_back({history.end_ns, ProcessChange::Kind::started, pid_});
      }
    }
  }

  void handle(const WrittenRecord& record) {
    std::string value = record.value->substr(0, record.value->find(" at "));
    const int order = value[6] - '0';
    if (record.at.topic == "t0" && design_.sums) {
      remembered_sum_ += order;
      value += " sum " + std::to_string(design_.bug == Bug::state_in_memory ? remembered_sum_
                                                                            : order * (order + 1) / 2);
    }
    if (record.at.topic == "t0" && design_.reports_progress)
      write(pid_, "progress", *record.key, "saw " + *record.value);
    const bool is_busy = is_last() && design_.retries && order == 2 && !std::exchange(was_busy_, true);
    step();
    if (is_busy) return (void)send("again", record, value);
    if (!(is_last() && design_.has_database) && !send("t" + std::to_string(service_ + 1), record, value))
      return;
    if (is_last() && (design_.bug == Bug::double_insert || !results_.contains(value))) results_.insert(value);
  }

  bool send(const std::string& topic, const WrittenRecord& cause, const std::string& value) {
    const std::string stamped = value + " at " + std::to_string(history.wall_start_ns + history.end_ns);
    if (refuses_ && --steps_left_ == 0) {
      history.hit_records.push_back(write(pid_, topic, *cause.key, stamped));
      history.records.pop_back();
      --ends[topic];
      history.requests.back().hit = true;
      if (has(Bug::ignored_refusal)) return false;
      if (design_.has_dead_letters) {
        write(pid_, "parked", *cause.key, has(Bug::empty_dead_letter) ? "failed" : "failed: " + *cause.value);
        if (!has(Bug::empty_dead_letter)) parked_ = value.substr(0, 7);
        return false;
      }
    }
    write(pid_, topic, *cause.key, stamped);
    return true;
  }

  Design design_;
  int steps_left_;
  bool refuses_;
  int service_ = 0, pid_ = 0, remembered_sum_ = 0;
  bool was_busy_ = false;
  std::string parked_;
  std::multiset<std::string> results_;
};

// Returns how many runs were reported.
int explore_design(const Design& design) {
  const Pipeline calm(design, 0, false);
  Promises promises;
  // A record that takes the retry topic is overtaken by the others of its key.
  if (design.retries && design.has_one_key)
    promises.all.push_back(
        {.topic = "t" + std::to_string(design.services), .allow = {VerdictKind::reordered}});
  const Baseline baseline = measure({{calm.observed(), Pipeline(design, 0, false).observed()}}, promises);
  REQUIRE(baseline.doubts.empty());
  int reported = 0;
  for (const bool refuses : {false, true}) {
    const FaultFacts faults{.count = 1, .struck_ns = 0, .refuses = refuses};
    for (int step = 1;; ++step) {
      const Pipeline run(design, step, refuses);
      if (!run.has_struck()) break;
      Judgement result = judge(baseline, run.observed(), faults);
      if (!result.wants_run_without.empty()) {
        const Observation without =
            Pipeline(design, 0, false, *result.wants_run_without.front().value).observed();
        result = judge(baseline, run.observed(), faults, &without);
      }
      // Only the user knows that a record in the service's own topic is a retry, which may be left out.
      if (result.verdict.kind == VerdictKind::lost && result.verdict.topic == "again" &&
          run.ends_like(calm)) {
        REQUIRE(result.proposals.size() == 1);
        Promises more = promises;
        more.all.push_back(result.proposals.front().promise);
        result = judge(measure(*baseline.runs, more), run.observed(), faults);
      }
      const Verdict& verdict = result.verdict;
      CAPTURE(refuses, step, name_of(verdict), verdict.sentence);
      REQUIRE((run.ends_like(calm) ? is_survival(verdict.kind) : is_failure(verdict.kind)));
      reported += is_failure(verdict.kind) ? 1 : 0;
    }
  }
  return reported;
}

TEST_CASE("The oracle reports every faulty pipeline and no correct one") {
  for (const std::uint64_t seed : wt::test::drawn_seeds(6)) {
    for (int bug = 0; bug <= static_cast<int>(Bug::early_retry_commit); ++bug) {
      const Design design(seed, static_cast<Bug>(bug));
      CAPTURE(seed, bug, design.services, design.sums, design.retries, design.has_database,
              design.has_one_key);
      REQUIRE((explore_design(design) > 0) == (design.bug != Bug::none));
    }
  }
}

}  // namespace
}  // namespace wt::harness::oracle::test::pipelines
