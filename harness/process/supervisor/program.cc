#include "harness/process/supervisor/program.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <elf.h>
#include <re2/re2.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "harness/process/shim/processor_facts.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/result_caches.h"
#include "harness/process/supervisor/spawn.h"

namespace wt::harness::process {
namespace {

// Any dynamic program can carry a static one, because none of its own code runs.
constexpr const char* kCarrier = "/usr/bin/env";

class ProgramFile {
 public:
  explicit ProgramFile(const std::string& path) : file_(path, std::ios::binary) {}

  // Bytes beyond the end of the file are 0.
  std::string text(std::uint64_t offset, std::uint64_t size_bytes) {
    std::string bytes(std::min<std::uint64_t>(size_bytes, 16 << 20), '\0');
    file_.clear();
    file_.seekg(static_cast<std::streamoff>(offset)).read(bytes.data(), std::ssize(bytes));
    return bytes;
  }

  template <class Entry>
  Entry entry(std::uint64_t offset, std::size_t index) {
    Entry value{};
    std::memcpy(&value, text(offset + index * sizeof value, sizeof value).data(), sizeof value);
    return value;
  }

 private:
  std::ifstream file_;
};

[[noreturn]] void refuse_program(const std::string& path, const std::string& reason, int exec_error = 0) {
  throw Problem{.check = "process.start",
                .what = absl::StrCat("cannot start, because '", path, "' ", reason, "."),
                .exec_error = exec_error};
}

// Inside the simulation, only this file gives users their names.
bool is_named_ordinary_user() {
  std::ifstream users("/etc/passwd");
  for (std::string line; std::getline(users, line);) {
    const std::vector<std::string> fields = absl::StrSplit(line, ':');
    if (fields.size() > 2 && fields[2] == std::to_string(::geteuid())) return ::geteuid() != 0;
  }
  return false;
}

ShimTraits traits_by_name(const std::string& path) {
  constexpr auto kShells = std::to_array<std::string_view>({"sh", "bash", "dash", "zsh", "env"});
  constexpr auto kOfPostgres = std::to_array<std::string_view>(
      {"postgres", "postmaster", "initdb", "pg_ctl", "pg_resetwal", "pg_rewind", "pg_upgrade"});
  const std::string name = std::filesystem::path(path).filename();
  ShimTraits traits{};
  traits.runtime = runtime_native;
  if (std::ranges::find(kShells, name) != kShells.end()) traits.runtime = runtime_shell;
  if (name == "python" || name.starts_with("python3")) traits.runtime = runtime_python;
  if (name == "java") traits.runtime = runtime_java;
  if (name == "node" || name == "nodejs") traits.runtime = runtime_node;
  if (name == "dotnet" || ::access((path + ".runtimeconfig.json").c_str(), F_OK) == 0)
    traits.runtime = runtime_dotnet;
  traits.hides_user = std::ranges::find(kOfPostgres, name) != kOfPostgres.end() && !is_named_ordinary_user();
  return traits;
}

struct Executable {
  ShimTraits traits{};
  bool is_static = false;
};

Executable read_executable(const std::string& path) {
  ProgramFile file(path);
  const auto header = file.entry<Elf64_Ehdr>(0, 0);
  if (std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 || header.e_machine != kElfMachine)
    refuse_program(
        path, "is neither a program for " WT_PROCESSOR_NAME " nor a script that names one after #!", ENOEXEC);
  ShimTraits traits = traits_by_name(path);
  for (std::size_t i = 0; i < header.e_shnum; ++i) {
    const auto section = file.entry<Elf64_Shdr>(header.e_shoff, i);
    if (section.sh_type != SHT_STRTAB) continue;
    const std::string names = file.text(section.sh_offset, section.sh_size);
    const auto has = [&names](const char* name) { return names.find(name) != std::string::npos; };
    if (has(".go.buildinfo")) traits.runtime = runtime_go;
    if (has("__asan_init") || has("__tsan_init")) traits.is_sanitized = true;
    if (kHasRoomForTsan == 0 && has("__tsan_init"))
      refuse_program(path, "has ThreadSanitizer, which the simulation cannot run on " WT_PROCESSOR_NAME
                           ". Build it without");
    if (has(WT_GCC_GCOV_WRITER) || has(WT_CLANG_GCOV_WRITER) || has(WT_LLVM_COV_WRITER))
      traits.has_coverage = true;
    if (has("BORINGSSL_bcm_text_start")) traits.checks_code = true;
  }
  for (std::size_t i = 0; i < header.e_phnum; ++i) {
    const auto segment = file.entry<Elf64_Phdr>(header.e_phoff, i);
    if (segment.p_type != PT_INTERP) continue;
    if (file.text(segment.p_offset, segment.p_filesz).find("ld-linux") != std::string::npos)
      return {traits, false};
    refuse_program(path, "uses another libc than glibc. Link it statically");
  }
  return {traits, true};
}

// A script starts the same few programs in every run.
Executable inspect_executable(const std::string& path) {
  constexpr std::size_t kMostRemembered = 256;
  thread_local std::map<std::string, Executable> remembered;
  struct stat status {};
  ::stat(path.c_str(), &status);
  // The dynamic linker would ignore the shim, and the program would run outside the simulation.
  if (((status.st_mode & S_ISUID) != 0 && status.st_uid != ::getuid()) ||
      ((status.st_mode & S_ISGID) != 0 && status.st_gid != ::getgid()) ||
      ::getxattr(path.c_str(), "security.capability", nullptr, 0) > 0)
    refuse_program(path, "gains privileges when it starts. Use a plain copy of it");
  const std::string key =
      absl::StrCat(status.st_ctim.tv_sec, ".", status.st_ctim.tv_nsec, " ", status.st_ino, path);
  if (remembered.size() == kMostRemembered) remembered.clear();
  if (!remembered.contains(key)) remembered.emplace(key, read_executable(path));
  return remembered.at(key);
}

// The kernel would give the interpreter the script's real path, which differs between runs. `name` is the
// path as the caller gave it, and `real_path` finds what the simulation sees under a path.
void resolve_scripts(Program& program, std::string name,
                     const std::function<std::string(const std::string&)>& real_path) {
  constexpr int kMostInterpreters = 4;
  for (int depth = 0;; ++depth) {
    const std::string head = ProgramFile(program.path).text(0, 256);
    if (!head.starts_with("#!")) return;
    if (depth == kMostInterpreters) refuse_program(name, "has too many interpreters", ELOOP);
    const std::string line = head.substr(2, head.find_first_of("\n\0", 0, 2) - 2);
    if (line.ends_with('\r')) refuse_program(name, "has the line ends of Windows. Convert them", ENOENT);
    std::vector<std::string> words =
        absl::StrSplit(absl::StripAsciiWhitespace(line), absl::MaxSplits(absl::ByAnyChar(" \t"), 1));
    if (words.size() > 1) absl::StripLeadingAsciiWhitespace(&words[1]);
    program.path = real_path(words[0]);
    if (::access(program.path.c_str(), X_OK) != 0)
      refuse_program(name, "names '" + words[0] + "' after #!, which is no executable file", errno);
    words.push_back(std::exchange(name, words[0]));
    if (!program.arguments.empty())
      words.insert(words.end(), program.arguments.begin() + 1, program.arguments.end());
    program.arguments = std::move(words);
  }
}

// The user's own entries come later, and so prevail.
void prepend_entry(std::string& list, const std::string& entry, const char* separator) {
  if (list.find(entry) == std::string::npos) list = absl::StrCat(entry, list.empty() ? "" : separator, list);
}

bool is_isolated(const Variables& variables, ShimLoad load) {
  return load == load_none || (variables.contains("TMPDIR") && variables.at("TMPDIR") == kScratchPath);
}

// G1's refinement thread would spin until the service's threads move. Without it they refine by themselves.
// Without the two intrinsics, the locks of java.util.concurrent pass through the shim.
std::vector<std::string> java_options(ShimLoad load, const Variables& variables) {
  std::vector<std::string> options = {"-XX:-UsePerfData", "-XX:TieredStopAtLevel=1",
                                      "-XX:G1ConcRefinementThreads=0"};
  if (load == load_none || load == load_overloaded)
    options.insert(options.end(), {"-XX:+UnlockDiagnosticVMOptions",
                                   "-XX:DisableIntrinsic=_compareAndSetInt,_compareAndSetLong"});
  if (is_isolated(variables, load)) options.push_back(absl::StrCat("-Djava.io.tmpdir=", kScratchPath));
  return options;
}

// Only a name with %m makes LLVM's runtime add to a file. A service's working folder ends with its run.
std::string merged_profile(const Variables& variables, ShimLoad load) {
  const auto given = variables.find("LLVM_PROFILE_FILE");
  std::string name = given == variables.end() || given->second.empty() ? "default" : given->second;
  if (name.starts_with("/dev/")) return name;
  if (name.ends_with(".profraw")) name.resize(name.rfind('.'));
  if (!RE2::PartialMatch(name, "%[0-9]*m")) name += "-%m";
  name += ".profraw";
  if (load != load_none || name.starts_with("%t")) return name;
  // The first run would otherwise create the folder, and differ from the others.
  const std::filesystem::path path = std::filesystem::absolute(name);
  std::error_code ignored;
  if (!absl::StrContains(path.parent_path().string(), '%'))
    std::filesystem::create_directories(path.parent_path(), ignored);
  return path;
}

void add_runtime_settings(Program& program, Variables& variables, ShimLoad load) {
  const auto set = [&](const char* name, const std::string& value, const char* separator = nullptr) {
    if (separator == nullptr) variables.erase(name);
    prepend_entry(variables[name], value, separator);
    absl::StrAppend(&program.settings, program.settings.empty() ? "" : " and ", name, "=", value);
  };
  // With more processors, Go's collector spins on threads that cannot run.
  if (program.traits.runtime == runtime_go) set("GOMAXPROCS", "1");
  if (program.traits.runtime == runtime_python) {
    set("PYTHONDONTWRITEBYTECODE", "1");
    set("PYTHONUNBUFFERED", "1");
    if (load == load_none) variables.try_emplace("PYTHONFAULTHANDLER", "1");
  }
  if (program.traits.runtime == runtime_java) {
    const std::vector<std::string> options = java_options(load, variables);
    // Java announces this variable in its output, which a test command shows.
    if (load == load_none || program.arguments.empty()) {
      set("JAVA_TOOL_OPTIONS", absl::StrJoin(options, " "), " ");
    } else {
      program.arguments.insert(program.arguments.begin() + 1, options.begin(), options.end());
    }
  }
  // RocksDB, which Kafka Streams uses, would start a shell to find that out.
  if (program.traits.runtime == runtime_java) set("ROCKSDB_MUSL_LIBC", "false");
  // Diagnostics need named pipes, and code that is mapped twice cannot be forked.
  if (program.traits.runtime == runtime_dotnet) {
    set("DOTNET_EnableDiagnostics", "0");
    set("DOTNET_EnableWriteXorExecute", "0");
  }
  if (program.traits.hides_user)
    program.settings = absl::StrCat("the user nobody, because PostgreSQL refuses ",
                                    ::geteuid() == 0 ? "root" : "a user without a name");
  if (variables.contains("GODEBUG") && absl::StrContains(variables["GODEBUG"], "fips140=o"))
    program.traits.checks_code = true;
  if (program.traits.has_coverage && is_isolated(variables, load))
    variables["LLVM_PROFILE_FILE"] = merged_profile(variables, load);
  if (!program.traits.is_sanitized) return;
  // The leak check needs ptrace, and clang's symbolizer would be one more process in each report.
  const std::string common =
      load != load_none
          ? "halt_on_error=1"
          : absl::StrCat("halt_on_error=1:external_symbolizer_path=:exitcode=", kShimSanitizerExitCode);
  set("ASAN_OPTIONS", common + ":detect_leaks=0:verify_asan_link_order=0", ":");
  set("TSAN_OPTIONS", common, ":");
}

void complete_program(Program& program, Variables variables, ShimLoad load) {
  const Executable executable = inspect_executable(program.path);
  program.traits = executable.traits;
  if (executable.is_static) program.static_program = std::exchange(program.path, kCarrier);
  if (load != load_none) disable_result_cache(program);
  add_runtime_settings(program, variables, load);
  prepend_entry(variables["LD_PRELOAD"], "/proc/self/fd/" + std::to_string(kShimLibrary), ":");
  // Through rseq, the kernel would tell glibc the real processor.
  prepend_entry(variables["GLIBC_TUNABLES"], "glibc.pthread.rseq=0", ":");
  // A sanitizer expects the kernel's own layout.
  if ((load != load_none || !can_fix_addresses()) && can_reload_programs() &&
      variables[WT_RELOAD_VARIABLE] != "0")
    variables[WT_RELOAD_VARIABLE] = program.traits.is_sanitized ? "" : "1";
  for (const auto& [name, value] : variables) program.environment.push_back(name + "=" + value);
  if (uses_loader()) program.environment.push_back(program.path);
}

}  // namespace

std::string Program::path_for_exec() const {
  return uses_loader() ? absl::StrCat("/proc/self/fd/", kShimLoader) : path;
}

Variables inherited_variables() {
  Variables variables;
  for (const char* name : {"PATH", "HOME", "LANG", "LD_LIBRARY_PATH", "PYTHONPATH", "JAVA_HOME", "CLASSPATH",
                           "NODE_PATH", "LLVM_PROFILE_FILE", "GCOV_PREFIX", "GCOV_PREFIX_STRIP"}) {
    if (const char* const value = std::getenv(name)) variables[name] = value;
  }
  return variables;
}

std::string find_program(const std::string& name, const std::string& folder, const Variables& variables) {
  const bool searches = name.find('/') == std::string::npos;
  std::vector<std::string> places = {""};
  if (searches)
    places = absl::StrSplit(variables.contains("PATH") ? variables.at("PATH") : "/usr/bin:/bin", ':');
  for (const std::string& place : places) {
    const std::filesystem::path path = std::filesystem::path(folder) / place / name;
    std::error_code ignored;
    if (::access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path, ignored)) return path;
  }
  if (name.find(' ') != std::string::npos)
    refuse_program(name, "is no program. Give each argument as a string of its own");
  refuse_program(name, searches ? "is not on PATH" : "is no executable file");
}

