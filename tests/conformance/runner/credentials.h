// The certificates and tokens of cases with TLS or OAUTHBEARER. They are made anew in each run, so that the
// repository holds no private key and nothing in it expires.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "tests/conformance/runner/json_text.h"

struct ssl_st;

namespace wt::conformance {

// Replaces "${credentials}" with a folder that lasts as long as the process. It holds `broker.pem` (a key and
// its certificate), `ca.pem` (the issuer of client certificates) and `keys.json` (the key set of tokens).
std::string with_credentials_folder(const std::string& setting);

// Returns the first message of an OAUTHBEARER client. The description has the token's `claims`, and
// optionally `signed` (with RS256), `act_as` and `extensions`, a list of "key=value".
absl::StatusOr<std::string> bearer_message(const json::value& description);

using TlsSession = std::shared_ptr<ssl_st>;

// Makes the handshake on a connected socket. Unless `subject` is empty, the client has a certificate for it.
// A subject is written as "O=Acme/CN=orders", and "/+UID=7" adds an attribute to the previous component.
absl::StatusOr<TlsSession> start_tls(int descriptor, std::string_view subject);

}  // namespace wt::conformance
