#include "sim/registry/store.h"

#include <optional>
#include <string>
#include <utility>

#include "sim/registry/names.h"

namespace wt::registry {
namespace {

constexpr std::string_view kHeadKey = "schema-registry/head";
constexpr std::int32_t kPageRecords = 1000;

// Returns false if the record is damaged.
bool restore(Subjects& subjects, const metadata::KeyValue& record) {
  const std::optional<Change> change = change_from(record.key, record.value.text());
  if (!change) return false;
  const auto* version = std::get_if<VersionChange>(&*change);
  if (version != nullptr && version->value &&
      subjects.schema(version->value->id, context_of(version->subject)) == nullptr)
    return false;
  subjects.apply(*change);
  return true;
}

metadata::Operation operation_of(const Change& change) {
  const std::optional<std::string> value = value_of(change);
  if (!value) return metadata::Operation::erase(key_of(change), metadata::kAny);
  return metadata::Operation::put(key_of(change), Slice::copy_of(*value), metadata::kAny);
}

}  // namespace

Store::Store(Process& process, Calls& calls, const CallOptions& metadata)
    : process_(process), client_(process, calls, metadata) {}

Task<Status> Store::load() {
  head_ = metadata::kAbsent;
  const StatusOr<metadata::WriteResponse> fence =
      co_await client_.put(std::string(kHeadKey), Slice(), metadata::kAny);
  if (!fence.ok()) co_return fence.status();
  Subjects restored;
  std::string after;
  bool more = true;
  while (more) {
    const StatusOr<metadata::ListResponse> page =
        co_await client_.list(std::string(kRecordPrefix), after, kPageRecords);
    if (!page.ok()) co_return page.status();
    for (const metadata::KeyValue& record : page->items) {
      if (!restore(restored, record))
        co_return make_status(StatusCode::kDataLoss, record.key + " is damaged");
      after = record.key;
    }
    more = page->more;
  }
  subjects_ = std::move(restored);
  head_ = fence->version;
  process_.trace("registry.loaded"_label, subjects_.record_count());
  co_return ok_status();
}

Task<Status> Store::write(const std::vector<Change>& changes) {
  metadata::Operations operations;
  operations.push_back(metadata::Operation::put(std::string(kHeadKey), Slice(), head_));
  for (const Change& change : changes) operations.push_back(operation_of(change));
  const StatusOr<metadata::WriteResponse> written = co_await client_.multi(std::move(operations));
  if (!written.ok()) {
    if (written.status().code() != StatusCode::kUnavailable) head_ = metadata::kAbsent;
    co_return written.status();
  }
  head_ = written->version;
  for (const Change& change : changes) subjects_.apply(change);
  co_return ok_status();
}

void import_changes(metadata::MetadataStore& store, const std::vector<Change>& changes) {
  for (const Change& change : changes) {
    if (const std::optional<std::string> value = value_of(change)) {
      store.overwrite(key_of(change), Slice::copy_of(*value));
    } else {
      store.remove(key_of(change));
    }
  }
  store.overwrite(std::string(kHeadKey), Slice());
}

const Subjects& StoreView::subjects(const metadata::MetadataStore& store) {
  const metadata::Version head = store.version_of(kHeadKey);
  if (head == head_) return subjects_;
  subjects_ = Subjects();
  for (const metadata::KeyValue& record : store.items(kRecordPrefix)) restore(subjects_, record);
  head_ = head;
  return subjects_;
}

}  // namespace wt::registry
