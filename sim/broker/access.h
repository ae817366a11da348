// Who the clients of a broker are, and what they may do: the same for Kafka's and Pulsar's.
//
// By default everybody may do everything. Otherwise clients show a token, a certificate or a password;
// roles that are users of the cluster may do everything, others what they were granted.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "sim/controller/image.h"
#include "sim/kernel/status.h"
#include "sim/kernel/time.h"

namespace wt::broker {

struct Access {
  std::string key;             // of the tokens; empty: nobody is asked for one
  std::string anonymous_role;  // of clients that do not log in; empty: they are refused
  std::map<std::string, std::string, std::less<>> users;  // and their passwords

  // These come from the settings of a Pulsar broker.
  bool authorizes = true;           // If not, every role that has authenticated may do everything.
  bool takes_certificates = false;  // A Pulsar client may log in with its TLS certificate.
  bool has_wildcards = false;       // The role of a grant may begin or end with '*'.
  std::string super_roles;          // It is a list with commas, which the admin API can replace.
  std::string role_claim = "sub";
  std::string audience_claim;  // If it is named, a token must list `audience` there.
  std::string audience;

  bool is_open() const noexcept { return key.empty() && !takes_certificates; }
  bool is_superuser(const controller::MetadataImage& image, std::string_view role) const;
  // The role, or a sentence.
  StatusOr<std::string> role_of(std::string_view token, TimeNs now_ns) const;
  // The same of a user, "name:password".
  StatusOr<std::string> role_of_user(std::string_view name_and_password) const;
  // Returns the common name in a certificate's subject, which is in the form of RFC 2253.
  static StatusOr<std::string> role_of_certificate(std::string_view subject);
  // "produce" to a topic or "consume" from it: its namespace or the topic itself says so.
  bool allows(const controller::MetadataImage& image, std::string_view topic, std::string_view role,
              std::string_view action) const;
  // Whether the tenant names the role among its administrators.
  bool administrates(const controller::MetadataImage& image, std::string_view tenant,
                     std::string_view role) const;
};

}  // namespace wt::broker
