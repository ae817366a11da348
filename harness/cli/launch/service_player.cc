#include "harness/cli/launch/service_player.h"

#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <unistd.h>

#include <filesystem>

#include "harness/campaign/process_api/supervised_processes.h"
#include "harness/campaign/run_port.h"
#include "harness/check/oracle/serial_ids.h"
#include "harness/cli/launch/command_name.h"
#include "harness/cli/launch/outside_check.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/process/supervisor/shared_lines.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::launch {
namespace {

namespace ws = wavetank::sim;

constexpr std::chrono::milliseconds kSlowPause(3000);

ws::RunImpl& current_run() {
  return wavetank::detail::RunPort::current()->run_impl();
}

}  // namespace

// A service gets explore's environment, except for what the simulation or a shell sets.
ServicePlayer::ServicePlayer(ServiceSetup setup, std::string folder, const search::Settings& settings)
    : setup_(std::move(setup)),
      folder_(std::move(folder)),
      settings_(settings),
      sandbox_{folder_, std::filesystem::current_path(), setup_.outside_paths, setup_.is_isolated} {
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::pair<std::string, std::string> entry = absl::StrSplit(*variable, absl::MaxSplits('=', 1));
    setup_.options.environment.insert(entry);
  }
  for (const char* name : {"_", "PWD", "OLDPWD", "SHLVL", "TMPDIR", "LD_PRELOAD", "KAFKA_BOOTSTRAP_SERVERS",
                           "SPRING_KAFKA_BOOTSTRAP_SERVERS", "PULSAR_SERVICE_URL", "PULSAR_ADMIN_URL",
                           "SCHEMA_REGISTRY_URL", "WAVETANK_EXPLORE_OPTIONS"})
    setup_.options.environment.erase(name);
  for (const char* name : {"PGHOST", "PGHOSTADDR", "PGPORT", "PGSERVICE", "PGSSLMODE"}) {
    if (setup_.postgres) setup_.options.environment.erase(name);
  }
  // Otherwise each `npm start` would change files in the user's home folder, and so get an early snapshot.
  setup_.options.environment.try_emplace("npm_config_logs_max", "0");
  setup_.options.environment.try_emplace("npm_config_update_notifier", "false");
  const auto add_name = [this](std::string name) {
    if (std::ranges::count(names_, name) > 0 || (setup_.postgres && name == process::Postgres::kName))
      name += "-" + std::to_string(names_.size() + 1);
    return names_.emplace_back(std::move(name));
  };
  for (const std::string& command : setup_.services) add_name(name_of_command(command));
  peers_ = {.postgres = setup_.postgres, .process = setup_.options};
  for (const std::string& command : setup_.peers)
    peers_.servers.push_back({add_name(name_of_command(command)), shell_command(command)});
  for (const std::string& command : setup_.preparations) peers_.prepare.push_back(shell_command(command));
}

// All processes share the first service's folder as WAVETANK_RUN_DIR.
std::vector<std::string> ServicePlayer::shell_command(const std::string& script) const {
  return {"/bin/sh", "-c",
          "export WAVETANK_RUN_DIR=/wavetank/" + shell_quoted(names_.front()) + "; cd " +
              shell_quoted(std::filesystem::current_path().string()) + " || exit; " + script};
}

// Each number needs a snapshot of its own, which only the state of an outside peer is worth.
std::size_t ServicePlayer::number_of(std::size_t run) const {
  return setup_.options.outside_ports.empty() ? 0 : run;
}

search::Played ServicePlayer::play(const search::Script& script) {
  if (!player_) {
    shared_ = ws::SharedProcesses::borrow(setup_.campaign);
    shared_->has_oracle = true;
    shared_->sandbox = sandbox_;
    shared_->ports = setup_.ports;
    player_.emplace(
        setup_.campaign, [this](ws::Run& run) { serve(run); }, *shared_, settings_);
  }
  search::Played played = player_->play(script);
  if (played.remarks.has_missed_checkpoint && played.remarks.cut == process::Cut::none) {
    search::Script whole = script;
    whole.fault_times_ns.clear();
    played = player_->play(whole);
  }
  for (const std::string& warning : played.remarks.warnings)
    process::SharedLines(sandbox_.warnings()).add(warning);
  return played;
}

void ServicePlayer::deliver_logs() const {
  process::deliver_logs(sandbox_);
}

bool ServicePlayer::has_logs() const {
  std::error_code ignored;
  return std::filesystem::exists(sandbox_.logs(), ignored) &&
         !std::filesystem::is_empty(sandbox_.logs(), ignored);
}

bool ServicePlayer::shares_outside() const {
  return !setup_.options.outside_ports.empty() || !setup_.outside_paths.empty() || has_logs() ||
         setup_.checks_outside;
}

