// Tells which algorithms a public key is for. key_types.cc asks OpenSSL, and the WebAssembly module its host.
#pragma once

#include <cstdint>
#include <string_view>

namespace wt::harness {

enum class KeyType : std::uint8_t { unreadable, rsa, ec, other };

KeyType type_of_public_key(std::string_view pem);

}  // namespace wt::harness
