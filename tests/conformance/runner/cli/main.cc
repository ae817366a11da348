// conformance: asks a cluster what the rows ask, and says where its answers differ.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <functional>
#include <random>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "sim/network/http_server.h"
#include "tests/conformance/pulsar/run_commands.h"
#include "tests/conformance/runner/differences.h"
#include "tests/conformance/runner/matrix.h"
#include "tests/conformance/runner/random_comparison.h"
#include "tests/conformance/runner/real_cluster.h"
#include "tests/conformance/runner/run_row.h"
#include "tests/conformance/sim/sim_target.h"
#include "tests/conformance/sockets/double_target.h"
#include "tests/conformance/sockets/program_target.h"

namespace wt::conformance {
namespace {

constexpr int kDifferent = 1;
constexpr int kTrouble = 2;
constexpr int kRowsAtOnce = 6;
constexpr const char* kPulsar = "pulsar/";  // before the names of its rows
constexpr const char* kSharedOnly =
    "Shared log: ";  // A reason that begins so excuses nothing in a replicated log.

struct Settings {
  std::string rows;  // none: those of the protocol
  bool pulsar = false;
  bool replicated = false;
  std::string matrix = WT_SOURCE_DIR "/tests/conformance/kafka/matrix.json";
  std::string differences = WT_SOURCE_DIR "/tests/conformance/differences.md";
  std::string starter = WT_SOURCE_DIR "/tests/conformance/real_kafka/real_kafka";
  std::vector<std::string> filter;
  std::string against = "simulation";
  std::string bootstrap;
  std::vector<std::string> program;
  std::vector<std::string> control;
  std::vector<std::string> with;
  int port = 19092;
  int random = 0;
  std::uint64_t seed = 1;
  std::string into;
  bool list = false;
  bool check = false;
  bool as_json = false;
  bool record = false;
  bool tidy = false;
};

constexpr const char* kExamples =
    R"(Examples:
  conformance                                          every row inside the simulation
  conformance --against sockets                        … over Wavetank's own sockets
  conformance --against real-kafka                     … against real Kafka brokers (needs java and mvn)
  conformance --filter fetch-session --json            some of them, one JSON object a row
  conformance --bootstrap 127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094
                                                       against running brokers 1, 2 and 3
  conformance --against real-kafka --record --filter my-new-row
                                                       let the real broker write the expectations
  conformance --against real-kafka --random 200 --into found.json
                                                       rows made by chance; those that differ, as small as they get
  conformance --pulsar --bootstrap 127.0.0.1:6650,127.0.0.1:8080 --record
                                                       rows of Pulsar's protocol, by a real Pulsar 4.2
  conformance --list                                   names and what they refer to
  conformance --check                                  can all requests be built, has every entry of the matrix
                                                       a row or a reason? needs no broker

Exit code: 0 no unexplained difference; 1 some, or an obsolete entry in the list of differences; 2 trouble.
)";

int trouble(const absl::Status& status) {
  std::fprintf(stderr, "conformance: %s\n", std::string(status.message()).c_str());
  return kTrouble;
}

// Thousands of random rows on one broker need as many names.
std::string random_run() {
  static constexpr std::string_view kSigns = "0123456789abcdefghijklmnopqrstuvwxyz";
  std::random_device device;
  std::string run = "r";
  while (run.size() < 7) run += kSigns[device() % kSigns.size()];
  return run;
}

// Whether `text` has a part of the filter in it.
bool has_word(const std::string& text, const std::vector<std::string>& filter) {
  return filter.empty() || std::any_of(filter.begin(), filter.end(), [&](const std::string& part) {
           return text.find(part) != std::string::npos;
         });
}
bool is_chosen(const Row& row, const std::vector<std::string>& filter) {
  return has_word(row.name, filter) || has_word(row.file, filter);
}

bool crashes_brokers(const Row& row) {
  for (const json::value& step : row.steps()) {
    const json::value* what = find(step, "do");
    if (what != nullptr && what->is_string() && view(what->get_string()) == "crash_broker") return true;
  }
  return false;
}

class Report {
 public:
  Report(const Settings& settings, MeantDifferences meant) : settings_(settings), meant_(std::move(meant)) {}