std::vector<std::string> ServicePlayer::new_warnings() {
  constexpr std::size_t kMostNamed = 8;
  const auto news_of = [this](const std::set<std::string>& lines) {
    std::vector<std::string> news;
    std::ranges::copy_if(lines, back_inserter(news),
                         [this](const std::string& line) { return told_.insert(line).second; });
    return news;
  };
  std::vector<std::string> warnings = news_of(process::SharedLines(sandbox_.warnings()).all());
  std::vector<std::string> paths = news_of(process::SharedLines(sandbox_.dropped_paths()).all());
  // The folder of a log is really made.
  std::erase_if(paths, [this](const std::string& path) {
    std::error_code ignored;
    return std::filesystem::is_symlink(sandbox_.logs() + path, ignored) &&
           (std::filesystem::exists(path, ignored) ||
            std::filesystem::is_directory(sandbox_.spool() + path, ignored));
  });
  if (paths.empty()) return warnings;
  const bool has_more = paths.size() > kMostNamed;
  // Many files of one folder must not crowd out the other places.
  const auto are_siblings = [](const std::filesystem::path& one, const std::filesystem::path& other) {
    return one.parent_path() == other.parent_path();
  };
  if (has_more) paths.erase(std::unique(paths.begin(), paths.end(), are_siblings), paths.end());
  paths.resize(std::min(paths.size(), kMostNamed));
  warnings.push_back("The changes to '" + printable(absl::StrJoin(paths, "', '")) +
                     (has_more ? "' and further paths" : "'") +
                     " were private to their runs, and are dropped. --outside-path lets a path through.");
  return warnings;
}

std::string ServicePlayer::own_folder() const {
  std::string folder = folder_ + "/job-" + std::to_string(::getpid());
  std::filesystem::create_directories(folder + "/files");
  return folder;
}

void ServicePlayer::load_input(wavetank::Cluster& cluster) const {
  wavetank::detail::ClusterImpl::of(cluster).session().share_printed_warnings(
      shared_->printed_cluster_warnings);
  // The new topics need a moment to get their leaders.
  cluster.advance(std::chrono::milliseconds(500));
  for (const std::string& file : setup_.input) cluster.load(file, {true});
}

// A cluster of its own brings any input into one form, with the timestamps that it has in the other runs.
const std::string& ServicePlayer::dumped_input(const search::Script& script, wavetank::TimePoint date) {
  if (dumped_.first == date) return dumped_.second;
  wavetank::Cluster cluster =
      wavetank::detail::ClusterImpl::starting_at(player_->options_of(script, false), date);
  load_input(cluster);
  const std::string path = own_folder() + "/input.jsonl";
  cluster.dump(path);
  dumped_ = {date, search::read_file(path)};
  return dumped_.second;
}

std::list<ws::Process> ServicePlayer::start_services(ws::Run& run, std::size_t number) const {
  ws::ProcessOptions options = setup_.options;
  options.environment["WAVETANK_RUN"] = std::to_string(number);
  std::list<ws::Process> processes;
  for (std::size_t i = 0; i < setup_.services.size(); ++i)
    processes.emplace_back(run, names_[i], shell_command(setup_.services[i]), options);
  return processes;
}

void ServicePlayer::load_stage(ws::Run& run, const std::string& stage) const {
  const std::string path = own_folder() + "/stage.jsonl";
  for (const std::string& part :
       current_run().script().has_single_entries ? split_at_records(stage) : std::vector{stage}) {
    search::write_file(path, part);
    run.cluster().load(path);
  }
}

void ServicePlayer::await_readiness(ws::Run& run, const ws::ProcessOptions& options) const {
  constexpr int kMostAttempts = 60;
  constexpr std::chrono::seconds kLongestAttempt(5);
  ws::Process::wait_until_ready(run);
  for (int attempt = 1; !setup_.ready.empty(); ++attempt) {
    ws::Process ready(run, "ready", shell_command(setup_.ready), options);
    ws::supervisor_of(current_run())->mark_test("ready");
    if (ready.wait(kLongestAttempt) == 0) return;
    run.expect(attempt < kMostAttempts, "liveness.service",
               "The command of --ready has failed or taken over 5 s, " + std::to_string(attempt) + " times.");
    (void)ws::Process::wait_until(
        run, [] { return false; }, std::chrono::seconds(2));
  }
}

