#include "sim/pulsar/wire/commands_auth.h"

namespace wt::pulsar {

// clang-format off
WT_STRUCT(AuthData,
    WT_FIELD(auth_method_name).maybe(1),
    WT_FIELD(auth_data).maybe(2).holds(schema::Secret::credential));
WT_STRUCT(CommandAuth,
    WT_FIELD(sender_version).maybe(1),
    WT_FIELD(data).maybe(2),
    WT_FIELD(protocol_version).maybe(3));
// clang-format on

}  // namespace wt::pulsar