  void add(const Row& row, const RowResult& result) {
    std::size_t unexplained = 0;
    for (const StepDifference& found : result.differences) {
      const MeantDifference* why = meant_.explain(row.name, found.path());
      if (why == nullptr) ++unexplained;
      used_.insert(why);
    }
    // A case that ended early may not have reached the step that an entry explains.
    for (const MeantDifference& meant : meant_.list()) {
      if (result.outcome == Outcome::kNotComparable && matches_pattern(meant.row, row.name))
        used_.insert(&meant);
    }
    ++(result.outcome == Outcome::kNotComparable ? not_comparable_
       : result.outcome == Outcome::kEqual       ? equal_
       : unexplained == 0                        ? explained_
                                                 : different_);
    settings_.as_json ? print_json(row, result) : print_text(row, result);
    std::fflush(stdout);
  }
  // When every case has run, an entry that explained nothing is obsolete. It fails the run, because it
  // misleads readers and would hide a later regression.
  int finish(bool is_everything) const {
    int obsolete = 0;
    for (const MeantDifference& meant : meant_.list()) {
      if (!is_everything || used_.contains(&meant) || meant.row.starts_with(kPulsar) != settings_.pulsar)
        continue;
      ++obsolete;
      std::fprintf(stderr,
                   "conformance: obsolete entry `%s` `%s` explains no difference; remove it from %s\n",
                   meant.row.c_str(), meant.field.c_str(), settings_.differences.c_str());
    }
    if (!settings_.as_json) {
      std::printf("%d equal, %d differ, %d differ as explained, %d not comparable\n", equal_, different_,
                  explained_, not_comparable_);
    }
    return different_ > 0 || obsolete > 0 ? kDifferent : 0;
  }

 private:
  void print_text(const Row& row, const RowResult& result) const {
    if (result.outcome == Outcome::kNotComparable) {
      std::printf("%-52s not comparable (%s)\n", row.name.c_str(), result.reason.c_str());
    } else if (result.outcome == Outcome::kEqual) {
      std::printf("%-52s equal\n", row.name.c_str());
    }
    for (const StepDifference& found : result.differences) {
      const MeantDifference* why = meant_.explain(row.name, found.path());
      const std::string verdict =
          why == nullptr ? "differs" : absl::StrCat("differs (explained: ", why->reason, ")");
      std::printf("%-52s %s\n    %s\n    expected %.600s\n    got      %.600s\n", row.name.c_str(),
                  verdict.c_str(), found.path().c_str(), found.difference.expected.c_str(),
                  found.difference.got.c_str());
    }
  }
  void print_json(const Row& row, const RowResult& result) const {
    json::object out{{"name", row.name}};
    out["outcome"] = result.outcome == Outcome::kEqual           ? "equal"
                     : result.outcome == Outcome::kNotComparable ? "not comparable"
                                                                 : "differs";
    if (!result.reason.empty()) out["reason"] = result.reason;
    json::array differences;
    for (const StepDifference& found : result.differences) {
      json::object one{
          {"field", found.path()}, {"expected", found.difference.expected}, {"got", found.difference.got}};
      if (const MeantDifference* why = meant_.explain(row.name, found.path())) one["explained"] = why->reason;
      differences.push_back(std::move(one));
    }
    if (!differences.empty()) out["differences"] = std::move(differences);
    std::printf("%s\n", json::serialize(json::value(std::move(out))).c_str());
  }

  const Settings& settings_;
  MeantDifferences meant_;
  std::set<const MeantDifference*> used_;
  int equal_ = 0;
  int different_ = 0;
  int explained_ = 0;
  int not_comparable_ = 0;
};

class Program {
 public:
  explicit Program(Settings settings) : settings_(std::move(settings)) {}

