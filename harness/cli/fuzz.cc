// `wavetank fuzz`

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <thread>

#include "harness/cli/commands.h"
#include "harness/cli/fuzz_format.h"
#include "harness/cli/serve_messages.h"
#include "harness/core/journal/build_info.h"
#include "harness/core/journal/paths.h"
#include "harness/core/journal/text_file.h"
#include "harness/core/simulation/check_names.h"
#include "harness/core/text/text.h"
#include "harness/host/system/output_file.h"
#include "harness/host/system/this_process.h"
#include "harness/host/system/worker_pool.h"
#include "harness/replay/fuzzer/campaign.h"
#include "harness/replay/fuzzer/guide.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;
using fuzzer::Failure;
using fuzzer::Kind;
using std::chrono::steady_clock;

double seconds_since(steady_clock::time_point start) {
  return std::chrono::duration<double>(steady_clock::now() - start).count();
}

volatile std::sig_atomic_t asked_to_end = 0;  // the signal that did

// The first signal ends the search, and what was found is told; the second one ends the program at once.
void take_signal(int number) {
  asked_to_end = number;
  std::signal(SIGINT, SIG_DFL);
  std::signal(SIGTERM, SIG_DFL);
}

// How long the search may take, and what it finds made small: that ends when it has taken as long again, and
// soon after a signal.
class Patience {
 public:
  explicit Patience(std::int64_t limit_s) : limit_s_(limit_s > 0 ? static_cast<double>(limit_s) : kEver_s) {}

  bool is_over() const { return asked_to_end != 0 || seconds_since(began_) >= limit_s_; }
  // The search has come to its end.
  void begin_to_shrink() {
    ended_by_signal_ = asked_to_end != 0;
    if (ended_by_signal_) limit_s_ = kGrace_s;
    began_ = steady_clock::now();
  }
  bool can_shrink() const { return ended_by_signal_ ? seconds_since(began_) < limit_s_ : !is_over(); }

 private:
  static constexpr double kEver_s = 1e18;
  static constexpr double kGrace_s = 10;  // machines that are wanted for something else leave half a minute
  double limit_s_;
  bool ended_by_signal_ = false;
  steady_clock::time_point began_ = steady_clock::now();
};

// A line now and then on standard error: on a terminal it replaces the one before.
class ProgressLine {
 public:
  ProgressLine(std::uint64_t count, const Patience& patience) : count_(count), patience_(patience) {}

  // False when the time is over.
  bool show(const fuzzer::Progress& progress) {
    const double gone_s = seconds_since(start_);
    const bool over = patience_.is_over();
    const bool last = progress.done >= count_ || over;
    if (told_last_ || (gone_s - shown_s_ < (terminal_ ? 0.5 : 10.0) && !last)) return !over;
    told_last_ = last;
    shown_s_ = gone_s;
    const double rate = static_cast<double>(progress.done) / std::max(gone_s, 0.001);
    const double left_s = static_cast<double>(count_ - progress.done) / std::max(rate, 0.001);
    std::fprintf(stderr, "%s%llu of %llu runs, %.0f a second, %.0f s left, %zu kinds of failures%s",
                 terminal_ ? "\r" : "", static_cast<unsigned long long>(progress.done),
                 static_cast<unsigned long long>(count_), rate, left_s, progress.kinds,
                 terminal_ && !last ? "  " : "\n");
    return !over;
  }
  double gone_s() const { return seconds_since(start_); }

 private:
  std::uint64_t count_;
  const Patience& patience_;
  steady_clock::time_point start_ = steady_clock::now();
  double shown_s_ = 0;
  bool told_last_ = false;
  bool terminal_ = is_error_output_terminal();
};

const char* name_of(Kind kind) {
  switch (kind) {
    case Kind::missed:
      return "missed";
    case Kind::unsafe:
      return "unsafe";
    case Kind::stuck:
      return "stuck";
    case Kind::not_repeatable:
      return "not repeatable";
    case Kind::died:
      return "died";
  }
  return "?";
}

int exit_code_of(Kind kind) {
  switch (kind) {
    case Kind::missed:
      return kExitMissed;
    case Kind::unsafe:
      return kExitUnsafe;
    case Kind::stuck:
      return kExitStuck;
    case Kind::not_repeatable:
      return kExitDifference;
    case Kind::died:
      return kExitDied;
  }
  return kExitMissed;
}

