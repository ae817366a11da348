// Creates and deletes ACLs.
#include <string>

#include "sim/controller/acl_requests.h"
#include "sim/controller/cidr.h"

namespace wt::controller {
namespace {

constexpr std::size_t kMaxAcls = 200'000;
constexpr std::int16_t kFirstMetadataVersionWithCidr = 32;  // 4.4-IV1

Error check_host(const MetadataImage& image, const std::string& host) {
  if (host.empty()) return Error(ErrorCode::kInvalidRequest, "Host pattern cannot be null or empty");
  if (host.find('/') == std::string::npos) return {};
  const auto version = image.features().find("metadata.version");
  if (version == image.features().end() || version->second < kFirstMetadataVersionWithCidr) {
    return Error(ErrorCode::kUnsupportedVersion,
                 "CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.");
  }
  if (is_valid_cidr(host)) return {};
  return Error(ErrorCode::kInvalidRequest, "Invalid CIDR notation '" + host + "'");
}

Error check(const MetadataImage& image, const Acl& acl) {
  const auto invalid = [](const std::string& message) { return Error(ErrorCode::kInvalidRequest, message); };
  if (acl.resource.type == AclResourceType::cluster && acl.resource.name != kClusterResourceName)
    return invalid("The only valid name for the CLUSTER resource is kafka-cluster");
  if (acl.resource.name.empty()) return invalid("Invalid empty resource name");
  if (acl.entry.principal.find(':') == std::string::npos) {
    return invalid("Could not parse principal from `" + acl.entry.principal +
                   "` (no colon is present separating the principal type from the principal name)");
  }
  return check_host(image, acl.entry.host);
}

}  // namespace

CreateAcls::Response plan(Planner& planner, const CreateAcls& request) {
  CreateAcls::Response response;
  for (const Acl& acl : request.acls) {
    Error& error = response.errors.emplace_back(check(planner.image(), acl));
    if (!error.ok() || planner.image().acls().contains(acl)) continue;
    if (planner.image().acls().size() >= kMaxAcls) {
      error = Error(ErrorCode::kPolicyViolation, "A cluster holds at most 200000 ACLs.");
    } else {
      planner.emit(AclRecord{acl, false});
    }
  }
  response.end_offset = planner.image().end_offset();
  return response;
}

DeleteAcls::Response plan(Planner& planner, const DeleteAcls& request) {
  // Every filter reports what it matched before the request, also if an earlier filter matched it too.
  const AclSet before = planner.image().acls();
  DeleteAcls::Response response;
  std::size_t reported = 0;
  for (const AclFilter& filter : request.filters) {
    // Overlapping filters would let the response grow without a bound, so late ones report only what is left.
    const AclSet& searched = reported < kMaxAcls ? before : planner.image().acls();
    for (const Acl& acl : response.deleted.emplace_back(searched.matching(filter))) {
      ++reported;
      if (planner.image().acls().contains(acl)) planner.emit(AclRecord{acl, true});
    }
  }
  response.end_offset = planner.image().end_offset();
  return response;
}

}  // namespace wt::controller