  int run() {
    if (settings_.rows.empty())
      settings_.rows =
          absl::StrCat(WT_SOURCE_DIR "/tests/conformance/", settings_.pulsar ? "pulsar" : "kafka", "/rows");
    if (settings_.random > 0) return random();
    absl::StatusOr<std::vector<Row>> rows = load_rows(settings_.rows);
    if (!rows.ok()) return trouble(rows.status());
    rows_ = *std::move(rows);
    if (settings_.pulsar) {
      for (Row& row : rows_) {
        row.cluster = pulsar_cluster();
        row.name = absl::StrCat(kPulsar, row.name);
      }
    }
    for (Row& row : rows_) row.cluster.replicated = row.cluster.replicated || settings_.replicated;
    if (settings_.list) return list();
    if (settings_.check) return check();
    // A broken record of what is meant would hide or invent differences: it ends the run.
    absl::StatusOr<MeantDifferences> meant = MeantDifferences::read(settings_.differences);
    if (!meant.ok()) return trouble(meant.status());
    std::vector<MeantDifference> excused = meant->list();
    std::erase_if(excused, [this](const MeantDifference& one) {
      return settings_.replicated && one.reason.starts_with(kSharedOnly);
    });
    Report report(settings_, MeantDifferences(std::move(excused)));
    const absl::Status status = !settings_.bootstrap.empty()        ? run_bootstrap(report)
                                : settings_.against == "real-kafka" ? run_real(report)
                                                                    : run_double(report);
    if (!status.ok()) return trouble(status);
    if (settings_.record || settings_.tidy) {
      const absl::Status saved = save();
      if (!saved.ok()) return trouble(saved);
    }
    // Some explanations are about the program, not about the simulation in it.
    return report.finish(settings_.against == "sockets" && settings_.filter.empty() && !settings_.replicated);
  }

 private:
  int list() const {
    for (const Row& row : rows_) {
      if (!is_chosen(row, settings_.filter)) continue;
      std::string refs;
      if (const json::value* list = row.source.if_contains("refs"); list != nullptr && list->is_array()) {
        for (const json::value& ref : list->get_array()) {
          if (ref.is_string())
            absl::StrAppend(&refs, refs.empty() ? "" : " ", std::string(view(ref.get_string())));
        }
      }
      std::printf("%-52s %s\n", row.name.c_str(), refs.c_str());
    }
    return 0;
  }
  int check() const {
    int wrong = 0;
    for (const Row& row : rows_) {
      const absl::Status status = check_row(row);
      if (!status.ok()) {
        ++wrong;
        std::fprintf(stderr, "%s\n", std::string(status.message()).c_str());
      }
    }
    std::printf("%zu rows, %d of them wrong\n", rows_.size(), wrong);
    const absl::StatusOr<Matrix> matrix = Matrix::read(settings_.matrix);
    if (!matrix.ok()) return trouble(matrix.status());
    const std::vector<std::string> problems = matrix->problems(rows_);
    for (const std::string& problem : problems) std::fprintf(stderr, "%s\n", problem.c_str());
    std::printf("%zu entries of the matrix, %zu problems\n", matrix->entries().size(), problems.size());
    return wrong > 0 || !problems.empty() ? kDifferent : 0;
  }

  // All of Pulsar's rows run on one broker.
  static ClusterSpec pulsar_cluster() {
    ClusterSpec spec;
    spec.brokers = 1;
    spec.pulsar = true;
    return spec;
  }

  // Rows made by chance, first answered by the reference.
  int random() {
    const absl::StatusOr<std::vector<RandomRows>> kinds = RandomRows::read(settings_.rows);
    if (!kinds.ok()) return trouble(kinds.status());
    const auto simulation = [](const ClusterSpec& spec) { return SimTarget::start(spec, 1); };
    using Keep = RandomComparison::Keep;
    RandomComparison comparison(simulation, random_run,
                                settings_.record ? Keep::all_rows : Keep::shrunk_differences);
    for (const RandomRows& rows : *kinds) {
      if (!has_word(rows.name(), settings_.filter)) continue;
      const int count = settings_.filter.empty() ? rows.share_of(settings_.random) : settings_.random;
      const absl::Status status = with_reference(rows.cluster(), [&](const auto& reference) {
        return comparison.run(rows, settings_.seed, count, reference);
      });
      if (!status.ok()) return trouble(status);
    }
    for (Row row : comparison.found()) {
      row.file = settings_.into;
      rows_.push_back(std::move(row));
    }
    const absl::Status saved = settings_.into.empty() ? absl::OkStatus() : save_rows(settings_.into, rows_);
    if (!saved.ok()) return trouble(saved);
    std::printf("%d random rows, %zu steps compared\n", comparison.rows(), comparison.steps());
    for (const auto& [why, count] : comparison.broken_rows())
      std::printf("%6d  rows ended early: %.200s\n", count, why.c_str());
    std::printf("%zu kinds of differences\n", comparison.kinds().size());
    for (const auto& [kind, count] : comparison.kinds()) std::printf("%6d  %s\n", count, kind.c_str());
    return comparison.kinds().empty() ? 0 : kDifferent;
  }
  absl::Status with_reference(
      const ClusterSpec& spec,
      const std::function<absl::Status(const RandomComparison::Reference& reference)>& use) {
    if (!settings_.bootstrap.empty()) {
      const absl::StatusOr<std::vector<Address>> addresses = parse_addresses(settings_.bootstrap);
      if (!addresses.ok()) return addresses.status();
      if (spec.pulsar) {
        if (addresses->size() != 2)
          return absl::InvalidArgumentError("two ports, for clients and for administration");
        return use([&] {
          auto target = std::make_unique<SocketTarget>(*addresses, nullptr);
          target->add(Service::pulsar, {addresses->front()});
          target->add(kHttpService, {addresses->back()});
          return target;
        });
      }
      // Rows that need other brokers than those are left out.
      if (ClusterSpec{static_cast<int>(addresses->size()), settings_.with} != spec) return absl::OkStatus();
      return use([&] {
        return std::make_unique<SocketTarget>(
            *addresses, settings_.control.empty() ? nullptr : control_by_command(settings_.control));
      });
    }
    if (settings_.against == "real-kafka") {
      const std::string folder = absl::StrCat("/tmp/wavetank-conformance-", getpid());
      const auto cluster = RealCluster::start(settings_.starter, folder, settings_.port, spec);
      if (!cluster.ok()) return cluster.status();
      return use([&] { return (*cluster)->new_target(); });
    }
    return use([&]() -> absl::StatusOr<std::unique_ptr<Target>> { return DoubleTarget::start(spec); });
  }