// Which of all runs it is, whatever part of them is played here; of a random plan its seed.
std::uint64_t number_of(const Failure& failure, const FuzzArguments& arguments) {
  const std::uint64_t number = arguments.shard + failure.number * arguments.shards;
  return arguments.sweep ? number : arguments.first_seed + number;
}

// Where a file about a failure is kept. Makes its folder.
std::string place_of(const Failure& failure, const FuzzArguments& arguments, const char* ending) {
  const std::string& folder = arguments.out;
  std::string name = failure.check + "-" + std::to_string(number_of(failure, arguments)) + ending;
  std::replace_if(
      name.begin(), name.end(), [](char c) { return c == '/' || c == ' '; }, '_');
  std::error_code problem;
  std::filesystem::create_directories(to_path(folder), problem);
  return folder + "/" + name;
}

// Where its scenario is; empty when it cannot be written.
std::string keep(const Failure& failure, const fuzzer::Found& found, const FuzzArguments& arguments) {
  const std::string path = place_of(failure, arguments, ".textproto");
  const Status written = write_output(path, FileKind::scenario, Audience::everybody, found.text);
  if (!written.ok()) complain(printable(message_of(written)));
  return written.ok() ? path : std::string();
}

// The command that plays this one of `all` runs alone, on any machine. A guided plan goes on from others: it
// has none.
std::string command_for(const Failure& failure, std::uint64_t all, const FuzzArguments& arguments) {
  const std::string number = std::to_string(number_of(failure, arguments));
  if (arguments.guided) return "";
  if (!arguments.sweep)
    return "wavetank fuzz --seeds 1 --first " + number +
           (arguments.log_kind == "shared" ? "" : " --log-kind " + arguments.log_kind);
  return "wavetank fuzz --sweep --passes " + std::to_string(arguments.passes) +
         (arguments.workload.empty() ? "" : " --workload " + shell_quoted(arguments.workload)) + " --shard " +
         number + "/" + std::to_string(all);
}

void tell(const FuzzArguments& arguments, std::uint64_t all, const Failure& failure,
          const fuzzer::Found& found, const std::string& recording) {
  const std::string path = keep(failure, found, arguments);
  if (arguments.json) {
    json::object out;
    out["kind"] = name_of(failure.kind);
    out["check"] = failure.check;
    out["problem"] = found.problem;
    out["first"] = failure.label;
    out["times"] = failure.times;
    out["steps_before"] = found.steps_before;
    out["steps"] = found.steps;
    out["shrinking_runs"] = found.runs;
    out["file"] = path;
    if (found.recorded) out["recording"] = recording;
    if (found.recorded) out["resume"] = resume_command(recording);
    out["again"] = command_for(failure, all, arguments);
    out["format_version"] = kFuzzFormat;
    std::printf("%s\n", json::serialize(out).c_str());
    return;
  }
  std::printf("\nFOUND  %s (%s), in %llu runs, first with: %s\n", check_title(failure.check).c_str(),
              name_of(failure.kind), static_cast<unsigned long long>(failure.times), failure.label.c_str());
  for (const std::string& label : failure.others) std::printf("       also with: %s\n", label.c_str());
  std::printf("       %zu steps became %zu in %d runs:\n", found.steps_before, found.steps, found.runs);
  for (const scenario::StoryLine& line : found.story)
    std::printf("%12.3f  %s\n", static_cast<double>(line.at_ns) / 1e9, line.text.c_str());
  std::printf("  %s\n  %s\n", found.problem.c_str(),
              path.empty() ? "The scenario could not be written." : printable(path).c_str());
  if (!found.recorded) return;
  std::printf("  %s (for wavetank replay and report)\n  Inspect the cluster: %s\n",
              printable(recording).c_str(), resume_command(recording).c_str());
}

StatusOr<scenario::Scenario> workload_of(const FuzzArguments& arguments) {
  if (arguments.workload.empty()) return fuzzer::default_workload();
  const StatusOr<std::string> text = read_text_file(arguments.workload);
  if (!text.ok())
    return make_status(text.status().code(), " it cannot be read: " + std::string(message_of(text.status())));
  return scenario::parse_scenario(*text);
}

struct Runs {
  fuzzer::Trials trials;
  std::uint64_t count = 0;
};

