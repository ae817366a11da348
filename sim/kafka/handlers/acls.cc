// DescribeAcls (29), CreateAcls (30), DeleteAcls (31). A cluster without an authorizer has no ACLs.
#include "sim/kafka/wire/messages/acls.h"

#include <optional>
#include <string>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/controller/acl_requests.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/server/service.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

using controller::Acl;
using controller::AclFilter;
using controller::AclOperation;
using controller::AclPattern;
using controller::AclPermission;
using controller::AclResourceType;

constexpr const char* kNoAuthorizer = "No Authorizer is configured.";
constexpr const char* kNoAuthorizerOnBroker = "No Authorizer is configured on the broker";
constexpr DurationNs kControllerTimeout_ns = 30 * kSecond_ns;

template <class Wire>
AclFilter filter_of(const Wire& wire) {
  return {static_cast<AclResourceType>(wire.resource_type_filter),
          wire.resource_name_filter,
          static_cast<AclPattern>(wire.pattern_type_filter),
          wire.principal_filter,
          wire.host_filter,
          static_cast<AclOperation>(wire.operation),
          static_cast<AclPermission>(wire.permission_type)};
}

Acl acl_of(const CreateAclsRequest::AclCreation& wire) {
  return {{static_cast<AclResourceType>(wire.resource_type),
           static_cast<AclPattern>(wire.resource_pattern_type), wire.resource_name},
          {wire.principal, wire.host, static_cast<AclOperation>(wire.operation),
           static_cast<AclPermission>(wire.permission_type)}};
}

template <class Enum>
bool is_between(Enum value, Enum first, Enum last) {
  return value >= first && value <= last;
}

// Returns the name of the first field with a value that Kafka does not know, or an empty string.
std::string unknown_field(const AclFilter& filter) {
  if (!is_between(filter.type, AclResourceType::any, AclResourceType::user)) return "resourceType";
  if (!is_between(filter.pattern, AclPattern::any, AclPattern::prefixed)) return "patternType";
  if (!is_between(filter.operation, AclOperation::any, AclOperation::two_phase_commit)) return "operation";
  return is_between(filter.permission, AclPermission::any, AclPermission::allow) ? "" : "permissionType";
}

// Kafka cannot parse a request in which one of these is 0, and closes the connection.
bool is_unreadable(const AclFilter& filter) {
  return filter.type == AclResourceType() || filter.pattern == AclPattern() ||
         filter.operation == AclOperation() || filter.permission == AclPermission();
}

AclFilter values_of(const Acl& acl) {
  return {acl.resource.type, std::nullopt,        acl.resource.pattern, std::nullopt,
          std::nullopt,      acl.entry.operation, acl.entry.permission};
}

bool has_value_of_filters(const Acl& acl) {
  return acl.resource.type == AclResourceType::any || acl.resource.pattern == AclPattern::any ||
         acl.resource.pattern == AclPattern::match || acl.entry.operation == AclOperation::any ||
         acl.entry.permission == AclPermission::any;
}

template <class Wire>
void set_resource(const controller::AclResource& resource, Wire& wire) {
  wire.resource_type = static_cast<std::int8_t>(resource.type);
  wire.resource_name = resource.name;
  wire.pattern_type = static_cast<std::int8_t>(resource.pattern);
}

template <class Wire>
void set_entry(const controller::AclEntry& entry, Wire& wire) {
  wire.principal = entry.principal;
  wire.host = entry.host;
  wire.operation = static_cast<std::int8_t>(entry.operation);
  wire.permission_type = static_cast<std::int8_t>(entry.permission);
}

Reply refuse_creations(const RequestContext& context, ErrorCode code,
                       const std::optional<std::string>& message) {
  CreateAclsResponse response;
  response.results.assign(context.body<CreateAclsRequest>().creations.size(), {code, message});
  return answer_with(std::move(response));
}

Reply refuse_deletions(const RequestContext& context, ErrorCode code,
                       const std::optional<std::string>& message) {
  DeleteAclsResponse response;
  response.filter_results.assign(context.body<DeleteAclsRequest>().filters.size(), {code, message, {}});
  return answer_with(std::move(response));
}

}  // namespace

