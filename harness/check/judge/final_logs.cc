#include "harness/check/judge/final_logs.h"

namespace wt::harness::scenario {

FinalLogs::FinalLogs(const clients::History& history, const clients::Audit& audit)
    : audit_(audit), effects_(clients::effects_of_losses(history, audit)) {
  // An earlier judge has used the same names.
  std::map<std::string_view, std::uint32_t> last;
  for (std::uint32_t i = 0; i < history.clients.size(); ++i) last[history.clients[i].name] = i;
  for (const auto& [name, logs] : {std::pair(&audit.all, &all_), std::pair(&audit.committed, &committed_)}) {
    const auto reader = last.find(*name);
    for (const clients::History::Read& read : history.reads) {
      if (reader != last.end() && read.client == reader->second) (*logs)[read.place][read.offset] = &read;
    }
  }
}

}  // namespace wt::harness::scenario
