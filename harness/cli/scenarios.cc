// `wavetank run`, `wavetank explain` and `wavetank fmt`

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>

#include "harness/cli/commands.h"
#include "harness/cli/serve_messages.h"
#include "harness/core/journal/paths.h"
#include "harness/core/journal/text_file.h"
#include "harness/core/simulation/check_names.h"
#include "harness/core/text/text.h"
#include "harness/embed/http/http_server.h"
#include "harness/embed/http/session_backend.h"
#include "harness/host/system/child.h"
#include "harness/host/system/file_names.h"
#include "harness/host/system/output_file.h"
#include "harness/host/system/signals.h"
#include "harness/replay/scenario/play.h"
#include "harness/replay/scenario/schema.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;
using scenario::Played;

struct File {
  std::string path;
  std::string text;
};

bool read_file(const std::string& path, std::vector<File>& out) {
  StatusOr<std::string> text = read_text_file(path);
  if (text.ok()) {
    out.push_back({path, std::move(*text)});
  } else {
    std::fprintf(stderr, "wavetank: cannot read '%s': %s\n", printable(path).c_str(),
                 std::string(message_of(text.status())).c_str());
  }
  return text.ok();
}

// Files as named, and all scenario files of folders, by name. Empty when one cannot be read.
std::vector<File> read_files(const std::vector<std::string>& paths) {
  std::vector<std::string> all;
  for (const std::string& path : expand_wildcards(paths)) {
    std::error_code problem;
    if (!std::filesystem::is_directory(to_path(path), problem)) {
      all.push_back(path);
      continue;
    }
    const std::vector<std::string> inside = files_below(path, ".textproto", problem);
    if (problem) {
      std::fprintf(stderr, "wavetank: cannot read all of '%s': %s\n", printable(path).c_str(),
                   problem.message().c_str());
      return {};
    }
    if (inside.empty()) {
      std::fprintf(stderr, "wavetank: there is no *.textproto in '%s'\n", printable(path).c_str());
      return {};
    }
    all.insert(all.end(), inside.begin(), inside.end());
  }
  std::vector<File> files;
  for (const std::string& path : all) {
    if (!read_file(path, files)) return {};
  }
  return files;
}

// "FILE:12:3: what is wrong there"
void complain_about(const File& file, const Status& status) {
  std::fprintf(stderr, "%s:%s\n", printable(file.path).c_str(), printable_lines(message_of(status)).c_str());
}

int exit_code_of(Played::End end) {
  switch (end) {
    case Played::End::good:
      return 0;
    case Played::End::missed:
      return kExitMissed;
    case Played::End::unsafe:
      return kExitUnsafe;
    case Played::End::stuck:
      return kExitStuck;
  }
  return kExitMissed;
}

std::string hash_text(std::uint64_t hash) {
  char text[17];
  std::snprintf(text, sizeof text, "%016llx", static_cast<unsigned long long>(hash));
  return text;
}

void tell_story(const Played& played) {
  for (const scenario::StoryLine& line : played.story)
    std::printf("%12s  %s\n", seconds_text(line.at_ns).c_str(), line.text.c_str());
}

void report(const RunArguments& arguments, const File& file, const scenario::Scenario& played_one,
            const Played& played, int code) {
  const std::string place = printable(file.path) + (played.line > 0 ? ":" + std::to_string(played.line) : "");
  const std::string title = printable(played_one.name.empty() ? file.path : played_one.name);
  // With sockets, the session has printed each one when it was raised.
  if (!arguments.sockets) {
    for (const std::string& warning : played.warnings)
      std::fprintf(stderr, "%s: warning: %s\n", printable(file.path).c_str(), warning.c_str());
  }
  if (arguments.json) {
    json::object out;
    out["file"] = file.path;
    out["name"] = played_one.name;
    out["exit_code"] = code;
    out["hash"] = hash_text(played.hash);
    out["events"] = played.events;
    out["virtual_ms"] = to_ms(played.duration_ns);
    if (!played.not_judged.empty())
      out["not_judged"] = json::array(played.not_judged.begin(), played.not_judged.end());
    if (code != 0) {
      out["line"] = played.line;
      out["check"] = played.check;
      out["problem"] = played.problem;
    }
    std::printf("%s\n", json::serialize(out).c_str());
    return;
  }
  if (code == 0) {
    std::printf("ok    %-60s %8s s  %s\n", title.c_str(), seconds_text(played.duration_ns).c_str(),
                hash_text(played.hash).c_str());
    if (arguments.story) return tell_story(played);
    for (const std::string& sentence : played.not_judged) std::printf("      %s\n", sentence.c_str());
    return;
  }
  std::printf("FAIL  %s\n%s", title.c_str(), played.diagnosis.c_str());
  tell_story(played);
  std::printf("%s: %s: %s\n", place.c_str(), check_title(played.check).c_str(), played.problem.c_str());
  if (arguments.trace) std::printf("%s", played.last_events.c_str());
}

