// CreateDelegationToken (38), RenewDelegationToken (39), ExpireDelegationToken (40), DescribeDelegationToken
// (41): tokens are only for clients that have authenticated, and need a secret key that no broker has here.
#include "sim/kafka/wire/messages/delegation_tokens.h"

#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/server/service.h"

namespace wt::kafka {
namespace {

constexpr Version kFirstVersionWithRequester = 3;

ErrorCode refusal_for(const ConnectionState& connection) {
  const bool has_authenticated = connection.sasl != nullptr || !connection.certificate_subject.empty();
  return has_authenticated ? ErrorCode::kDelegationTokenAuthDisabled
                           : ErrorCode::kDelegationTokenRequestNotAllowed;
}

// The controller leaves the times of its refusal at 0, and a broker sets them to -1.
std::int64_t time_beside(ErrorCode refusal) {
  return refusal == ErrorCode::kDelegationTokenAuthDisabled ? 0 : -1;
}

template <class Response>
Reply refuse_change(const RequestContext& context) {
  Response response;
  response.error_code = refusal_for(context.connection);
  response.expiry_timestamp_ms = time_beside(response.error_code);
  return answer_with(std::move(response));
}

}  // namespace

Task<Reply> handle_create_delegation_token(RequestContext& context) {
  const auto& request = context.body<CreateDelegationTokenRequest>();
  const std::string requester(user_of(context.connection));
  const bool names_owner = request.owner_principal_name && !request.owner_principal_name->empty();
  CreateDelegationTokenResponse response;
  response.error_code = refusal_for(context.connection);
  response.principal_type = names_owner ? request.owner_principal_type.value_or("") : "User";
  response.principal_name = names_owner ? *request.owner_principal_name : requester;
  if (context.version() >= kFirstVersionWithRequester) {
    response.token_requester_principal_type = "User";
    response.token_requester_principal_name = requester;
  }
  const std::string owner = response.principal_type + ":" + response.principal_name;
  if (response.error_code == ErrorCode::kDelegationTokenAuthDisabled && owner != "User:" + requester &&
      context.service.options().authorizer &&
      !Authorizer(context).check(AclOperation::create_tokens, AclResourceType::user, owner))
    response.error_code = ErrorCode::kDelegationTokenAuthorizationFailed;
  response.issue_timestamp_ms = response.expiry_timestamp_ms = response.max_timestamp_ms =
      time_beside(response.error_code);
  co_return answer_with(std::move(response));
}

Task<Reply> handle_renew_delegation_token(RequestContext& context) {
  co_return refuse_change<RenewDelegationTokenResponse>(context);
}

Task<Reply> handle_expire_delegation_token(RequestContext& context) {
  co_return refuse_change<ExpireDelegationTokenResponse>(context);
}

Task<Reply> handle_describe_delegation_token(RequestContext& context) {
  DescribeDelegationTokenResponse response;
  response.error_code = refusal_for(context.connection);
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
