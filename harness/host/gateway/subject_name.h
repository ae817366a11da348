// The subject of a certificate as Kafka names its principal.
#pragma once

#include <openssl/x509.h>

#include <string>

namespace wt::harness {

// Returns what Java's X500Principal.getName() returns. That is the form of RFC 2253, in which an attribute
// without a keyword in that RFC, such as an email address, is an OID with a hexadecimal value.
std::string java_subject_name(const X509_NAME& subject);

}  // namespace wt::harness
