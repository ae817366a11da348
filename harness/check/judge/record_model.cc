// What each protocol's consumers must see of a record (docs/simulated/interoperability.md).
#include <algorithm>
#include <map>

#include "absl/strings/escaping.h"
#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/models.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::scenario {
namespace {

using clients::History;
using Contents = History::Contents;
using Headers = decltype(Contents::headers);

std::string bytes_text(const std::optional<std::string>& bytes) {
  return bytes ? "'" + absl::CHexEscape(*bytes) + "'" : "null";
}

std::string headers_text(const Headers& headers) {
  std::string text;
  for (const auto& [name, value] : headers)
    absl::StrAppend(&text, text.empty() ? "" : ", ", name, "=", bytes_text(value));
  return "{" + text + "}";
}

// Properties have no order, and the broker may add one of its own.
Headers sorted_properties(Headers properties) {
  std::erase_if(properties, [](const auto& one) { return one.first == "__ksn_internal_header_format"; });
  std::ranges::stable_sort(properties);
  return properties;
}

Headers as_properties(const Headers& headers) {
  std::map<std::string, std::string> last;
  for (const auto& [name, value] : headers) {
    const std::string bytes = value.value_or("");
    last[name] = is_utf8(bytes) ? bytes : absl::Base64Escape(bytes);
  }
  return sorted_properties({last.begin(), last.end()});
}

std::string contents_difference(const Contents& got, const Contents& due) {
  const auto instead = [](const char* what, const auto& one, const auto& other) {
    return absl::StrCat(what, one, " instead of ", other);
  };
  if (got.key != due.key) return instead("the key ", bytes_text(got.key), bytes_text(due.key));
  if (got.is_null != due.is_null)
    return got.is_null ? "null instead of an empty value" : "an empty value instead of null";
  if (got.headers != due.headers)
    return instead("the headers ", headers_text(got.headers), headers_text(due.headers));
  if (due.timestamp_ms >= 0 && got.timestamp_ms != due.timestamp_ms)
    return instead("the timestamp ", got.timestamp_ms, due.timestamp_ms);
  // A producer that has died has told neither of the following.
  if (due.publish_time_ms < 0) return "";
  if (got.publish_time_ms != due.publish_time_ms)
    return instead("the publish time ", got.publish_time_ms, due.publish_time_ms);
  if (got.schema_version == due.schema_version) return "";
  return instead("the schema version ", got.schema_version.value_or(-1), due.schema_version.value_or(-1));
}

class RecordModel {
 public:
  RecordModel(const History& history, const clients::Audit& audit) : history_(history), audit_(audit) {}

  template <class Seen>
  void check(const std::vector<Seen>& all, clients::Findings& findings) const {
    for (const Seen& seen : all) {
      // Another reader may have got an equal record of the former topic.
      const bool is_final = history_.clients[seen.client].name == audit_.all ||
                            audit_.knows_only_successor(seen.client, seen.place.first);
      if (!seen.contents || seen.send == 0 ||
          (!is_final && audit_.is_deleted_at(seen.place.first, seen.seen)))
        continue;
      const History::Write& write = history_.writes[seen.send - 1];
      const std::string problem =
          write.contents ? difference(seen, *seen.contents, write, *write.contents) : "";
      if (problem.empty()) continue;
      findings.add(clients::AnomalyKind::altered, {seen.place, seen.seen},
                   absl::StrCat("'", history_.clients[seen.client].name, "' has got '", seen.value, "' of ",
                                partition_text(seen.place), " with ", problem, "."));
    }
  }

 private:
  std::string difference(const History::Read& read, const Contents& got, const History::Write& write,
                         Contents due) const {
    if (history_.clients[write.client].publishes && due.timestamp_ms == 0)
      due.timestamp_ms = due.publish_time_ms;
    due.publish_time_ms = -1;
    return with_append_time(read.place, read.seen, got, std::move(due));
  }

  std::string difference(const History::Delivery& delivery, Contents got, const History::Write& write,
                         Contents due) const {
    if (history_.clients[write.client].publishes) return contents_difference(got, due);
    const auto format = audit_.entry_formats.find(delivery.place.first);
    if (format != audit_.entry_formats.end() && delivery.seen < format->second.changed &&
        !fits(delivery.packing, format->second.name, write))
      return "an entry that is not in the format '" + format->second.name + "'";
    if (delivery.packing == History::Packing::single && delivery.key != due.key)
      return "the ordering key " + bytes_text(delivery.key) + " instead of " + bytes_text(due.key);
    if (delivery.packing != History::Packing::kafka_batch) {
      got.headers = sorted_properties(std::move(got.headers));
      due.headers = as_properties(due.headers);
    }
    return with_append_time(delivery.place, delivery.seen, got, std::move(due));
  }

  std::string with_append_time(const History::Place& place, History::Moment seen, const Contents& got,
                               Contents due) const {
    const auto since = audit_.append_times.find(place.first);
    if (since != audit_.append_times.end() && since->second < seen) due.timestamp_ms = -1;
    return contents_difference(got, due);
  }

  static bool fits(History::Packing packing, const std::string& format, const History::Write& write) {
    if (format == "kafka") return packing == History::Packing::kafka_batch;
    if (format == "pulsar_non_batched") return packing == History::Packing::single;
    return packing == History::Packing::pulsar_batch ||
           (packing == History::Packing::single && !write.is_in_batch);
  }

  const History& history_;
  const clients::Audit& audit_;
};

}  // namespace

void check_records(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  const RecordModel model(history, audit);
  model.check(history.reads, findings);
  model.check(history.deliveries, findings);
}

}  // namespace wt::harness::scenario
