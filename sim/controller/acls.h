// Access control lists (ACLs) as the metadata holds them, and the rules of Kafka's standard authorizer.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/controller/cow_map.h"

namespace wt::controller {

// The values of these four types are those of the Kafka protocol. `any` and `match` occur in filters only.
enum class AclResourceType : std::int8_t {
  unknown,
  any,
  topic,
  group,
  cluster,
  transactional_id,
  delegation_token,
  user
};
enum class AclPattern : std::int8_t { unknown, any, match, literal, prefixed };
enum class AclPermission : std::int8_t { unknown, any, deny, allow };
enum class AclOperation : std::int8_t {
  unknown,
  any,
  all,
  read,
  write,
  create,
  remove,
  alter,
  describe,
  cluster_action,
  describe_configs,
  alter_configs,
  idempotent_write,
  create_tokens,
  describe_tokens,
  two_phase_commit
};

inline constexpr std::string_view kClusterResourceName = "kafka-cluster";

// These return the names that `kafka-acls` uses, such as "TransactionalId" and "DescribeConfigs".
std::string_view acl_name(AclResourceType type);
std::string_view acl_name(AclOperation operation);

struct AclResource {
  AclResourceType type = AclResourceType::unknown;
  AclPattern pattern = AclPattern::literal;
  std::string name;
  friend std::strong_ordering operator<=>(const AclResource&, const AclResource&) = default;
};

struct AclEntry {
  std::string principal;  // "User:alice"
  std::string host;
  AclOperation operation = AclOperation::unknown;
  AclPermission permission = AclPermission::unknown;
  friend std::strong_ordering operator<=>(const AclEntry&, const AclEntry&) = default;
};

struct Acl {
  AclResource resource;
  AclEntry entry;
};

// An absent string matches everything.
struct AclFilter {
  AclResourceType type = AclResourceType::any;
  std::optional<std::string> name;
  AclPattern pattern = AclPattern::any;
  std::optional<std::string> principal;
  std::optional<std::string> host;
  AclOperation operation = AclOperation::any;
  AclPermission permission = AclPermission::any;
};

// Says who wants to do what to which type of resource.
struct AclQuestion {
  std::string_view principal;
  std::string_view host;
  AclOperation operation = AclOperation::unknown;
  AclResourceType type = AclResourceType::unknown;
};

enum class AclVerdict : std::uint8_t {
  no_acls,      // No ACL of any principal covers the resource.
  not_allowed,  // Some do, but none of them matches the question.
  allowed,
  denied,
};

// Copies are cheap. A decision costs one look-up for each length of prefix that is in use.
class AclSet {
 public:
  std::size_t size() const noexcept { return size_; }
  bool contains(const Acl& acl) const;
  // It costs what was changed, and may be true for sets that have become equal again.
  bool has_changed_since(const AclSet& before) const {
    bool has_changed = false;
    decltype(by_resource_)::for_each_difference(before.by_resource_, by_resource_,
                                                [&has_changed](const auto&...) { has_changed = true; });
    return has_changed;
  }
  // These return whether the set has changed.
  bool insert(const Acl& acl);
  bool erase(const Acl& acl);

  // The result is ordered by resource.
  std::vector<Acl> matching(const AclFilter& filter) const;
  AclVerdict decide(const AclQuestion& question, std::string_view name) const;
  // Whether an ACL allows the operation on at least one resource of the type, and no other takes that back.
  bool allows_some(const AclQuestion& question) const;

 private:
  CowMap<AclResource, CowPtr<std::set<AclEntry>>> by_resource_;
  CowPtr<std::map<std::size_t, std::size_t>> prefixes_by_length_;
  std::size_t size_ = 0;
};

}  // namespace wt::controller
