#include "harness/cli/data_arguments.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "harness/host/system/data_files.h"

namespace wt::harness::cli {
namespace {

constexpr const char* kDumpExamples =
    "Examples:\n"
    "  wavetank dump http://127.0.0.1:8080 -o shop.jsonl\n"
    "  wavetank dump http://127.0.0.1:8080 --topic orders | grep '\"key\":\"a\"'\n"
    "  wavetank serve --load shop.jsonl\n"
    "\n"
    "The exit code is 4 if the cluster cannot be reached or dumped, or the file cannot be written.";

// Every other flag of `serve` describes the cluster, which a recording has fixed.
constexpr auto kFlagsWithResume =
    std::to_array<std::string_view>({"--resume",    "--until",       "--until-entry", "--control-port",
                                     "--listen",    "--clock",       "--rate",        "--record",
                                     "--no-record", "--follow",      "--ready-file",  "--exit-with-parent",
                                     "--tls-cert",  "--tls-key",     "--tls-ca",      "--tls-client-auth",
                                     "--port",      "--pulsar-port", "--admin-port",  "--registry-port",
                                     "--sasl-user", "--token-key"});

// Also reads the times that the pages print: "0:01.5", "01:02:03" and "2 d 01:02:03".
std::optional<DurationNs> timeline_time_in(std::string_view text) {
  if (text.find(':') == std::string_view::npos) return duration_in(text);
  constexpr std::array<std::pair<std::string_view, int>, 4> kParts = {
      {{":", 1}, {":", 60}, {" d ", 3600}, {"\n", 86'400}}};
  DurationNs total_ns = 0;
  for (const auto& [separator, seconds] : kParts) {
    const std::size_t at = text.rfind(separator);
    const std::string_view part = at == std::string_view::npos ? text : text.substr(at + separator.size());
    const std::optional<DurationNs> part_ns = duration_in(part);
    if (!part_ns || part.find_first_not_of("0123456789.") != std::string_view::npos) break;
    total_ns = *part_ns > kNever_ns / seconds ? kNever_ns : saturating_add(total_ns, *part_ns * seconds);
    if (at == std::string_view::npos) return total_ns;
    text = text.substr(0, at);
  }
  return std::nullopt;
}

std::string check_not_empty(const std::string& path) {
  return path.empty() ? "The name of the file is empty." : "";
}

Status check_inputs_survive(const CLI::App& serve) {
  for (const char* const input :
       {"--load", "--data", "--resume", "--config", "--tls-cert", "--tls-key", "--tls-ca"}) {
    for (const std::string& given : serve.get_option(input)->results()) {
      const std::string path = input == std::string_view("--load") ? load_source_in(given).path : given;
      for (const char* const output : {"--record", "--ready-file"}) {
        const std::vector<std::string>& written = serve.get_option(output)->results();
        if (written.empty() || !is_same_file(path, written.back())) continue;
        return make_status(StatusCode::kInvalidArgument,
                           absl::StrCat(input, " names '", path, "', and ", output, " would overwrite it."));
      }
    }
  }
  return ok_status();
}

}  // namespace

std::optional<DurationNs> duration_in(std::string_view text) {
  constexpr std::int64_t kMostUnits = 1'000'000'000;
  DurationNs unit_ns = kSecond_ns;
  for (const auto& [suffix, its_ns] : {std::pair<std::string_view, DurationNs>("ms", kMillisecond_ns),
                                       {"s", kSecond_ns},
                                       {"m", kMinute_ns},
                                       {"h", 60 * kMinute_ns}}) {
    if (!text.ends_with(suffix)) continue;
    text.remove_suffix(suffix.size());
    unit_ns = its_ns;
    break;
  }
  const std::string_view whole = text.substr(0, text.find('.'));
  std::int64_t units = 0;
  const auto [end, error] = std::from_chars(whole.data(), whole.data() + whole.size(), units);
  if (error != std::errc() || end != whole.data() + whole.size() || whole.starts_with('-'))
    return std::nullopt;
  if (units > kMostUnits || units >= kNever_ns / unit_ns) return kNever_ns;
  DurationNs total_ns = units * unit_ns;
  for (const char digit : text.substr(std::min(whole.size() + 1, text.size()))) {
    if (digit < '0' || digit > '9') return std::nullopt;
    unit_ns /= 10;
    total_ns += (digit - '0') * unit_ns;
  }
  return total_ns;
}

void add_data_options(CLI::App& serve, DataArguments& data, ResumeArguments& resume) {
  serve.option_defaults()->group("Data");
  CLI::Option* const load =
      serve
          .add_option("--load", data.load_files,
                      "Load a dump, a seed file, the output of kcat, rpk or kaf, or a registry's schemas at "
                      "the start. With TOPIC=, the file has bare values, or is a JSON export of Redpanda "
                      "Console or Kafka UI. Repeatable")
          ->option_text("[TOPIC=]FILE");
  serve
      .add_option_function<std::string>(
          "--key-separator",
          [&data](const std::string& text) { data.key_separator = text == "\\t" ? "\t" : text; },
          "Split each line of every TOPIC=FILE into a key and a value at the first SEP, such as '|', or "
          "'\\t' for a tab")
      ->option_text("SEP")
      ->check(
          [](const std::string& text) { return std::string(text.empty() ? "The separator is empty." : ""); })
      ->needs(load);
  serve
      .add_flag("--shift-timestamps", data.shift_timestamps,
                "Move the timestamps of each loaded file so that its newest is the present time")
      ->needs(load);
  serve
      .add_option("--data", data.file,
                  "Load this file at the start, and keep each change in it. Once it exists, "
                  "--load is skipped")
      ->option_text("FILE")
      ->check(check_not_empty);
  CLI::Option* const recording = serve
                                     .add_option("--resume", resume.file,
                                                 "Replay a recording, and then serve its cluster at the same "
                                                 "ports, or at others if those are taken")
                                     ->option_text("RECORDING")
                                     ->check(check_not_empty);
  CLI::Option* const until =
      serve
          .add_option_function<std::string>(
              "--until",
              [&resume](const std::string& text) { resume.limit.time_ns = timeline_time_in(text); },
              "Replay only up to this time of the timeline, such as 12.5s, 500ms, 2m or 1:02.5")
          ->option_text("TIME")
          ->check([](const std::string& text) {
            return timeline_time_in(text)
                       ? ""
                       : "'" + text + "' is not a time such as 12.5s, 500ms, 2m or 1:02.5.";
          })
          ->needs(recording);
  serve
      .add_option_function<std::uint64_t>(
          "--until-entry", [&resume](std::uint64_t entry) { resume.limit.entry = entry; },
          "Replay only the inputs before this entry of 'wavetank inspect', for a frozen clock")
      ->option_text("NUMBER")
      ->needs(recording)
      ->excludes(until);
}

Status check_data_options(const CLI::App& serve, const DataArguments& data, ResumeArguments& resume) {
  const auto has_topic = [](const std::string& file) { return !load_source_in(file).topic.empty(); };
  if (!data.key_separator.empty() && std::ranges::none_of(data.load_files, has_topic))
    return make_status(StatusCode::kInvalidArgument, "--key-separator needs --load TOPIC=FILE.");
  if (serve.count("--start-stopped") > 0 && (!data.file.empty() || !data.load_files.empty())) {
    return make_status(
        StatusCode::kInvalidArgument,
        "--load and --data need running brokers, so they cannot be combined with --start-stopped.");
  }
  if (Status survive = check_inputs_survive(serve); !survive.ok()) return survive;
  if (resume.file.empty()) return ok_status();
  for (const CLI::Option* const option : serve.get_options()) {
    const std::string name = option->get_name();
    if (option->count() == 0) continue;
    if (std::ranges::find(kFlagsWithResume, name) == kFlagsWithResume.end()) {
      return make_status(
          StatusCode::kInvalidArgument,
          name + " cannot be combined with --resume, because the cluster is that of the recording.");
    }
    resume.has_clock = resume.has_clock || name == "--clock" || name == "--rate";
  }
  return ok_status();
}

void add_dump_command(CLI::App& app, DumpArguments& dump) {
  CLI::App& command = *app.add_subcommand("dump", "Write the data of a running cluster as JSON Lines");
  command.footer(kDumpExamples);
  command.add_option("control", dump.control,
                     "The URL of the cluster's control API. The default is $WAVETANK_CONTROL");
  command.add_option("-o,--out", dump.out, "The file to write. Without it, the dump goes to standard output")
      ->option_text("FILE");
  command.add_option("--topic", dump.topics, "Dump this topic and no others. Repeatable")
      ->option_text("NAME")
      ->allow_extra_args(false);
}

}  // namespace wt::harness::cli
