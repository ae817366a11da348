#include "sim/cluster/commands/access.h"

#include <array>
#include <bit>
#include <charconv>
#include <string>
#include <vector>

#include "sim/formats/text/utf8.h"

namespace wt::cluster::commands {
namespace {

struct AccessListRequest {
  std::int64_t limit = 1000;

  void describe(Table& table) {
    table.name("ListLimit");
    table.field("limit", limit, "The greatest number of items to return.").between(1, kMaxId);
  }
};

struct AclState {
  std::string principal;
  std::string host;
  std::string permission;
  std::string operation;
  std::string resource_type;
  std::string resource_name;
  bool prefixed = false;

  void describe(Table& table) {
    table.name("AclState");
    table.field("principal", principal, "The principal, such as `User:alice`.");
    table.field("host", host, "The client's host, or `*`.");
    table.field("permission", permission, "The effect.").one_of({"Allow", "Deny"});
    table.field("operation", operation, "The operation as `kafka-acls` names it, such as `Read`.");
    table.field("resource_type", resource_type, "The type of the resource, such as `Topic`.");
    table.field("resource_name", resource_name, "The name of the resource, or `*`.");
    table.field("prefixed", prefixed, "Whether the name is a prefix.");
  }
};

struct AclList {
  std::vector<AclState> acls;
  std::int64_t total = 0;

  void describe(Table& table) {
    table.name("AclList");
    table.field("acls", acls, "The first ACLs, by resource.");
    table.field("total", total, "How many there are, including those beyond `limit`.");
  }
};

Result<AclList> list_acls(const Context& context, const AccessListRequest& request) {
  AclList out;
  const controller::ImagePtr image = context.cluster.image();
  if (image == nullptr) return out;
  out.total = static_cast<std::int64_t>(image->acls().size());
  for (const auto& [resource, entry] : image->acls().matching({})) {
    if (std::ssize(out.acls) == request.limit) break;
    out.acls.push_back({as_utf8(entry.principal), as_utf8(entry.host),
                        entry.permission == controller::AclPermission::allow ? "Allow" : "Deny",
                        std::string(controller::acl_name(entry.operation)),
                        std::string(controller::acl_name(resource.type)), as_utf8(resource.name),
                        resource.pattern == controller::AclPattern::prefixed});
  }
  return out;
}

struct QuotaState {
  Map<std::string> entity;
  Map<std::string> limits;

  void describe(Table& table) {
    table.name("QuotaState");
    table.field("entity", entity, "The name of the `user`, `client-id` or `ip`, or `<default>`.");
    table.field("limits", limits, "The value of each quota, such as `producer_byte_rate`.");
  }
};

struct QuotaList {
  std::vector<QuotaState> quotas;
  std::int64_t total = 0;

  void describe(Table& table) {
    table.name("QuotaList");
    table.field("quotas", quotas, "The first entities that have a quota.");
    table.field("total", total, "How many there are, including those beyond `limit`.");
  }
};

std::string quota_text(std::uint64_t bits) {
  std::array<char, 512> digits{};  // No value has more digits than this, even without an exponent.
  // float-ok: the protocol's field is a double, and it is only printed
  const auto value = std::bit_cast<double>(bits);
  return {digits.data(),
          std::to_chars(digits.data(), digits.data() + digits.size(), value, std::chars_format::fixed).ptr};
}

Result<QuotaList> list_quotas(const Context& context, const AccessListRequest& request) {
  QuotaList out;
  const controller::ImagePtr image = context.cluster.image();
  if (image == nullptr) return out;
  out.total = std::ssize(image->quotas());
  for (const auto& [entity, limits] : image->quotas()) {
    if (std::ssize(out.quotas) == request.limit) break;
    QuotaState& state = out.quotas.emplace_back();
    for (const auto& [type, name] : entity)
      state.entity.entries.emplace_back(type, as_utf8(name.value_or("<default>")));
    for (const auto& [key, bits] : limits) state.limits.entries.emplace_back(key, quota_text(bits));
  }
  return out;
}

}  // namespace

Command acls_query() {
  return query<&list_acls>("acls", "Lists the ACLs in the cluster's metadata.").route("GET", "/v1/acls");
}

Command quotas_query() {
  return query<&list_quotas>("quotas", "Lists the client quotas in the cluster's metadata.")
      .route("GET", "/v1/quotas");
}

}  // namespace wt::cluster::commands
