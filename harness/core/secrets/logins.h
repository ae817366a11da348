// Keeps the passwords and token keys of a cluster's options from its simulation, and so from its recording.
//
// The simulation gets stand-ins for them. What a client shows is checked here with the real ones, and becomes
// a stand-in that is right or wrong in the same way. SCRAM needs no password, but its verifier.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/options.h"

namespace wt::harness::secrets {

// Returns the options with stand-ins. It changes nothing in options that have them already.
cluster::ClusterOptions with_stand_ins(cluster::ClusterOptions options);
bool is_stand_in(std::string_view secret);

class Logins {
 public:
  // A resumed run has stand-ins in `given` too, which are right for nobody.
  Logins(const cluster::ClusterOptions& given, const cluster::ClusterOptions& simulated);

  // Whether a stand-in can admit a client, so that none must be able to send one.
  bool admit_anybody() const noexcept { return !users_.empty() || !keys_.empty(); }

  // Each of these returns the stand-in for what a client has sent.
  std::string token(std::string_view token) const;
  // It is a token, or "user:password".
  std::string credential(std::string_view shown) const;
  std::string sasl_message(std::string_view message) const;
  std::string authorization(std::string_view header) const;
  // It is a query, or the body of a request for a token. Fields without a secret stay as they are.
  std::string form(std::string_view form) const;

  // Returns the token that the endpoint would have signed with the real key.
  std::string issued_token(std::string_view token) const;

 private:
  struct User {
    std::string password;  // It is empty if only the verifier is known.
    std::string stand_in;
    std::optional<controller::UserScramRecord> verifier;
  };
  struct Key {
    std::string real;
    std::string stand_in;
  };

  std::string password(std::string_view user, std::string_view password) const;
  std::string plain_message(std::string_view message) const;

  std::map<std::string, User, std::less<>> users_;
  std::vector<Key> keys_;
  std::string signing_key_;  // It is empty unless the token endpoint signs with a stand-in.
};

}  // namespace wt::harness::secrets