Program prepare_program(const std::vector<std::string>& command, Variables variables, ShimLoad load,
                        ProgramAdapter* adapter) {
  Program program;
  program.path = command.front();
  program.arguments = command;
  resolve_scripts(program, program.path, [](const std::string& path) { return path; });
  if (load == load_none) variables.try_emplace("TMPDIR", kScratchPath);
  if (adapter != nullptr) {
    program.traits = inspect_executable(program.path).traits;
    adapter->adapt(program, command.front(), std::filesystem::current_path(), variables);
  }
  complete_program(program, std::move(variables), load);
  return program;
}

std::optional<Program> answer_exec(Channel& channel, const Message& request, const std::string& folder,
                                   ShimLoad load, ProgramAdapter* adapter) {
  std::vector<std::string> words = absl::StrSplit(request.payload, '\0');
  words.pop_back();
  const auto real_path = [&](const std::string& path) -> std::string {
    constexpr std::string_view kInRun = WT_RUN_FOLDER "/";
    if (path.starts_with(kInRun) && (load == load_none || path.starts_with(kScratchPath)))
      return folder + "/" + path.substr(kInRun.size());
    std::error_code ignored;
    if (path.starts_with("/proc/")) return std::filesystem::canonical(path, ignored);
    const std::string whole = std::filesystem::path(words[0]) / path;
    const std::string copy = folder + "/" WT_OVERLAY_COPIES + whole;  // The run may have made an interpreter.
    return std::filesystem::is_regular_file(copy, ignored) ? copy : whole;
  };
  const auto first_variable = words.begin() + 3 + std::get<ShimExec>(request.body).arguments;
  Variables variables;
  for (auto word = first_variable; word != words.end(); ++word)
    variables.emplace(word->substr(0, word->find('=')), word->substr(word->find('=') + 1));
  Program program;
  program.path = real_path(words[1]);
  program.arguments = {words.begin() + 3, first_variable};
  try {
    resolve_scripts(program, words[2], real_path);
    if (adapter != nullptr) {
      program.traits = inspect_executable(program.path).traits;
      adapter->adapt(program, words[2], words[0], variables);
    }
    complete_program(program, std::move(variables), load);
  } catch (const Problem& problem) {
    if (problem.exec_error == 0) throw;
    channel.queue({ShimProgram{{}, 0, problem.exec_error}});
    channel.send({ShimResume{}});
    return std::nullopt;
  }
  std::string text = program.static_program + '\0' + program.path_for_exec() + '\0';
  for (const std::string& word : program.arguments) text += word + '\0';
  for (const std::string& word : program.environment) text += word + '\0';
  channel.queue({ShimProgram{program.traits, static_cast<std::int32_t>(program.arguments.size()), 0}, text});
  channel.send({ShimResume{}});
  return program;
}

}  // namespace wt::harness::process