void report_damaged(const File& file, const Status& status) {
  const std::string problem(message_of(status));
  json::object out;
  out["file"] = file.path;
  out["exit_code"] = kExitDamaged;
  out["line"] = std::atoi(problem.c_str());
  out["check"] = "file";
  out["problem"] = problem;
  std::printf("%s\n", json::serialize(out).c_str());
}

int failed(const Status& status, int code) {
  std::fprintf(stderr, "wavetank: %s\n", printable_lines(message_of(status)).c_str());
  return code;
}

int run_file(const RunArguments& arguments, const File& file) {
  StatusOr<scenario::Scenario> parsed = scenario::parse_scenario(file.text);
  // Such as one that was cut short: it must not pass for a test.
  if (parsed.ok() && parsed->steps.empty())
    parsed = make_status(StatusCode::kInvalidArgument, "1:1: The scenario has no step.");
  if (!parsed.ok()) {
    complain_about(file, parsed.status());
    if (arguments.json) report_damaged(file, parsed.status());
    return kExitDamaged;
  }
  using scenario::Story;
  Played played = scenario::play(*parsed, arguments.story ? Story::written : Story::left_out);
  int code = exit_code_of(played.end);
  const Story story = code == 0 || arguments.story ? Story::left_out : Story::written;
  const StatusOr<Played> again = arguments.record.empty()
                                     ? scenario::play(*parsed, story)
                                     : scenario::play_recorded(*parsed, arguments.record);
  if (again.ok() && again->hash != played.hash) {
    code = kExitDifference;
    played.check = "repeatable";
    played.problem = "the run is not deterministic; a second run had the hash " + hash_text(again->hash);
  }
  if (code != 0 && !arguments.story) {
    Played explained = again.ok() && !again->story.empty() ? *again : scenario::play(*parsed);
    played.story = std::move(explained.story);
    played.diagnosis = std::move(explained.diagnosis);
  }
  report(arguments, file, *parsed, played, code);
  return again.ok() ? code : failed(again.status(), std::max(code, kExitDamaged));
}

// One file, once, with clients from outside. Their command's exit code counts when the story goes well.
int run_behind_sockets(const RunArguments& arguments, const File& file) {
  const StatusOr<scenario::Scenario> parsed = scenario::parse_scenario(file.text);
  if (!parsed.ok()) {
    complain_about(file, parsed.status());
    return kExitDamaged;
  }
  ignore_broken_pipes();
  Child::end_all_on_signal();
  clients::History history;
  SessionOptions options;
  options.cluster = parsed->options;
  options.drive = Drive::caller;
  options.history = &history;
  options.recording.where =
      arguments.record.empty() ? RecordingOptions::Where::off : RecordingOptions::Where::file;
  options.recording.path = arguments.record;
  const StatusOr<std::unique_ptr<Session>> session = Session::start(std::move(options));
  if (!session.ok()) return failed(session.status(), kExitMissed);
  SessionBackend backend(**session);
  const StatusOr<std::unique_ptr<HttpServer>> control = HttpServer::start(backend, {});
  if (!control.ok()) return failed(control.status(), kExitMissed);
  const std::string url = (*control)->url();

  std::optional<StatusOr<Child>> child;
  scenario::Outsiders outsiders;
  outsiders.let_in = [&] {
    if (!arguments.command.empty()) {
      child = Child::start(arguments.command, addresses_as_variables(**session, url));
    } else {
      std::printf("%s\n", ready_line(**session, url).c_str());
      std::fflush(stdout);
    }
    return !child || child->ok();
  };
  outsiders.done = [&child] { return !child || !child->ok() || (*child)->exit_code(); };
  scenario::SocketStage stage(**session, std::move(outsiders));
  const Played played = scenario::play(*parsed, stage, history);
  // What the story misses may follow from that.
  if (const int early = child && child->ok() ? (*child)->exit_code().value_or(0) : 0; early != 0)
    std::fprintf(stderr, "wavetank: the command has ended with exit code %d\n", early);
  const int ended = child && child->ok() ? (*child)->end() : 0;
  (*session)->stop();
  (*control)->stop();
  if (child && !child->ok()) return failed(child->status(), kExitNoCommand);
  const int code = exit_code_of(played.end);
  report(arguments, file, *parsed, played, code);
  if (const Status problem = (*session)->recording_problem(); !problem.ok()) {
    std::fprintf(stderr, "wavetank: the recording is partial: %s\n",
                 std::string(message_of(problem)).c_str());
    return std::max({code, ended, kExitMissed});
  }
  return code != 0 ? code : ended;
}

}  // namespace

