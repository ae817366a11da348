#include "harness/test_command/surefire.h"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <re2/re2.h>

#include <fstream>
#include <set>

#include "harness/core/text/text.h"
#include "harness/host/system/linux/descriptor.h"

namespace wt::harness::launch {
namespace {

std::filesystem::path project_of(const std::vector<std::string>& maven) {
  std::filesystem::path project = ".";
  for (std::size_t i = 1; i < maven.size(); ++i) {
    if (maven[i - 1] == "-f" || maven[i - 1] == "--file") project /= maven[i];
    if (maven[i].starts_with("--file=")) project /= maven[i].substr(maven[i].find('=') + 1);
  }
  std::error_code ignored;
  return std::filesystem::is_directory(project, ignored) ? project : project.parent_path();
}

// A report without properties does not tell.
bool is_from_real_time(const std::filesystem::path& report) {
  std::ifstream file(report);
  bool has_properties = false;
  for (std::string line; std::getline(file, line);) {
    if (absl::StrContains(line, kSimulatedProperty)) return false;
    if (absl::StrContains(line, "<testcase ")) return has_properties;
    has_properties = has_properties || absl::StrContains(line, "<property name=\"java.home\"");
  }
  return false;
}

}  // namespace

// The booter's arguments are a folder, the name of a dump, and that of a file with the class path.
std::string check_surefire_version(const std::vector<std::string>& command) {
  static const RE2 kUnsupported(R"(surefire-api-(2\.[\d.]+|3\.0\.0-M[1-5])\.jar)");
  for (std::size_t i = 2; i < command.size(); ++i) {
    std::string version;
    if (!command[i].starts_with("surefire") || !command[i].ends_with("tmp")) continue;
    for (const std::string& folder : {command[i - 2], command[i - 1]}) {
      if (RE2::PartialMatch(read_to_end(open_to_read(folder + "/" + command[i])), kUnsupported, &version))
        return "Surefire " + version +
               " is not supported, so the build may fail although its tests pass. Use version 3.0.0 or later "
               "of maven-surefire-plugin and maven-failsafe-plugin.";
    }
  }
  return "";
}

std::string check_for_real_time(const std::vector<std::string>& maven,
                                std::filesystem::file_time_type began) {
  namespace fs = std::filesystem;
  constexpr std::string_view kPrefix = "TEST-";
  constexpr std::ptrdiff_t kMaxNamed = 10;
  std::set<std::string> classes;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(project_of(maven),
                                              fs::directory_options::skip_permission_denied, error);
       entry != fs::end(entry); entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (name.starts_with('.') || name.ends_with("classes") || name == "node_modules")
      entry.disable_recursion_pending();
    if (name.starts_with(kPrefix) && name.ends_with(".xml") && entry->last_write_time(error) >= began &&
        is_from_real_time(entry->path()))
      classes.insert(printable(entry->path().stem().string().substr(kPrefix.size())));
  }
  if (classes.empty()) return "";
  const std::ptrdiff_t unnamed = std::max<std::ptrdiff_t>(0, std::ssize(classes) - kMaxNamed);
  return absl::StrCat("These tests ran in real time, without a seed: ",
                      absl::StrJoin(classes.begin(), std::prev(classes.end(), unnamed), ", "),
                      unnamed == 0 ? "" : absl::StrCat(" and ", unnamed, " more"),
                      ". Remove forkCount=0 or jvm from Surefire's settings.");
}

}  // namespace wt::harness::launch
