#include "harness/test_command/run_facts.h"

#include <unistd.h>

#include <cerrno>
#include <fstream>

#include "harness/process/supervisor/problem.h"

namespace wt::harness::launch {
namespace {

// A file of facts is a sequence of texts, each behind one of these letters and before a NUL.
enum FactTag : char {
  tag_clusters = 'c',
  tag_requests = 'r',
  tag_simulated_calls = 's',
  tag_hidden_server = 'h',
  tag_real_time = 't',
  tag_private_file = 'v',
  tag_removed_file = 'x',
  tag_warning = 'w',
  tag_cluster_warning = 'k',
  tag_note = 'f',
  tag_refused_port = 'p',
  tag_new_file = 'n',
  tag_old_file = 'o'
};

}  // namespace

// A new folder stands for all in it. Temporary files that are gone again make room for others.
void RunFacts::add_real_file(const std::string& path, bool is_new) {
  constexpr std::size_t kMaxFiles = 20'000;
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
    if (const auto above = real_files.find(path.substr(0, end)); above != real_files.end() && above->second)
      return;
  }
  const auto [entry, is_added] = real_files.emplace(path, is_new);
  if (!is_added || real_files.size() < kMaxFiles) return;
  if (real_files.size() > kMaxFiles) return static_cast<void>(real_files.erase(entry));
  std::erase_if(real_files,
                [](const auto& file) { return file.second && ::access(file.first.c_str(), F_OK) != 0; });
}

std::vector<std::string> RunFacts::shown_notes() const {
  constexpr std::size_t kMaxShown = 3;
  return {notes.begin(),
          std::next(notes.begin(), static_cast<std::ptrdiff_t>(std::min(notes.size(), kMaxShown)))};
}

void RunFacts::save(const std::filesystem::path& folder) const {
  std::ofstream file(folder / (std::to_string(::getpid()) + ".facts"), std::ios::app);
  const auto write = [&file](FactTag tag, const std::string& text) { file.put(tag) << text << '\0'; };
  write(tag_clusters, std::to_string(clusters));
  write(tag_requests, std::to_string(requests));
  write(tag_simulated_calls, std::to_string(simulated_calls));
  if (has_hidden_server) write(tag_hidden_server, "");
  if (has_real_time_tests) write(tag_real_time, "");
  for (const auto& [path, is_removed] : private_files)
    write(is_removed ? tag_removed_file : tag_private_file, path);
  for (const std::string& warning : warnings) write(tag_warning, warning);
  for (const std::string& warning : cluster_warnings) write(tag_cluster_warning, warning);
  for (const std::string& note : notes) write(tag_note, note);
  for (const std::int64_t port : refused_ports) write(tag_refused_port, std::to_string(port));
  for (const auto& [path, is_new] : real_files) write(is_new ? tag_new_file : tag_old_file, path);
  if (!file.flush()) process::throw_system_problem("writing a temporary file", errno);
}

RunFacts RunFacts::sum_in(const std::filesystem::path& folder) {
  RunFacts sum;
  std::error_code ignored;
  for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (entry.path().extension() != ".facts") continue;
    std::ifstream file(entry.path());
    char tag = 0;
    for (std::string text; file.get(tag) && std::getline(file, text, '\0');) {
      if (tag == tag_clusters) sum.clusters += std::stoll(text);
      if (tag == tag_requests) sum.requests += std::stoll(text);
      if (tag == tag_simulated_calls) sum.simulated_calls += std::stoll(text);
      if (tag == tag_hidden_server) sum.has_hidden_server = true;
      if (tag == tag_real_time) sum.has_real_time_tests = true;
      if (tag == tag_private_file || tag == tag_removed_file)
        sum.private_files[text] = tag == tag_removed_file;
      if (tag == tag_warning) sum.warnings.insert(text);
      if (tag == tag_cluster_warning) sum.cluster_warnings.insert(text);
      if (tag == tag_note) sum.notes.insert(text);
      if (tag == tag_refused_port) sum.refused_ports.insert(std::stoll(text));
      if (tag == tag_new_file || tag == tag_old_file) sum.add_real_file(text, tag == tag_new_file);
    }
  }
  return sum;
}

}  // namespace wt::harness::launch