// The pause is well below the delay of a failing request, so that further ones follow it. During an outage
// the rest of the records is spread out, and each waits for a leader as its producer would.
void ServicePlayer::let_flow(ws::Run& run, const Stage& stage, TimeNs& outage_seen_ns) const {
  constexpr std::chrono::milliseconds kPause(50);
  ws::RunImpl& impl = current_run();
  const TimeNs now_ns = impl.port().now_ns();
  if (now_ns < ws::supervisor_of(impl)->length().outage_end_ns())
    outage_seen_ns = std::min(outage_seen_ns, now_ns);
  const bool is_slow = now_ns - faults::kQueueing_ms * kMillisecond_ns > outage_seen_ns;
  (void)ws::Process::wait_until(
      run, [] { return false; }, is_slow ? kSlowPause : kPause);
  const auto is_loaded = [&] {
    const wavetank::Partition partition = run.cluster().partition(stage.first.topic, stage.first.partition);
    if (!partition.writable || partition.leo > stage.first.offset) return partition.writable;
    try {
      load_stage(run, stage.dump);
    } catch (const wavetank::Error&) {
      return false;  // The leader has failed meanwhile.
    }
    return true;
  };
  if (!ws::Process::wait_until(run, is_loaded, std::chrono::nanoseconds(process::RunLength::kLongestWait_ns)))
    load_stage(run, stage.dump);  // Its error says why.
}

// Gives the services the input that comes after their start: the later stages, and the test.
void ServicePlayer::feed(ws::Run& run, const std::vector<Stage>& stages, std::size_t number) const {
  const search::Script& script = current_run().script();
  // Several steps of the usual schedule fall into a restart.
  const auto pause =
      script.schedule == search::Script::Schedule::usual ? std::chrono::milliseconds(700) : kSlowPause;
  ws::ProcessOptions options = setup_.options;
  options.environment["WAVETANK_RUN"] = std::to_string(number);
  options.faults = ws::ProcessFaults::none();
  options.restarts = false;
  const bool awaits_readiness =
      !script.late_topics.empty() || !setup_.test.empty() || script.trial.has_flowing_input;
  if (awaits_readiness) await_readiness(run, options);
  TimeNs outage_seen_ns = kNever_ns;
  for (std::size_t stage = 1; stage < stages.size(); ++stage) {
    if (script.trial.has_flowing_input) {
      let_flow(run, stages[stage], outage_seen_ns);
      continue;
    }
    const std::chrono::nanoseconds start(stage == 1 && !awaits_readiness ? script.pace->start_ns : 0);
    (void)ws::Process::wait_until(
        run, [] { return false; }, start + pause);
    load_stage(run, stages[stage].dump);
  }
  if (!setup_.test.empty()) ws::Process::run_test(run, shell_command(setup_.test), options);
}

void ServicePlayer::add_partitions(ws::Run& run, const std::string& stage) const {
  ws::Process::wait_until_ready(run);
  load_stage(run, stage);
  for (const faults::Fault& fault : current_run().script().trial.faults) {
    if (fault.kind == faults::Kind::added_partition) current_run().strike(fault);
  }
  (void)ws::Process::wait_until(
      run, [] { return false; },
      std::chrono::milliseconds(faults::row_of(faults::Kind::added_partition).delay_ms));

  const auto partitions_in = [](const search::History& history) {
    std::set<std::pair<std::string, std::int32_t>> partitions;
    for (const search::Delivery& one : history.deliveries) partitions.emplace(one.at.topic, one.at.partition);
    return partitions;
  };
  const auto usual = partitions_in(current_run().script().baseline->first());
  (void)ws::Process::wait_until(
      run, [&] { return !std::ranges::includes(usual, partitions_in(current_run().history_so_far())); },
      std::chrono::nanoseconds(process::RunLength::kSlowestRefresh_ns));
}

void ServicePlayer::release_input(ws::Run& run, const std::string& stage) const {
  ws::RunImpl& impl = current_run();
  if (impl.elapsed_ns() < impl.script().release_ns)
    impl.sleep_until(impl.epoch_ns() + impl.script().release_ns);
  impl.note_release();
  load_stage(run, stage);
  ws::supervisor_of(impl)->note_activity();
  ws::Process::settle(run);
}