  absl::Status run_bootstrap(Report& report) {
    absl::StatusOr<std::vector<Address>> addresses = parse_addresses(settings_.bootstrap);
    if (!addresses.ok()) return addresses.status();
    SocketTarget target(*addresses,
                        settings_.control.empty() ? nullptr : control_by_command(settings_.control));
    ClusterSpec running{target.broker_count(), settings_.with};
    running.replicated = settings_.replicated;
    if (settings_.pulsar) {
      if (addresses->size() != 2)
        return absl::InvalidArgumentError("two ports, for clients and for administration");
      target.add(Service::pulsar, {addresses->front()});
      target.add(kHttpService, {addresses->back()});
      running = pulsar_cluster();
    }
    for (Row* row : chosen()) {
      if (row->cluster == running) {
        run_one(*row, target, report);
      } else {
        report.add(*row, {Outcome::kNotComparable, "needs " + row->cluster.text(), {}});
      }
    }
    return absl::OkStatus();
  }

  // Each row in a cluster of its own: Wavetank is there at once. Over sockets rows wait most of the time for
  // answers that must not come, so several of them run at once.
  absl::Status run_double(Report& report) {
    const std::vector<Row*> rows = chosen();
    std::vector<RowResult> results(rows.size());
    std::atomic<std::size_t> next = 0;
    const auto work = [&] {
      for (std::size_t i = next++; i < rows.size(); i = next++) results[i] = run_alone(*rows[i]);
    };
    std::vector<std::thread> threads(settings_.against == "simulation" ? 1 : kRowsAtOnce);
    for (std::thread& thread : threads) thread = std::thread(work);
    for (std::thread& thread : threads) thread.join();
    for (std::size_t i = 0; i < rows.size(); ++i) report.add(*rows[i], results[i]);
    return absl::OkStatus();
  }
  RowResult run_alone(Row& row) const {
    if (settings_.against == "simulation") return run_in(row, SimTarget::start(row.cluster, 1));
    if (!settings_.program.empty()) return run_in(row, ProgramTarget::start(settings_.program, row));
    return run_in(row, DoubleTarget::start(row.cluster));
  }
  template <class Started>
  RowResult run_in(Row& row, const absl::StatusOr<std::unique_ptr<Started>>& target) const {
    const std::string failure(target.status().message());
    if (absl::IsUnimplemented(target.status())) return {Outcome::kNotComparable, failure, {}};
    if (!target.ok()) return {Outcome::kDiffers, "", {{0, {"(start)", "a cluster", failure}}}};
    RowResult result = ask(row, **target);
    if (const std::string finding = (*target)->finding(); !finding.empty()) {
      result.outcome = Outcome::kDiffers;
      result.differences.push_back({0, {"(finding)", "none", finding}});
    }
    return result;
  }
  RunOptions options() const {
    return {.run = random_run(), .record = settings_.record, .tidy = settings_.tidy};
  }