int run(const RunArguments& arguments) {
  if (arguments.schema) {
    std::fputs(scenario::schema_text(), stdout);
    return 0;
  }
  const std::vector<File> files = read_files(arguments.files);
  if (files.empty()) return kExitDamaged;
  if (arguments.record.ends_with(".textproto"))
    return failed(make_status(StatusCode::kInvalidArgument, "--record would write over a scenario file"),
                  kExitUsage);
  if (arguments.sockets && files.size() > 1)
    return failed(make_status(StatusCode::kInvalidArgument, "run: with --sockets there is one file."),
                  kExitUsage);
  if (arguments.sockets) return run_behind_sockets(arguments, files.front());
  if (!arguments.record.empty() && files.size() > 1)
    return failed(make_status(StatusCode::kInvalidArgument, "--record takes one scenario file"), kExitUsage);
  int code = 0;
  std::size_t good = 0;
  for (const File& file : files) {
    const int one = run_file(arguments, file);
    if (one == 0) ++good;
    code = std::max(code, one);
  }
  if (!arguments.json && files.size() > 1) std::printf("%zu of %zu scenarios passed\n", good, files.size());
  return code;
}

int explain(const RunArguments& arguments) {
  const std::vector<File> files = read_files(arguments.files);
  if (files.empty()) return kExitDamaged;
  for (const File& file : files) {
    const StatusOr<scenario::Scenario> parsed = scenario::parse_scenario(file.text);
    if (!parsed.ok()) {
      complain_about(file, parsed.status());
      return kExitDamaged;
    }
    std::printf("%s\n%s\n\n", printable(parsed->name).c_str(), printable_lines(parsed->about).c_str());
    int number = 0;
    for (const scenario::Step& step : parsed->steps) {
      const std::string outcome = step.expect ? scenario::outcome_in_words(*step.expect, step) : "";
      std::printf("%3d  %s%s%s\n", ++number, scenario::in_words(step).c_str(), outcome.empty() ? "" : ": ",
                  outcome.c_str());
    }
    std::printf("\n");
  }
  return 0;
}

int format(const FormatArguments& arguments) {
  const std::vector<File> files = read_files(arguments.files);
  if (files.empty()) return kExitDamaged;
  int code = 0;
  for (const File& file : files) {
    const StatusOr<std::string> text = scenario::format_scenario(file.text);
    if (!text.ok()) {
      complain_about(file, text.status());
      code = kExitDamaged;
    } else if (*text != file.text && arguments.check) {
      std::printf("%s is not in the usual form%s\n", printable(file.path).c_str(),
                  file.text.find("\r\n") == std::string::npos ? "" : ": its lines end in CRLF");
      if (code == 0) code = kExitMissed;
    } else if (*text != file.text) {
      const Status written = write_output(file.path, FileKind::scenario, Audience::everybody, *text);
      if (!written.ok()) code = complain(printable(message_of(written)), kExitDamaged);
    }
  }
  return code;
}

}  // namespace wt::harness::cli
