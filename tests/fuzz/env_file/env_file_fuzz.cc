// Any bytes as an env file. Each value that is read must come back unchanged when it is written in quotes.
#include <cstdlib>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "harness/host/config/config_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using wt::harness::read_env_file;
  std::vector<std::string> notes;
  const std::string text(data, data + size);
  const auto properties = read_env_file(absl::StrSplit(text, '\n'), {{"OUT", "side"}}, notes);
  if (!properties.ok()) return 0;
  notes.clear();
  for (const auto& [name, property] : *properties) {
    const std::string line =
        "A=\"" + absl::StrReplaceAll(property.value, {{"\\", "\\\\"}, {"\"", "\\\""}, {"$", "\\$"}}) +
        "\" # \"";
    const auto again = read_env_file(absl::StrSplit(line, '\n'), {}, notes);
    if (!again.ok() || again->at("A").value != property.value || !notes.empty()) std::abort();
  }
  return 0;
}
