#include "tests/conformance/runner/permissions.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/controller/acls.h"
#include "tests/conformance/runner/cluster_steps.h"
#include "tests/conformance/runner/step_fields.h"

namespace wt::conformance {
namespace {

using controller::AclOperation;
using controller::AclPermission;
using controller::AclResourceType;

struct Permission {
  AclOperation operation = AclOperation::unknown;
  AclResourceType type = AclResourceType::unknown;
  std::string name;
};

template <class Enum>
Enum value_named(std::string_view name, Enum last) {
  for (int number = 1; number <= static_cast<int>(last); ++number) {
    if (controller::acl_name(static_cast<Enum>(number)) == name) return static_cast<Enum>(number);
  }
  return Enum::unknown;
}

absl::StatusOr<Permission> read_permission(const json::value& written) {
  const std::string all(written.is_string() ? view(written.get_string()) : "");
  const std::pair<std::string, std::string> words = absl::StrSplit(all, absl::MaxSplits(' ', 1));
  const std::pair<std::string, std::string> resource = absl::StrSplit(words.second, absl::MaxSplits(':', 1));
  Permission permission{value_named(words.first, AclOperation::create_tokens),
                        value_named(resource.first, AclResourceType::user), resource.second};
  if (permission.type == AclResourceType::cluster) permission.name = controller::kClusterResourceName;
  if (permission.operation == AclOperation::unknown || permission.type == AclResourceType::unknown ||
      permission.name.empty())
    return absl::InvalidArgumentError(absl::StrCat(json::serialize(written), " is not a permission"));
  return permission;
}

void add_acl(Principal& principal, AclPermission verdict, const Permission& permission) {
  json::object acl{{"resourceName", permission.name}, {"principal", "User:" + principal.user}, {"host", "*"}};
  acl["resourceType"] = static_cast<int>(permission.type);
  acl["resourcePatternType"] = static_cast<int>(controller::AclPattern::literal);
  acl["operation"] = static_cast<int>(permission.operation);
  acl["permissionType"] = static_cast<int>(verdict);
  principal.acls.push_back(std::move(acl));
}

// ACLs arrive in the order of their creation, so a broker that knows the last one knows them all.
absl::Status wait_for(Exchange& exchange, const json::object& acl) {
  json::object filter{{"resourceTypeFilter", acl.at("resourceType")},
                      {"resourceNameFilter", acl.at("resourceName")},
                      {"patternTypeFilter", acl.at("resourcePatternType")},
                      {"principalFilter", acl.at("principal")},
                      {"hostFilter", acl.at("host")},
                      {"operation", acl.at("operation")},
                      {"permissionType", acl.at("permissionType")}};
  Target& target = exchange.target();
  for (const std::int64_t give_up_ms = target.now_ms() + kSettleWait_ms; target.now_ms() < give_up_ms;) {
    const absl::StatusOr<json::value> known = exchange.ask(1, {"DescribeAcls", 3, filter});
    if (!known.ok()) return known.status();
    if (find(*known, "resources[0]") != nullptr) return absl::OkStatus();
    target.sleep_ms(kPollEvery_ms);
  }
  return absl::DeadlineExceededError("the broker does not learn of the ACLs");
}

absl::Status expect_success(Exchange& exchange, const ConnectionId& connection, const RequestStep& request) {
  if (absl::Status sent = exchange.send(request, connection); !sent.ok()) return sent;
  const absl::StatusOr<Answer> answer = exchange.receive(connection, kAnswerWait_ms);
  if (!answer.ok()) return answer.status();
  const json::value* code = find(answer->message, "errorCode");
  if (code != nullptr && *code == 0) return absl::OkStatus();
  return absl::InternalError(absl::StrCat("cannot log in: ", json::serialize(answer->message)));
}

}  // namespace

absl::StatusOr<std::vector<Principal>> principals_for(const json::value& needs, const std::string& prefix) {
  if (!needs.is_array() || needs.get_array().empty())
    return absl::InvalidArgumentError("\"needs\" is not a list of permissions");
  std::vector<Principal> principals(needs.get_array().size() + 2);
  for (std::size_t i = 0; i < principals.size(); ++i) principals[i].user = absl::StrCat(prefix, "-", i);
  std::size_t lacking = 0;
  for (const json::value& written : needs.get_array()) {
    const absl::StatusOr<Permission> permission = read_permission(written);
    if (!permission.ok()) return permission.status();
    ++lacking;
    add_acl(principals[lacking], AclPermission::allow,
            {AclOperation::all, permission->type, permission->name});
    for (std::size_t i = 1; i < principals.size(); ++i)
      add_acl(principals[i], i == lacking ? AclPermission::deny : AclPermission::allow, *permission);
  }
  return principals;
}

absl::Status grant(Exchange& exchange, const std::vector<Principal>& principals) {
  json::array acls;
  for (const Principal& principal : principals)
    acls.insert(acls.end(), principal.acls.begin(), principal.acls.end());
  json::object request;
  request["creations"] = acls;
  const absl::StatusOr<json::value> created = exchange.ask(1, {"CreateAcls", 3, std::move(request)});
  if (!created.ok()) return created.status();
  for (const json::value& result : created->at("results").as_array()) {
    if (result.at("errorCode") != 0)
      return absl::InternalError(absl::StrCat("cannot create an ACL: ", json::serialize(result)));
  }
  return wait_for(exchange, acls.back().as_object());
}

absl::Status log_in(Exchange& exchange, const ConnectionId& connection, std::string_view user) {
  constexpr std::int64_t kYear2100_s = 4'102'444'800;
  json::object handshake;
  handshake["mechanism"] = "OAUTHBEARER";
  if (absl::Status begun = expect_success(exchange, connection, {"SaslHandshake", 1, handshake}); !begun.ok())
    return begun;
  json::object login;
  json::object& claims =
      login["authBytes"].emplace_object()["bearer"].emplace_object()["claims"].emplace_object();
  claims["sub"] = json_view(user);
  claims["exp"] = kYear2100_s;
  return expect_success(exchange, connection, {"SaslAuthenticate", 2, login});
}

}  // namespace wt::conformance