void ServicePlayer::serve(ws::Run& run) {
  ws::RunImpl& impl = current_run();
  const search::Script& script = impl.script();
  const std::vector<search::InputChange> changes = input_changes(*script.baseline, script.trial);
  const bool is_staged =
      has_input_file() && (!changes.empty() || script.schedule != search::Script::Schedule::usual ||
                           !script.without.empty() || !script.held.empty() || script.has_single_entries ||
                           !script.late_topics.empty() || script.trial.has_flowing_input);
  const wavetank::TimePoint date = run.cluster().now() - std::chrono::nanoseconds(impl.elapsed_ns());
  const auto [stages, new_partitions, held] =
      is_staged ? staged_input(dumped_input(script, date), script, changes) : StagedInput();
  if (is_staged) {
    impl.note_staged_input();
    run.cluster().advance(std::chrono::milliseconds(500));
    load_stage(run, stages.front().dump);
  } else {
    load_input(run.cluster());
  }
  for (const search::InputChange& change : changes) {
    if (change.fault.kind != faults::Kind::added_partition) impl.strike(change.fault);
  }
  ws::PeerGroup peers(impl, peers_, names_.front());
  peers.start();
  using Ids = oracle::SerialIds;
  if (script.shifts_sequences)
    peers.check(process::Postgres::sequence_shift(Ids::kShifted, Ids::kRangeWidth, Ids::kRanges));
  const std::size_t number = number_of(script.run);
  const std::list<ws::Process> processes = start_services(run, number);
  std::exception_ptr ending;
  try {
    feed(run, stages, number);
    if (!new_partitions.empty()) add_partitions(run, new_partitions);
    ws::Process::settle(run);
    if (!held.empty()) release_input(run, held);
  } catch (...) {
    ending = std::current_exception();  // The run is judged as far as it got.
  }
  if (!setup_.check.empty() && !settings_.is_interrupted()) {
    if (setup_.checks_outside) {
      ws::supervisor_of(impl)->spool_logs();
      deliver_logs();
      impl.set_check(check(impl.cluster(), number, processes.front().folder()));
    }
    if (!setup_.checks_outside && !impl.failed()) impl.set_check(check_inside(impl, peers, number));
  }
  if (ending) std::rethrow_exception(ending);
}

search::CheckOutput ServicePlayer::check_inside(ws::RunImpl& run, ws::PeerGroup& peers,
                                                std::size_t number) const {
  const std::string records = "/" WT_SCRATCH_FOLDER "/.records.jsonl";
  run.take_processes();
  try {
    run.cluster().dump(ws::supervisor_of(run)->folder() + records);
  } catch (const wavetank::Error& error) {
    return {1, "", std::string("The run's records cannot be dumped. ") + error.what()};
  }
  search::CheckOutput output =
      peers.check(shell_command(setup_.check),
                  {{"WAVETANK_CONTROL", "http://127.0.0.1:" + std::to_string(process::kAbsentControlPort)},
                   {"WAVETANK_RUN", std::to_string(number)},
                   {"WAVETANK_RECORDS", WT_RUN_FOLDER + records}});
  for (const process::Instance& instance : ws::supervisor_of(run)->instances()) {
    if (instance.service_name != "the check" || instance.refused_ports.empty()) continue;
    const std::string hint =
        instance.refused_ports.contains(process::kAbsentControlPort)
            ? "The check calls the control API, which it has only with --outside-check. WAVETANK_RECORDS "
              "names a dump of the run."
            : absl::StrCat(
                  "The check calls port ", *instance.refused_ports.begin(),
                  ", where the simulation has no server. --outside-port lets it reach the real one, and "
                  "--outside-check runs it on the machine.");
    process::SharedLines(sandbox_.warnings()).add(hint);
    if (output.exit_code != 0)
      absl::StrAppend(&output.errors, output.errors.ends_with('\n') ? "" : "\n", hint);
  }
  return output;
}

// The check runs in real time, beside a cluster that has loaded the run's data.
search::CheckOutput ServicePlayer::check(wavetank::Cluster& cluster, std::size_t number,
                                         const std::string& run_dir) const {
  const std::string folder = own_folder();
  const std::string records = folder + "/records.jsonl";
  try {
    cluster.dump(records);
  } catch (const wavetank::Error& error) {
    return {1, "", std::string("The run's records cannot be dumped. ") + error.what()};
  }
  std::vector<std::string> serve = setup_.serve_options;
  serve.insert(serve.end(), {"--set", "log.retention.ms=-1", "--load", records});
  return run_check(setup_.check, folder, serve,
                   {"WAVETANK_RUN=" + std::to_string(number), "WAVETANK_RUN_DIR=" + run_dir,
                    "WAVETANK_RECORDS=" + records});
}

std::optional<search::CheckOutput> ServicePlayer::check_without_work(std::size_t run) {
  const search::Script script{{.seed = settings_.seed}};
  if (!setup_.checks_outside || !peers_.prepare.empty()) {
    const auto check_alone = [&](ws::Run& alone) {
      ws::RunImpl& impl = current_run();
      load_input(alone.cluster());
      ws::PeerGroup peers(impl, peers_, names_.front());
      peers.start();
      const std::string run_dir = ws::supervisor_of(impl)->folder() + "/" + names_.front();
      impl.set_check(setup_.checks_outside ? check(impl.cluster(), number_of(run), run_dir)
                                           : check_inside(impl, peers, number_of(run)));
    };
    return ws::FunctionPlayer(setup_.campaign, check_alone, *shared_, settings_)
        .play_once(search::script_of(script.trial, settings_), false)
        .check;
  }
  wavetank::Cluster cluster(player_->options_of(script, false));
  load_input(cluster);
  return check(cluster, number_of(run), own_folder() + "/files");
}

}  // namespace wt::harness::launch
