// SCRAM (RFC 5802, RFC 7677) without channel binding: the server's side, and credentials.
#pragma once

#include "sim/formats/crypto/crypto.h"
#include "sim/kafka/security/sasl/mechanism.h"
#include "sim/kafka/security/sasl/scram_messages.h"

namespace wt::kafka::sasl {

using crypto::Digest;

Digest digest_of(Mechanism mechanism) noexcept;
// `a` and `b` have the same length.
std::string exclusive_or(std::string_view a, std::string_view b);

// What a server keeps of a password; the salted one is what clients send to set a credential.
ScramCredential credential_of_salted(Mechanism mechanism, std::string_view salted_password, std::string salt,
                                     std::int32_t iterations);
// Returns a text from which credential_of_salted() makes the same credential, but with which nobody can log
// in.
std::string stand_in_for_salted(Mechanism mechanism, std::string_view salted_password);
ScramCredential credential_of(Mechanism mechanism, std::string_view password, std::string salt,
                              std::int32_t iterations);

class ScramExchange final : public Exchange {
 public:
  ScramExchange(Mechanism mechanism, std::string server_nonce)
      : mechanism_(mechanism), server_nonce_(std::move(server_nonce)) {}

  Step evaluate(std::string_view message, const Users& users) override;

 private:
  Step first(std::string_view message, const Users& users);
  Step last(std::string_view message);

  Mechanism mechanism_;
  std::string server_nonce_;
  ScramCredential credential_;
  std::string nonce_;         // the client's part and ours
  std::string client_first_;  // without the header
  std::string server_first_;  // empty: it was not sent yet
};

}  // namespace wt::kafka::sasl
