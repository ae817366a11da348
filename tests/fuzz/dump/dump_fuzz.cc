// Any bytes as a file to load. The verdict must not depend on how they are cut into parts. A file that is
// refused must change nothing, and one that is taken must give a dump that loads and dumps as itself.
#include <cstdio>
#include <cstdlib>

#include "sim/cluster/dump/parser.h"
#include "tests/unit/cluster/dump_sim.h"

namespace {

using namespace wt;

// More would only cost time.
constexpr std::size_t kMostPartitions = 50;

void require(bool condition, const std::string& detail) {
  if (condition) return;
  std::fprintf(stderr, "%s\n", detail.c_str());
  std::abort();
}

Status parse_in_parts(cluster::dump::Parser& parser, std::string_view bytes, std::size_t part_bytes) {
  for (; bytes.size() > part_bytes; bytes.remove_prefix(part_bytes)) {
    if (Status taken = parser.take(bytes.substr(0, part_bytes), false); !taken.ok()) return taken;
  }
  return parser.take(bytes, true);
}

bool is_small(const cluster::dump::Contents& contents) {
  std::size_t partitions = 0;
  for (const auto& [name, topic] : contents.topics)
    partitions += static_cast<std::size_t>(topic.line.partitions.value_or(1));
  for (const auto& [name, log] : contents.logs) partitions += static_cast<std::size_t>(name.second);
  return partitions <= kMostPartitions;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  cluster::dump::Parser whole(0);
  cluster::dump::Parser cut(0);
  const Status verdict = whole.take(bytes, true);
  require(parse_in_parts(cut, bytes, 1 + size % 13) == verdict, verdict.ToString());
  for (const cluster::dump::ParserOptions& options :
       {cluster::dump::ParserOptions{cluster::dump::Restart::whole, {}},
        cluster::dump::ParserOptions{cluster::dump::Restart::none, "t"}}) {
    cluster::dump::Parser in_parts(0, {}, options);
    const Status other = cluster::dump::Parser(0, {}, options).take(bytes, true);
    require(parse_in_parts(in_parts, bytes, 1 + size % 13) == other, other.ToString());
  }
  if (!verdict.ok() || !is_small(whole.contents())) return 0;

  test::DumpSim first;
  const std::string empty = first.dump();
  const std::string error = first.load_error(bytes);
  const std::string dump = first.dump();
  require(first.finding().empty(), first.finding());
  if (!error.empty()) {
    require(error.ends_with("Nothing was loaded.") && dump == empty, error);
    return 0;
  }
  test::DumpSim second;
  second.load(dump);
  require(second.dump() == dump, dump);
  return 0;
}
