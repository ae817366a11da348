#include "sim/controller/acls.h"

#include <algorithm>

#include "sim/controller/cidr.h"

namespace wt::controller {
namespace {

constexpr std::string_view kWildcard = "*";

// An ALLOW also allows the operations that it implies, whereas a DENY denies only its own.
bool covers(const AclEntry& entry, AclOperation wanted) {
  using enum AclOperation;
  const AclOperation given = entry.operation;
  if (given == all || given == wanted) return true;
  if (entry.permission != AclPermission::allow) return false;
  if (wanted == describe) return given == read || given == write || given == remove || given == alter;
  return wanted == describe_configs && given == alter_configs;
}

bool applies(const AclEntry& entry, const AclQuestion& question) {
  return (entry.principal == question.principal || entry.principal == "User:*") &&
         covers(entry, question.operation) &&
         (entry.host == kWildcard || entry.host == question.host || cidr_contains(entry.host, question.host));
}

bool matches(const AclFilter& filter, const AclResource& resource) {
  if (filter.type != AclResourceType::any && filter.type != resource.type) return false;
  const bool any_pattern = filter.pattern == AclPattern::any || filter.pattern == AclPattern::match;
  if (!any_pattern && filter.pattern != resource.pattern) return false;
  if (!filter.name || *filter.name == resource.name) return true;
  if (filter.pattern != AclPattern::match) return false;
  return resource.pattern == AclPattern::literal ? resource.name == kWildcard
                                                 : filter.name->starts_with(resource.name);
}

bool matches(const AclFilter& filter, const AclEntry& entry) {
  return (!filter.principal || *filter.principal == entry.principal) &&
         (!filter.host || *filter.host == entry.host) &&
         (filter.operation == AclOperation::any || filter.operation == entry.operation) &&
         (filter.permission == AclPermission::any || filter.permission == entry.permission);
}

// Whether `outer` covers every name that `inner` covers.
bool includes(const AclResource& outer, const AclResource& inner) {
  const auto is_wildcard = [](const AclResource& resource) {
    return resource.pattern == AclPattern::literal && resource.name == kWildcard;
  };
  if (is_wildcard(outer) || outer == inner) return true;
  return outer.pattern == AclPattern::prefixed && !is_wildcard(inner) && inner.name.starts_with(outer.name);
}

template <class Enum, std::size_t kCount>
std::string_view name_in(const std::string_view (&names)[kCount], Enum value) {
  const auto index = static_cast<std::size_t>(value);
  return index < kCount ? names[index] : names[0];
}

}  // namespace

std::string_view acl_name(AclResourceType type) {
  static constexpr std::string_view kNames[] = {
      "Unknown", "Any", "Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"};
  return name_in(kNames, type);
}

std::string_view acl_name(AclOperation operation) {
  static constexpr std::string_view kNames[] = {"Unknown",
                                                "Any",
                                                "All",
                                                "Read",
                                                "Write",
                                                "Create",
                                                "Delete",
                                                "Alter",
                                                "Describe",
                                                "ClusterAction",
                                                "DescribeConfigs",
                                                "AlterConfigs",
                                                "IdempotentWrite",
                                                "CreateTokens",
                                                "DescribeTokens",
                                                "TwoPhaseCommit"};
  return name_in(kNames, operation);
}

bool AclSet::contains(const Acl& acl) const {
  const auto* entries = by_resource_.find(acl.resource);
  return entries != nullptr && (*entries)->contains(acl.entry);
}

bool AclSet::insert(const Acl& acl) {
  if (contains(acl)) return false;
  if (by_resource_.find(acl.resource) == nullptr) by_resource_.set(acl.resource, {});
  by_resource_.change(acl.resource)->change().insert(acl.entry);
  if (acl.resource.pattern == AclPattern::prefixed) ++prefixes_by_length_.change()[acl.resource.name.size()];
  ++size_;
  return true;
}

bool AclSet::erase(const Acl& acl) {
  if (!contains(acl)) return false;
  std::set<AclEntry>& entries = by_resource_.change(acl.resource)->change();
  entries.erase(acl.entry);
  if (entries.empty()) by_resource_.erase(acl.resource);
  if (acl.resource.pattern == AclPattern::prefixed) {
    auto& lengths = prefixes_by_length_.change();
    if (--lengths[acl.resource.name.size()] == 0) lengths.erase(acl.resource.name.size());
  }
  --size_;
  return true;
}

std::vector<Acl> AclSet::matching(const AclFilter& filter) const {
  std::vector<Acl> found;
  by_resource_.for_each([&](const AclResource& resource, const CowPtr<std::set<AclEntry>>& entries) {
    if (!matches(filter, resource)) return;
    for (const AclEntry& entry : *entries) {
      if (matches(filter, entry)) found.push_back({resource, entry});
    }
  });
  return found;
}

AclVerdict AclSet::decide(const AclQuestion& question, std::string_view name) const {
  AclVerdict verdict = AclVerdict::no_acls;  // A later enumerator overrides an earlier one.
  const auto consult = [&](AclPattern pattern, std::string_view key) {
    const auto* entries = by_resource_.find(AclResource{question.type, pattern, std::string(key)});
    if (entries == nullptr) return;
    verdict = std::max(verdict, AclVerdict::not_allowed);
    for (const std::string_view principal : {question.principal, std::string_view("User:*")}) {
      AclEntry first;
      first.principal = principal;
      for (auto at = (*entries)->lower_bound(first); at != (*entries)->end() && at->principal == principal;
           ++at) {
        if (!applies(*at, question)) continue;
        verdict = std::max(verdict,
                           at->permission == AclPermission::deny ? AclVerdict::denied : AclVerdict::allowed);
      }
    }
  };
  consult(AclPattern::literal, name);
  consult(AclPattern::literal, kWildcard);
  for (const auto& [length, count] : *prefixes_by_length_) {
    if (length > name.size()) break;
    consult(AclPattern::prefixed, name.substr(0, length));
  }
  return verdict;
}

bool AclSet::allows_some(const AclQuestion& question) const {
  std::vector<const AclResource*> allowed;
  std::vector<const AclResource*> denied;
  by_resource_.for_each([&](const AclResource& resource, const CowPtr<std::set<AclEntry>>& entries) {
    if (resource.type != question.type) return;
    for (const AclEntry& entry : *entries) {
      if (applies(entry, question))
        (entry.permission == AclPermission::deny ? denied : allowed).push_back(&resource);
    }
  });
  return std::ranges::any_of(allowed, [&denied](const AclResource* inner) {
    return std::ranges::none_of(denied,
                                [inner](const AclResource* outer) { return includes(*outer, *inner); });
  });
}

}  // namespace wt::controller
