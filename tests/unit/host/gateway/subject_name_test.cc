// The expected names are those of X500Principal.getName() in OpenJDK 17.
#include "harness/host/gateway/subject_name.h"

#include <memory>
#include <vector>

#include "tests/catch.h"

namespace {

struct Attribute {
  const char* type;
  const char* value;
  bool joins_previous = false;
};

std::string java_name_of(const std::vector<Attribute>& attributes) {
  const std::unique_ptr<X509_NAME, decltype(&X509_NAME_free)> name(X509_NAME_new(), &X509_NAME_free);
  for (const Attribute& attribute : attributes) {
    REQUIRE(X509_NAME_add_entry_by_txt(name.get(), attribute.type, MBSTRING_UTF8,
                                       reinterpret_cast<const unsigned char*>(attribute.value), -1, -1,
                                       attribute.joins_previous ? -1 : 0) == 1);
  }
  return wt::harness::java_subject_name(*name);
}

}  // namespace

TEST_CASE("a certificate's subject has Java's form") {
  CHECK(java_name_of({}).empty());
  CHECK(java_name_of({{"O", "Acme"}, {"CN", "orders"}, {"emailAddress", "a@b.example"}}) ==
        "1.2.840.113549.1.9.1=#160b6140622e6578616d706c65,CN=orders,O=Acme");
  CHECK(java_name_of({{"serialNumber", "7"},
                      {"UID", "u"},
                      {"DC", "ex"},
                      {"street", "s"},
                      {"O", " Zoë"},
                      {"OU", "x", true},
                      {"CN", "a=b#c,d "}}) ==
        R"(CN=a\=b\#c\,d\ ,O=\ Zoë+OU=x,STREET=s,DC=ex,UID=u,2.5.4.5=#130137)");
}
