#include "harness/core/diagnosis/trouble.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"
#include "sim/broker/partition.h"
#include "sim/kafka/server/context.h"
#include "sim/traffic/events.h"

namespace wt::harness::diagnosis {
namespace {

constexpr auto kTroubleNames = std::to_array<std::pair<const char*, const char*>>({
    {"lost", "losses of records"},
    {"leader", "troubles with leaders"},
    {"fenced", "fenced producers"},
    {"refused", "refusals"},
    {"duplicate", "writers of duplicates"},
    {"reordered", "writers whose records are out of order"},
    {"lso", "transactions that hold a partition"},
    {"silent", "consumers that miss records"},
    {"repeated", "consumers that get records again"},
    {"aborted", "consumers of aborted records"},
    {"group", "troubled groups"},
    {"subscription", "troubled subscriptions"},
});
static_assert(kTroubleNames.size() == static_cast<std::size_t>(Trouble::Kind::subscription) + 1);

}  // namespace

TroubledPartition::TroubledPartition(const broker::PartitionIdentity& identity)
    : TroubledPartition(identity.topic, identity.index) {}

const char* name_of(Trouble::Kind kind) {
  return kTroubleNames.at(static_cast<std::size_t>(kind)).first;
}

const char* plural_of(Trouble::Kind kind) {
  return kTroubleNames.at(static_cast<std::size_t>(kind)).second;
}

bool Findings::admits(const Condition& condition) {
  if (usual_ != nullptr && usual_->contains(condition)) return false;
  if (seen_ != nullptr) seen_->insert(condition);
  return true;
}

void Findings::add(const std::string& subject, Trouble trouble) {
  const TroubledPartition partition =
      trouble.partitions.empty() ? TroubledPartition() : trouble.partitions.front();
  if (admits({trouble.kind, subject, trouble.error, partition, ""})) troubles_.push_back(std::move(trouble));
}

Trouble& Findings::affect(Trouble::Kind kind, const std::string& cause, const TroubledPartition& partition,
                          absl::FunctionRef<std::string()> sentence, TimeNs time_ns,
                          const std::string& error) {
  return affect({kind, cause, error, partition, ""}, sentence, time_ns);
}

Trouble& Findings::affect(const Condition& condition, absl::FunctionRef<std::string()> sentence,
                          TimeNs time_ns) {
  if (!admits(condition)) return left_out_;
  const TroubledPartition& partition = condition.partition;
  const auto rank = [](const TroubledPartition& one) {
    return std::tuple<bool, const TroubledPartition&>(one.topic.starts_with("__"), one);
  };
  const auto [place, is_new] =
      causes_.emplace(std::pair(condition.kind, condition.subject), troubles_.size());
  if (is_new) troubles_.push_back({condition.kind, "", {}, time_ns, condition.error});
  Trouble& trouble = troubles_[place->second];
  trouble.partitions.push_back(partition);
  if (rank(trouble.partitions.front()) < rank(partition)) return trouble;
  std::swap(trouble.partitions.front(), trouble.partitions.back());
  trouble.text = sentence();
  return trouble;
}

std::vector<Trouble> Findings::take() {
  for (const auto& [cause, place] : std::exchange(causes_, {})) {
    Trouble& trouble = troubles_[place];
    const std::int64_t more = std::ssize(trouble.partitions) - 1;
    if (more > 0)
      absl::StrAppend(&trouble.text, " This also affects ",
                      more == 1 ? trouble.partitions[1].name() : counted(more, "other partition"), ".");
  }
  return std::exchange(troubles_, {});
}

std::vector<Trouble> abridged_troubles(std::vector<Trouble> all) {
  constexpr std::size_t kMostSentencesOfKind = 3;
  constexpr std::size_t kMostSentence_bytes = 1000;
  std::ranges::stable_sort(all, {}, &Trouble::kind);
  std::vector<Trouble> out;
  for (auto next = all.begin(); next != all.end();) {
    const Trouble::Kind kind = next->kind;
    const auto end = std::find_if(next, all.end(), [kind](const Trouble& one) { return one.kind != kind; });
    const bool fits = static_cast<std::size_t>(end - next) <= kMostSentencesOfKind;
    for (const auto named = fits ? end : next + (kMostSentencesOfKind - 1); next != named; ++next)
      out.push_back({kind, shortened_in_middle(printable(next->text), kMostSentence_bytes),
                     std::move(next->partitions), next->time_ns});
    if (fits) continue;
    const std::string text = absl::StrCat("There are ", end - next, " more ", plural_of(kind), ".");
    std::set<TroubledPartition> partitions;
    for (; next != end; ++next) partitions.insert(next->partitions.begin(), next->partitions.end());
    out.push_back({kind, text, {partitions.begin(), partitions.end()}});
  }
  return out;
}

std::string moment_text(TimeNs time_ns, TimeNs start_ns) {
  const std::int64_t tenths = (time_ns - start_ns) / (100 * kMillisecond_ns);
  return absl::StrCat(tenths / 10, ".", tenths % 10, " s");
}

std::string client_noun(std::string_view name) {
  return (name.starts_with("client ") ? "" : "client ") + std::string(name);
}

std::string client_text(std::string_view name) {
  return name.empty() ? "A client" : "The " + client_noun(name);
}

std::string shortened_in_middle(const std::string& text, std::size_t most_bytes) {
  if (text.size() <= most_bytes) return text;
  std::size_t rest = text.size() - most_bytes / 2;
  while (rest < text.size() && (static_cast<unsigned char>(text[rest]) & 0xC0U) == 0x80U) ++rest;
  return shortened(text, most_bytes / 2) + " " + text.substr(rest);
}

std::string successor_text(std::string_view name) {
  return name.empty() ? "a newer producer" : "the producer " + std::string(name);
}

std::string late_request_text(const events::Takeover& takeover, TimeNs start_ns) {
  const std::string_view client = takeover.request.client_id;
  std::string text = absl::StrCat("a late ", takeover.request.request.api->name, " of the ",
                                  client_noun(client.empty() ? "(no name)" : client), ", which arrived at ",
                                  moment_text(takeover.arrived_ns, start_ns));
  if (takeover.is_overtaken) text += ", before the request that it has undone";
  if (takeover.has_met_rule && takeover.began_ns > takeover.arrived_ns)
    absl::StrAppend(&text, ", and which a fault rule held back until ",
                    moment_text(takeover.began_ns, start_ns));
  if (takeover.has_client_left) text += ". Its connection was closed by then";
  return text;
}

std::string rough_duration(DurationNs duration_ns) {
  const std::int64_t ms = duration_ns / kMillisecond_ns;
  const std::int64_t whole_s = ms / 1000;
  if (whole_s < 20) return absl::StrCat(whole_s, ".", ms / 100 % 10, " s");
  if (whole_s < 600) return absl::StrCat(whole_s, " s");
  return whole_s < 36'000 ? absl::StrCat(whole_s / 60, " min") : absl::StrCat(whole_s / 3600, " h");
}

std::string diagnosis_text(const std::vector<Trouble>& troubles) {
  std::string text = troubles.empty() ? "" : "diagnosis:\n";
  for (const Trouble& trouble : troubles) absl::StrAppend(&text, "  ", trouble.text, "\n");
  return text;
}

cluster::json::array describe_troubles(const std::vector<Trouble>& troubles) {
  cluster::json::array out;
  for (const Trouble& trouble : troubles) {
    cluster::json::object item;
    item["kind"] = name_of(trouble.kind);
    item["text"] = trouble.text;
    cluster::json::array& partitions = item["partitions"].emplace_array();
    for (const TroubledPartition& one : trouble.partitions) partitions.emplace_back(one.name());
    out.emplace_back(std::move(item));
  }
  return out;
}

}  // namespace wt::harness::diagnosis
