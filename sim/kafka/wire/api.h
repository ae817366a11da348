// The registry of Kafka APIs, made from the rows of sim/kafka/apis.inc.
//
// versions() are those that the codec can read and write, `offered` those that brokers of each release offer.
#pragma once

#include <cstdint>
#include <span>

#include "sim/formats/schema/schema.h"

namespace wt::kafka {

inline constexpr std::int16_t kProduceKey = 0;
inline constexpr std::int16_t kApiVersionsKey = 18;
inline constexpr int kReleaseLines = 5;  // 4.0 to 4.4

// The versions of one API that brokers offer, by release line; empty where a release lacks the API.
struct Offered {
  schema::VersionRange by_release[kReleaseLines];

  // The same in all releases.
  static constexpr Offered always(schema::Version first, schema::Version last) {
    return since("4.0", first, last);
  }
  // From a release such as "4.1" on.
  static constexpr Offered since(const char* release, schema::Version first, schema::Version last) {
    return Offered().then(release, first, last);
  }
  // Not in the lists of releases: offered by brokers that are set up for it, see kTelemetryApis.
  static constexpr Offered unlisted() { return {}; }

  constexpr Offered then(const char* release, schema::Version first, schema::Version last) const {
    Offered more = *this;
    for (int line = release[2] - '0'; line < kReleaseLines; ++line) more.by_release[line] = {first, last};
    return more;
  }
};

struct ApiSpec {
  std::int16_t key;
  const char* name;
  const schema::Table* request;
  const schema::Table* response;
  Offered offered;

  schema::VersionRange versions() const { return request->versions; }
  bool is_flexible(schema::Version version) const { return request->flexible.contains(version); }
  schema::Version request_header_version(schema::Version version) const {
    return is_flexible(version) ? 2 : 1;
  }
  // ApiVersions answers with the oldest header, so that a client can read it before it knows anything.
  schema::Version response_header_version(schema::Version version) const {
    return key != kApiVersionsKey && is_flexible(version) ? 1 : 0;
  }
};

// Null for keys without definitions.
const ApiSpec* find_api(std::int16_t key);
// All, ordered by key.
std::span<const ApiSpec> all_apis();

}  // namespace wt::kafka
