#include "sim/metadata/store.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/kernel/hash.h"

namespace wt::metadata {
namespace {

// Answers as the calls carry them.
template <class Response>
StatusOr<BodyPtr> as_body(StatusOr<Response> response) {
  if (!response.ok()) return response.status();
  BodyPtr body = std::make_unique<Message<Response>>(std::move(*response));
  return body;
}

KeyValue as_key_value(const KeyTable::Item& item) {
  return {item.key, item.value, item.version};
}

// Greater than every key that begins with `prefix`: no key has a byte as large.
std::string end_of(std::string_view prefix) {
  return std::string(prefix) + '\xff';
}

bool agrees(Version expected, Version version) {
  return expected == kPresent ? version != kAbsent : version == expected;
}

}  // namespace

StatusOr<BodyPtr> MetadataStore::execute(NodeId, MessageBody& body) {
  if (auto* request = message_cast<WriteRequest>(&body)) return as_body(write(request->value));
  if (auto* request = message_cast<GetRequest>(&body)) return as_body(get(request->value));
  if (auto* request = message_cast<ListRequest>(&body)) return as_body(list(request->value));
  if (auto* request = message_cast<EraseRangeRequest>(&body)) return as_body(erase_range(request->value));
  return make_status(StatusCode::kInvalidArgument, "no request of the metadata store");
}

StatusOr<GetResponse> MetadataStore::get(const GetRequest& request) const {
  call_in(request.key);
  const Item* item = items_.find(request.key);
  if (item == nullptr) return make_status(StatusCode::kNotFound, request.key);
  return GetResponse{item->value, item->version};
}

Status MetadataStore::validate(const WriteRequest& request) const {
  if (request.operations.empty()) return make_status(StatusCode::kInvalidArgument, "nothing to write");
  if (request.operations.size() > limits_.max_operations)
    return make_status(StatusCode::kInvalidArgument, "too many operations in one write");
  for (const Operation& operation : request.operations) {
    if (operation.key.empty() || operation.key.size() > limits_.max_key_bytes)
      return make_status(StatusCode::kInvalidArgument, "a key is empty or too long");
    if (operation.value.size() > limits_.max_value_bytes)
      return make_status(StatusCode::kInvalidArgument, "the value of " + operation.key + " is too long");
    if (operation.expected < kPresent)
      return make_status(StatusCode::kInvalidArgument, "there is no such version");
  }
  return ok_status();
}

// Whether every operation finds the version that it expects. Operations on the same key see the ones before
// them: a put makes a version that nobody can name, an erase makes the key absent.
Status MetadataStore::check(const WriteRequest& request, Found& found) {
  const Operations& operations = request.operations;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& operation = operations[i];
    call_in(operation.key);
    found.push_back(items_.find(operation.key));
    if (operation.expected == kAny) continue;
    Version version = found.back() == nullptr ? kAbsent : found.back()->version;
    for (std::size_t before = 0; before < i; ++before) {
      if (operations[before].kind == OperationKind::check || operations[before].key != operation.key)
        continue;
      version = operations[before].kind == OperationKind::put ? revision_ + 1 : kAbsent;
    }
    if (!agrees(operation.expected, version)) {
      return make_status(StatusCode::kAborted,
                         absl::StrCat(operation.key, " has version ", version, ", not ", operation.expected));
    }
  }
  return ok_status();
}

StatusOr<WriteResponse> MetadataStore::write(WriteRequest& request) {
  if (Status valid = validate(request); !valid.ok()) return valid;
  Found found;
  if (Status agreed = check(request, found); !agreed.ok()) return agreed;
  if (request.mark != 0) {
    note(request.mark);
  } else {
    ++revision_;
  }
  Operations& operations = request.operations;
  // What an operation made of a key, the later ones on that key find.
  const auto made = [&](std::size_t i, std::string_view key, Item* item) {
    for (std::size_t later = i; later < operations.size(); ++later)
      if (later == i || operations[later].key == key) found[later] = item;
  };
  for (std::size_t i = 0; i < operations.size(); ++i) {
    Operation& operation = operations[i];
    const bool writes = operation.kind == OperationKind::put ||
                        (operation.kind == OperationKind::erase && found[i] != nullptr);
    if (writes && listener_) listener_(operation.key);
    if (writes && request.mark == 0) fold(operation.key, operation.value.text(), operation.kind);
    if (operation.kind == OperationKind::put) {
      if (found[i] == nullptr) {
        Item& item = items_.create(std::move(operation.key));
        made(i, item.key, &item);
      }
      put(*found[i], std::move(operation.value));
    } else if (writes) {
      Item& item = *found[i];
      made(i, item.key, nullptr);
      items_.erase(item);
    }
  }
  return WriteResponse{revision_};
}

void MetadataStore::put(Item& item, Slice value) {
  item.value = std::move(value);
  item.version = revision_;
}