fuzzer::Guide::Generator generator_of(const FuzzArguments& arguments) {
  return arguments.log_kind == "replicated" ? &fuzzer::replicated_trial : &fuzzer::random_trial;
}

Runs random_runs(const FuzzArguments& arguments, const fuzzer::Guide& guide) {
  const std::uint64_t first = arguments.first_seed;
  if (arguments.guided)
    return {[&guide](std::uint64_t number) { return guide.trial(number); }, arguments.seeds};
  const auto draw = generator_of(arguments);
  return {[first, draw](std::uint64_t number) { return draw(first + number); }, arguments.seeds};
}

// The runs of a workload, of which the first has no fault: what it shows is no fault's doing.
Runs runs_of(scenario::Scenario workload, fuzzer::Sweep sweep, decltype(&fuzzer::with_fault) inject) {
  if (!sweep.problem.empty())
    std::fprintf(stderr, "the workload fails without any fault, so none is tried: %s\n",
                 sweep.problem.c_str());
  const std::uint64_t count = sweep.faults.size() + 1;
  return {[workload = std::move(workload), faults = std::move(sweep.faults), inject](std::uint64_t number) {
            return number == 0 ? fuzzer::Trial{"no fault", workload} : inject(workload, faults[number - 1]);
          },
          count};
}

// A further built-in workload, for points that the main one cannot reach.
struct Supplement {
  scenario::Scenario workload;
  std::vector<std::string_view> points;  // It gets the faults of the points whose names contain one of these.
  std::string label_suffix;
};

std::vector<Supplement> supplements() {
  const std::vector<std::string_view> of_quorum = {"controller.quorum.", "controller.record."};
  return {{fuzzer::startup_workload(), {"activation."}, ""},
          {fuzzer::quorum_workload(false), of_quorum, ", with a quorum"},
          {fuzzer::quorum_workload(true), of_quorum, ", with a quorum and a replicated log"}};
}

StatusOr<Runs> with_request_runs(const Runs& runs, scenario::Scenario workload,
                                 const FuzzArguments& arguments, const fuzzer::Wanted& wanted) {
  auto listed = fuzzer::request_faults_of(workload, arguments.passes, wanted);
  if (!listed.ok()) return listed.status();
  const std::uint64_t count = runs.count + listed->size();
  return Runs{[runs, workload = std::move(workload), faults = *std::move(listed),
               may_disrupt = !arguments.workload.empty()](std::uint64_t number) {
                if (number < runs.count) return runs.trials(number);
                const fuzzer::RequestFault& fault = faults[number - runs.count];
                return fuzzer::with_request_fault(workload, fault, may_disrupt);
              },
              count};
}

StatusOr<Runs> sweep_runs(const FuzzArguments& arguments, scenario::Scenario workload,
                          const Patience& patience) {
  const auto wanted = [&patience] { return !patience.is_over(); };
  StatusOr<fuzzer::Sweep> sweep = fuzzer::sweep_of(workload, arguments.passes, wanted);
  if (!sweep.ok()) return sweep.status();
  std::vector<std::string> missed = sweep->unreached;
  // The steps of the built-in workloads must succeed under every fault.
  const auto inject = arguments.workload.empty() ? &fuzzer::with_fault : &fuzzer::with_disruption;
  const bool fails_anyway = !sweep->problem.empty();
  Runs runs = runs_of(workload, *std::move(sweep), inject);
  for (Supplement& supplement : arguments.workload.empty() ? supplements() : std::vector<Supplement>()) {
    StatusOr<fuzzer::Sweep> part = fuzzer::sweep_of(supplement.workload, arguments.passes, wanted);
    if (!part.ok()) return part.status();
    std::erase_if(part->faults, [&supplement](const faults::Fault& fault) {
      return std::ranges::none_of(supplement.points, [&fault](std::string_view text) {
        return fault.point.find(text) != std::string::npos;
      });
    });
    for (const faults::Fault& fault : part->faults) std::erase(missed, fault.point);
    const Runs more = runs_of(std::move(supplement.workload), *std::move(part), inject);
    runs = {[runs, more, suffix = supplement.label_suffix](std::uint64_t number) {
              if (number < runs.count) return runs.trials(number);
              fuzzer::Trial trial = more.trials(number - runs.count);
              trial.label += suffix;
              return trial;
            },
            runs.count + more.count};
  }
  std::string unreached;
  for (const std::string& point : missed) unreached += (unreached.empty() ? "" : ", ") + point;
  if (!unreached.empty()) std::fprintf(stderr, "the workload never passes %s\n", unreached.c_str());
  if (fails_anyway) return runs;
  return with_request_runs(runs, std::move(workload), arguments, wanted);
}