Task<Reply> handle_describe_acls(RequestContext& context) {
  DescribeAclsResponse response;
  if (!context.service.options().authorizer) {
    response.error_code = ErrorCode::kSecurityDisabled;
    response.error_message = kNoAuthorizerOnBroker;
    co_return answer_with(std::move(response));
  }
  const AclFilter filter = filter_of(context.body<DescribeAclsRequest>());
  if (is_unreadable(filter)) co_return Reply(Reply::Kind::close);
  const std::vector<Acl> acls = context.broker.image().acls().matching(filter);
  for (std::size_t i = 0; i < acls.size(); ++i) {
    if (i == 0 || acls[i].resource != acls[i - 1].resource)
      set_resource(acls[i].resource, response.resources.emplace_back());
    set_entry(acls[i].entry, response.resources.back().acls.emplace_back());
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_create_acls(RequestContext& context) {
  if (!context.service.options().authorizer)
    co_return refuse_creations(context, ErrorCode::kSecurityDisabled, kNoAuthorizer);
  controller::CreateAcls wanted;
  CreateAclsResponse response;
  for (const auto& creation : context.body<CreateAclsRequest>().creations) {
    Acl acl = acl_of(creation);
    if (is_unreadable(values_of(acl))) co_return Reply(Reply::Kind::close);
    // Kafka does not check for these values, and reports the exception that they cause.
    if (has_value_of_filters(acl))
      co_return refuse_creations(context, ErrorCode::kUnknownServerError, std::nullopt);
    const std::string unknown = unknown_field(values_of(acl));
    response.results.emplace_back();
    if (unknown.empty()) {
      wanted.acls.push_back(std::move(acl));
    } else {
      response.results.back() = {ErrorCode::kInvalidRequest, "Invalid " + unknown + " UNKNOWN"};
    }
  }
  controller::MetadataFollower& follower = context.broker.follower();
  auto result = co_await follower.ask(wanted, kControllerTimeout_ns);
  if (!result.ok()) co_return refuse_creations(context, ErrorCode::kRequestTimedOut, std::nullopt);
  co_await follower.catch_up_briefly(result->end_offset);
  std::size_t next = 0;
  for (auto& creation : response.results) {
    if (creation.error_code != ErrorCode::kNone) continue;
    const controller::Error& error = result->errors.at(next++);
    creation = {error.code, error.message};
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_delete_acls(RequestContext& context) {
  if (!context.service.options().authorizer)
    co_return refuse_deletions(context, ErrorCode::kSecurityDisabled, kNoAuthorizer);
  controller::DeleteAcls wanted;
  DeleteAclsResponse response;
  for (const auto& wire : context.body<DeleteAclsRequest>().filters) {
    AclFilter filter = filter_of(wire);
    if (is_unreadable(filter)) co_return Reply(Reply::Kind::close);
    const std::string unknown = unknown_field(filter);
    auto& filter_result = response.filter_results.emplace_back();
    if (unknown.empty()) {
      wanted.filters.push_back(std::move(filter));
      continue;
    }
    filter_result.error_code = ErrorCode::kInvalidRequest;
    filter_result.error_message = unknown == "resourceType" || unknown == "patternType"
                                      ? "Unknown patternFilter."
                                      : "Unknown entryFilter.";
  }
  controller::MetadataFollower& follower = context.broker.follower();
  auto result = co_await follower.ask(wanted, kControllerTimeout_ns);
  if (!result.ok()) co_return refuse_deletions(context, ErrorCode::kRequestTimedOut, std::nullopt);
  co_await follower.catch_up_briefly(result->end_offset);
  std::size_t next = 0;
  for (auto& filter_result : response.filter_results) {
    if (filter_result.error_code != ErrorCode::kNone) continue;
    filter_result.error_message.reset();
    for (const Acl& acl : result->deleted.at(next++)) {
      auto& match = filter_result.matching_acls.emplace_back();
      match.error_message.reset();
      set_resource(acl.resource, match);
      set_entry(acl.entry, match);
    }
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
