// The requests that change ACLs at the controller.
#pragma once

#include <vector>

#include "sim/controller/acls.h"
#include "sim/controller/errors.h"
#include "sim/controller/planner.h"

namespace wt::controller {

struct CreateAcls {
  struct Response {
    std::vector<Error> errors;  // one for each ACL
    MetadataOffset end_offset = 0;
  };
  std::vector<Acl> acls;
};

struct DeleteAcls {
  struct Response {
    std::vector<std::vector<Acl>> deleted;  // for each filter
    MetadataOffset end_offset = 0;
  };
  std::vector<AclFilter> filters;
};

CreateAcls::Response plan(Planner& planner, const CreateAcls& request);
DeleteAcls::Response plan(Planner& planner, const DeleteAcls& request);

}  // namespace wt::controller