void MetadataStore::fold(std::string_view key, std::string_view value, OperationKind kind) noexcept {
  digest_ = fold64(fold64(digest_, text_hash(value)), text_hash(key));
  digest_ = fold64(digest_, static_cast<std::uint64_t>(revision_) * 4 + static_cast<std::uint64_t>(kind));
}

StatusOr<ListResponse> MetadataStore::list(const ListRequest& request) const {
  if (request.limit <= 0) return make_status(StatusCode::kInvalidArgument, "a list needs a positive limit");
  const auto limit = static_cast<std::size_t>(std::min(request.limit, limits_.max_list));
  const bool from_prefix = request.after < request.prefix;
  const std::string end = end_of(request.prefix);
  call_in(from_prefix ? request.prefix : request.after + '\0', end, limit);
  auto place = from_prefix ? items_.from(request.prefix) : items_.after(request.after);
  ListResponse response;
  for (; place != items_.end() && place->first.starts_with(request.prefix); ++place) {
    if (response.items.size() == limit) {
      response.more = true;
      break;
    }
    response.items.push_back(as_key_value(*place->second));
  }
  if (family_ != nullptr && !response.more && response.items.size() == limit)
    response.more = family_->holds(response.items.back().key + '\0', end);
  return response;
}

// The first `limit` keys of the range are here afterwards. No others are called: whoever keeps them would
// find a gap behind every page that somebody has read.
void MetadataStore::call_in(std::string from, std::string_view to, std::size_t limit) const {
  while (limit > 0 && family_ != nullptr && family_->holds(from, to)) {
    const auto next = items_.from(from);
    const bool is_last = next == items_.end() || next->first >= to;
    const std::string until(is_last ? to : next->first);
    limit -= family_->hand_over(from, until, limit);
    if (is_last || limit == 0) return;
    --limit;
    from = until + '\0';
  }
}

StatusOr<EraseRangeResponse> MetadataStore::erase_range(const EraseRangeRequest& request) {
  if (request.limit <= 0)
    return make_status(StatusCode::kInvalidArgument, "erasing a range needs a positive limit");
  const std::int32_t limit = std::min(request.limit, limits_.max_list);
  EraseRangeResponse response;
  if (family_ != nullptr) response = family_->erase_range(request.from, request.to, limit);
  std::vector<std::string_view> keys;
  for (auto place = items_.from(request.from); place != items_.end() && place->first < request.to; ++place) {
    if (response.erased == limit) {
      response.more = true;
      break;
    }
    keys.push_back(place->first);
    ++response.erased;
  }
  for (const std::string_view key : keys) {
    if (listener_) listener_(key);
    items_.erase(*items_.find(key));
  }
  if (response.erased > 0) {
    ++revision_;
    fold(request.from, request.to, OperationKind::erase);
    digest_ = fold64(digest_, static_cast<std::uint64_t>(response.erased));
  }
  return response;
}

// --- a family ---

Version MetadataStore::version_of(std::string_view key) const noexcept {
  const Item* item = items_.find(key);
  return item == nullptr ? kAbsent : item->version;
}

Version MetadataStore::note(std::uint64_t mark) noexcept {
  ++revision_;
  digest_ = fold64(fold64(digest_, mark), static_cast<std::uint64_t>(revision_));
  return revision_;
}

void MetadataStore::restore(std::string key, Slice value, Version version) {
  Item* item = items_.find(key);
  if (item == nullptr) item = &items_.create(std::move(key));
  item->value = std::move(value);
  item->version = version;
}

// --- inspection ---

std::optional<KeyValue> MetadataStore::find(std::string_view key) const {
  call_in(key);
  const Item* item = items_.find(key);
  if (item == nullptr) return std::nullopt;
  return as_key_value(*item);
}

std::size_t MetadataStore::size() const {
  if (family_ != nullptr) family_->hand_over({}, end_of({}), SIZE_MAX);
  return items_.size();
}

std::vector<KeyValue> MetadataStore::items(std::string_view prefix) const {
  if (family_ != nullptr) family_->hand_over(prefix, end_of(prefix), SIZE_MAX);
  std::vector<KeyValue> all;
  for (auto place = items_.from(prefix); place != items_.end() && place->first.starts_with(prefix); ++place)
    all.push_back(as_key_value(*place->second));
  return all;
}

void MetadataStore::overwrite(const std::string& key, Slice value) {
  call_in(key);
  if (listener_) listener_(key);
  ++revision_;
  fold(key, value.text(), OperationKind::put);
  Item* item = items_.find(key);
  put(item == nullptr ? items_.create(key) : *item, std::move(value));
}

void MetadataStore::remove(std::string_view key) {
  call_in(key);
  Item* item = items_.find(key);
  if (item == nullptr) return;
  if (listener_) listener_(key);
  ++revision_;
  fold(key, {}, OperationKind::erase);
  items_.erase(*item);
}

}  // namespace wt::metadata
