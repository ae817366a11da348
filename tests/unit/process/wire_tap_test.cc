#include "harness/process/supervisor/wire_tap.h"

#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "tests/catch.h"

namespace wt::harness::process::wire_tap_test {
namespace {

std::string text_of(const SliceList& slices) {
  std::string text;
  for (const Slice& slice : slices) text += slice.text();
  return text;
}

WireTap::News fetch(WireTap& tap, const std::string& records) {
  constexpr std::int16_t kFetch = 1;
  constexpr std::int16_t kVersion = 4;
  const kafka::ApiSpec& api = *kafka::find_api(kFetch);
  kafka::RequestHeader header;
  header.request_api_key = kFetch;
  header.request_api_version = kVersion;
  const kafka::FetchRequest request;
  ClientFacts facts;
  tap.on_request(text_of(kafka::encode_request(api, header, &request).value()), facts);
  kafka::FetchResponse response;
  response.responses.emplace_back().partitions.emplace_back().records = SliceList{Slice::copy_of(records)};
  return tap.on_response(text_of(kafka::encode_response(api, kVersion, 0, &response).value()));
}

}  // namespace

TEST_CASE("A consumer spins once it has fetched the same records hundreds of times in a row") {
  WireTap tap(Wire::kafka);
  for (int retry = 0; retry < 100; ++retry) REQUIRE(fetch(tap, "marker") == WireTap::News::records);
  CHECK_FALSE(tap.is_spinning());
  for (int retry = 0; retry < 200; ++retry) fetch(tap, "marker");
  CHECK((fetch(tap, "marker") == WireTap::News::none && tap.is_spinning()));
  fetch(tap, GENERATE("", "order"));
  CHECK((fetch(tap, "marker") == WireTap::News::records && !tap.is_spinning()));
}

}  // namespace wt::harness::process::wire_tap_test