// The runs of one machine of many.
Runs part_of(Runs all, const FuzzArguments& arguments) {
  const std::uint64_t first = arguments.shard;
  const std::uint64_t step = arguments.shards;
  const std::uint64_t count = all.count > first ? (all.count - first - 1) / step + 1 : 0;
  return {[trials = std::move(all.trials), first, step](std::uint64_t number) {
            return trials(first + number * step);
          },
          count};
}

void sum_up(const FuzzArguments& arguments, const fuzzer::Report& report, std::uint64_t planned,
            double gone_s) {
  const double rate = static_cast<double>(report.progress.done) / std::max(gone_s, 0.001);
  std::map<std::string, std::uint64_t> gaps;
  for (const auto& [gap, runs] : report.gaps) gaps.emplace(clients::gap_name(gap).id, runs);
  if (arguments.json) {
    json::object out;
    out["runs"] = report.progress.done;
    out["planned"] = planned;
    out["sweep"] = arguments.sweep;
    out["log_kind"] = arguments.log_kind;
    out["first"] = arguments.first_seed;
    out["shard"] = arguments.shard;
    out["shards"] = arguments.shards;
    out["events"] = report.progress.events;
    out["seconds"] = gone_s;
    out["hash"] = std::to_string(report.hash);
    out["kinds"] = report.failures.size();
    if (arguments.guided) out["situations"] = report.situations;
    if (report.disrupted > 0) out["disrupted"] = report.disrupted;
    out["judged_in_part"] = report.judged_in_part;
    out["gaps"] = json::object(gaps.begin(), gaps.end());
    out["coincidences"] = json::object(report.coincidences.begin(), report.coincidences.end());
    out["takeovers"] = json::object(report.takeovers.begin(), report.takeovers.end());
    out["probes"] = Probe::all().size();
    json::array& unreached = out["unreached_probes"].emplace_array();
    for (const std::string_view name : report.unreached_probes)
      unreached.emplace_back(cluster::json_view(name));
    out["format_version"] = kFuzzFormat;
    out["version"] = code_version();
    std::printf("%s\n", json::serialize(out).c_str());
    return;
  }
  std::printf(
      "%llu of %llu runs, 1 in %llu repeated, in %.1f s: %.0f a second; %zu kinds of failures; hash "
      "%016llx\n",
      static_cast<unsigned long long>(report.progress.done), static_cast<unsigned long long>(planned),
      static_cast<unsigned long long>(arguments.twice_every), gone_s, rate, report.failures.size(),
      static_cast<unsigned long long>(report.hash));
  if (report.disrupted > 0)
    std::printf("In %s, the fault made a step fail or time out, so not every expectation was checked.\n",
                counted(static_cast<std::int64_t>(report.disrupted), "run").c_str());
  print_gaps(report.judged_in_part, report.progress.done, gaps);
  if (arguments.guided) std::printf("%zu situations were seen\n", report.situations);
  // The probes concern the cluster's code, and say nothing about a user's workload.
  if (!arguments.workload.empty()) return;
  print_probes(Probe::all().size(),
               std::vector<std::string>(report.unreached_probes.begin(), report.unreached_probes.end()));
  print_pairs(report.coincidences.size(), report.takeovers.size());
}

// So end containers whose machine is wanted for something else. Anything up to 7 would mean that this part is
// done.
int exit_code(int code) {
  return asked_to_end == SIGTERM ? 128 + SIGTERM : code;
}

// Tells why runs were not played.
int exit_code_without(const Status& played) {
  std::fprintf(stderr, "wavetank: %s\n", std::string(message_of(played)).c_str());
  return exit_code(kExitDamaged);
}

}  // namespace

