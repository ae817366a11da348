// `wavetank judge`
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <iostream>

#include "harness/cli/commands.h"
#include "harness/core/journal/text_file.h"
#include "harness/core/simulation/check_names.h"
#include "harness/core/text/text.h"
#include "harness/replay/scenario/history_file.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

// The kinds of mistakes that this history tells too little for.
std::vector<std::string> not_judged(const scenario::WrittenHistory& written,
                                    const std::set<clients::AnomalyKind>& ambiguous) {
  using clients::AnomalyKind;
  const std::vector<clients::History::Client>& clients = written.history.clients;
  const auto any = [&clients](const auto& is_so) {
    return std::any_of(clients.begin(), clients.end(), is_so);
  };
  const bool audited = !written.audit.all.empty() || !written.audit.committed.empty();
  std::vector<std::string> kinds;
  // A cleaner may remove any record without a key.
  const auto lacks_key = [&written](const clients::History::Write& write) {
    return !write.key && write.offset >= 0 && written.audit.compacted.contains(write.place.first);
  };
  if (!audited || std::ranges::any_of(written.history.writes, lacks_key))
    kinds.push_back(anomaly_name(AnomalyKind::lost));
  if (written.audit.committed.empty()) {
    kinds.push_back(anomaly_name(AnomalyKind::torn));
    if (!audited || any([](const auto& client) { return client.read_committed; }))
      kinds.push_back(anomaly_name(AnomalyKind::skipped));
  }
  const bool groups = any([](const auto& client) { return !client.group.empty(); });
  if (groups && (written.audit.committed.empty() || written.audit.drained.empty()))
    kinds.push_back(anomaly_name(AnomalyKind::unseen));
  const auto ends_untold = [](const auto& one) { return one.fate == clients::Fate::done && one.ending == 0; };
  if (std::ranges::any_of(written.history.transactions, ends_untold))
    kinds.push_back(anomaly_name(AnomalyKind::early_read));
  if (!written.history.deliveries.empty() && written.audit.emptied.empty())
    kinds.push_back(anomaly_name(AnomalyKind::undelivered));
  for (const AnomalyKind kind : ambiguous) {
    if (std::ranges::count(kinds, anomaly_name(kind)) == 0) kinds.push_back(anomaly_name(kind));
  }
  return kinds;
}

std::string joined(const std::vector<std::string>& words) {
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "" : ", ") + word;
  return out;
}

void print(const JudgeArguments& arguments, const scenario::WrittenHistory& written,
           const std::vector<clients::Anomaly>& anomalies, const std::vector<std::string>& missing) {
  const clients::History& history = written.history;
  const std::size_t reads = history.reads.size() + history.deliveries.size();
  if (!arguments.json) {
    for (const clients::Anomaly& anomaly : anomalies)
      std::printf("%s: %s\n", check_title(check_name(anomaly.kind)).c_str(), printable(anomaly.what).c_str());
    std::printf("%zu writes and %zu reads of %zu clients: %s\n", written.sends, reads, history.clients.size(),
                anomalies.empty() ? "no anomaly found" : "anomalies found");
    if (!missing.empty())
      std::printf("Not checked, because the history has too little information: %s.\n",
                  joined(missing).c_str());
    if (!history.writes.empty() &&
        std::ranges::count(history.writes, clients::Fate::done, &clients::History::Write::fate) == 0)
      std::puts("No send was acknowledged, so nothing was shown about writes.");
    return;
  }
  json::object out;
  out["clients"] = history.clients.size();
  out["writes"] = written.sends;
  out["reads"] = reads;
  json::array list;
  for (const clients::Anomaly& anomaly : anomalies)
    list.push_back(json::object{{"check", check_name(anomaly.kind)}, {"problem", anomaly.what}});
  out["findings"] = std::move(list);
  out["not_judged"] = json::array(missing.begin(), missing.end());
  std::printf("%s\n", json::serialize(out).c_str());
}

}  // namespace

int judge(const JudgeArguments& arguments) {
  const bool is_file = arguments.file != "-";
  std::ifstream file;
  if (const Status opened = is_file ? open_text_file(arguments.file, file) : ok_status(); !opened.ok()) {
    std::fprintf(stderr, "wavetank: cannot read '%s': %s\n", printable(arguments.file).c_str(),
                 std::string(message_of(opened)).c_str());
    return kExitDamaged;
  }
  const StatusOr<scenario::WrittenHistory> written = scenario::read_history(is_file ? file : std::cin);
  if (!written.ok()) {
    std::fprintf(stderr, "%s:%s\n", printable(arguments.file).c_str(),
                 printable(message_of(written.status())).c_str());
    return kExitDamaged;
  }
  std::set<clients::AnomalyKind> ambiguous;
  const std::vector<clients::Anomaly> anomalies = scenario::anomalies_of(*written, &ambiguous);
  const std::vector<std::string> missing = not_judged(*written, ambiguous);
  print(arguments, *written, anomalies, missing);
  if (!anomalies.empty()) return kExitUnsafe;
  if (arguments.allows_unchecked_loss ||
      std::ranges::count(missing, anomaly_name(clients::AnomalyKind::lost)) == 0)
    return 0;
  std::fflush(stdout);
  std::fputs(
      "wavetank: The result is inconclusive, because a lost record would not show. End the history with an "
      "audit, or give --allow unchecked-loss.\n",
      stderr);
  return kExitInconclusive;
}

}  // namespace wt::harness::cli