  // Rows in groups that want the same cluster; rows that crash brokers come last in their group.
  absl::Status run_real(Report& report) {
    std::vector<Row*> left = chosen();
    std::stable_partition(left.begin(), left.end(), [](const Row* row) { return !crashes_brokers(*row); });
    const std::string folder = absl::StrCat("/tmp/wavetank-conformance-", getpid());
    while (!left.empty()) {
      const ClusterSpec spec = left.front()->cluster;
      auto cluster = RealCluster::start(settings_.starter, folder, settings_.port, spec);
      if (!cluster.ok()) return cluster.status();
      std::vector<Row*> others;
      for (Row* row : left) {
        if (row->cluster == spec) {
          run_one(*row, (*cluster)->target(), report);
        } else {
          others.push_back(row);
        }
      }
      left = std::move(others);
    }
    return absl::OkStatus();
  }

  RowResult ask(Row& row, Target& target) const {
    return settings_.pulsar ? run_commands(row, target, options()) : run_row(row, target, options());
  }
  void run_one(Row& row, Target& target, Report& report) { report.add(row, ask(row, target)); }
  std::vector<Row*> chosen() {
    std::vector<Row*> out;
    for (Row& row : rows_) {
      if (is_chosen(row, settings_.filter)) out.push_back(&row);
    }
    return out;
  }
  absl::Status save() const {
    std::set<std::string> files;
    for (const Row& row : rows_) {
      if (is_chosen(row, settings_.filter)) files.insert(row.file);
    }
    for (const std::string& file : files) {
      absl::Status status = save_rows(file, rows_);
      if (!status.ok()) return status;
    }
    return absl::OkStatus();
  }

  Settings settings_;
  std::vector<Row> rows_;
};

}  // namespace
}  // namespace wt::conformance

int main(int argc, char** argv) {
  wt::conformance::Settings settings;
  CLI::App app("Runs conformance rows: requests by field name, and the answers a real Kafka gave.");
  app.footer(wt::conformance::kExamples);
  app.add_flag("--pulsar", settings.pulsar,
               "rows of Pulsar's protocol; --bootstrap then names its port and that of its administration");
  app.add_flag("--replicated", settings.replicated, "run all of Kafka's rows on the replicated log")
      ->excludes("--pulsar");
  app.add_option("--rows", settings.rows, "folder of the row files, if not those of the protocol");
  app.add_option("--filter", settings.filter,
                 "only rows whose name or file contains this (or another, when repeated)");
  app.add_option("--against", settings.against, "what answers: simulation, sockets or real-kafka")
      ->check(CLI::IsMember({"simulation", "sockets", "real-kafka"}))
      ->capture_default_str();
  app.add_option("--program", settings.program,
                 "with --against sockets: a wavetank command to start for each row")
      ->needs("--against");
  app.add_option("--bootstrap", settings.bootstrap, "host:port of brokers 1, 2, …, separated by commas");
  app.add_option("--control", settings.control,
                 "command to which 'crash N', 'stop N' or 'restart N' is added");
  app.add_option("--with", settings.with,
                 "key=value of server.properties that the brokers of --bootstrap have");
  app.add_option("--real-kafka", settings.starter, "program that starts a real Kafka")->capture_default_str();
  app.add_option("--port", settings.port, "first port of the real Kafka")->capture_default_str();
  app.add_option("--matrix", settings.matrix, "the situations that rows refer to")->capture_default_str();
  app.add_option("--differences", settings.differences, "where meant differences are explained")
      ->capture_default_str();
  app.add_option("--random", settings.random,
                 "make this many rows by chance and compare the simulation with what --against names");
  app.add_option("--seed", settings.seed, "of the first random row")->capture_default_str();
  app.add_option("--into", settings.into,
                 "write the random rows that differ to this file, or with --record all");
  app.add_flag("--record", settings.record, "write what the target answers into the row files");
  app.add_flag("--tidy", settings.tidy, "write the row files again, without what may be left out");
  app.add_flag("--list", settings.list, "print the rows' names");
  app.add_flag("--check", settings.check, "only build every request, and look at the matrix");
  app.add_flag("--json", settings.as_json, "one JSON object a row");
  CLI11_PARSE(app, argc, argv);
  return wt::conformance::Program(settings).run();
}