void print_gaps(std::uint64_t judged_in_part, std::uint64_t runs,
                const std::map<std::string, std::uint64_t>& runs_by_gap) {
  if (runs_by_gap.empty()) return;
  if (judged_in_part > 0) {
    std::printf("%llu of %s passed, but %s judged only in part, because an anomaly was allowed.\n",
                static_cast<unsigned long long>(judged_in_part),
                counted(static_cast<std::int64_t>(runs), "run").c_str(),
                judged_in_part == 1 ? "was" : "were");
  }
  std::printf("Some check was left out in so many runs:\n");
  for (const auto& [id, count] : runs_by_gap) {
    const auto* const known = std::ranges::find(clients::kGapNames, id, &clients::GapName::id);
    const std::string reason(known == clients::kGapNames.end() ? printable(id) : known->reason);
    std::printf("%9llu  %s\n", static_cast<unsigned long long>(count), reason.c_str());
  }
}

void print_pairs(std::size_t coincidences, std::size_t takeovers) {
  for (const auto& [pairs, parts] :
       {std::pair(coincidences, "an unfinished operation and a fault or command on its partition"),
        std::pair(takeovers, "a command and a takeover by another client or leader")}) {
    if (pairs == 0) continue;
    std::fprintf(stderr, "%s of %s %s reached\n", counted(static_cast<std::int64_t>(pairs), "pair").c_str(),
                 parts, pairs == 1 ? "was" : "were");
  }
}

void print_probes(std::size_t probes, const std::vector<std::string>& unreached) {
  std::string names;
  for (const std::string& name : unreached)
    (names += names.empty() ? "; no run reached " : ", ") += printable(name);
  std::fflush(stdout);
  std::fprintf(stderr, "%zu of %zu probes were reached%s\n", probes - unreached.size(), probes,
               names.c_str());
}

int fuzz(const FuzzArguments& arguments) {
  std::signal(SIGINT, take_signal);
  std::signal(SIGTERM, take_signal);
  StatusOr<scenario::Scenario> workload = workload_of(arguments);
  if (!workload.ok()) {
    std::fprintf(stderr, "%s:%s\n", printable(arguments.workload).c_str(),
                 printable_lines(message_of(workload.status())).c_str());
    return kExitDamaged;
  }
  Patience patience(arguments.time_s);
  fuzzer::Guide guide(arguments.first_seed, generator_of(arguments));
  StatusOr<Runs> all =
      arguments.sweep ? sweep_runs(arguments, std::move(*workload), patience) : random_runs(arguments, guide);
  if (!all.ok()) return exit_code_without(all.status());
  const std::uint64_t all_count = all->count;
  const Runs runs = part_of(std::move(*all), arguments);
  fuzzer::CampaignOptions options;
  options.count = runs.count;
  options.jobs = arguments.jobs > 0 ? arguments.jobs
                                    : static_cast<int>(std::max(1U, std::thread::hardware_concurrency()));
  if (arguments.jobs > 1 && !WorkerPool::is_available())
    std::fputs(
        "wavetank: warning: --jobs has no effect on Windows, which cannot fork. Run each --shard side by "
        "side.\n",
        stderr);
  options.twice_every = arguments.twice_every;
  ProgressLine progress(options.count, patience);
  options.on_progress = [&](const fuzzer::Progress& now) {
    return progress.show(now) && !(arguments.stop && now.kinds > 0);
  };
  if (arguments.guided) options.guide = &guide;
  const fuzzer::Report report = fuzzer::run_campaign(runs.trials, options);
  const double gone_s = progress.gone_s();
  patience.begin_to_shrink();
  // Whoever is tired of waiting gets the others as they were found.
  const auto wanted = [&patience] { return patience.can_shrink(); };
  int code = 0;
  for (const Failure& failure : report.failures) {
    const std::string recording = place_of(failure, arguments, ".wtj");
    const int most_runs = wanted() ? arguments.shrinking_runs : 0;
    tell(arguments, all_count, failure,
         fuzzer::examine(failure, runs.trials(failure.number), most_runs, wanted, recording), recording);
    code = std::max(code, exit_code_of(failure.kind));
  }
  sum_up(arguments, report, runs.count, gone_s);
  if (!report.played.ok()) return std::max(code, exit_code_without(report.played));
  if (report.progress.done == 0 && runs.count > 0)
    return exit_code_without(make_status(StatusCode::kCancelled, "No run has come to its end in this time."));
  return exit_code(code);
}

}  // namespace wt::harness::cli
