// Any bytes as the conversation of a service with a test. The byte 0xFE begins
// a request, and 0xFD a response.
#include <algorithm>
#include <cstdlib>

#include "harness/process/supervisor/calls.h"

namespace {

using namespace wt::harness::process;

constexpr std::int64_t kLink = 1;
constexpr std::string_view kMarks = "\xFE\xFD";

void require(bool condition) {
  if (!condition) std::abort();
}

// Returns the calls, after checking that a tap without a script changes no byte.
std::vector<Call> converse(std::string_view text, const CallScript& script) {
  CallTap test(script);
  test.watch(kLink);
  bool is_request = true;
  while (!text.empty()) {
    const std::string_view bytes = text.substr(0, text.find_first_of(kMarks));
    if (!bytes.empty() && is_request) {
      const CallTap::Passage passage = test.on_request(kLink, bytes);
      require(!script.failures.empty() || (passage.bytes == bytes && passage.responses.empty()));
    } else if (!bytes.empty()) {
      const std::vector<Message> passed = test.on_arrival({ShimData{kLink}, std::string(bytes)});
      require(!script.failures.empty() || (passed.size() == 1 && passed[0].payload == bytes));
    }
    is_request = bytes.size() < text.size() && text[bytes.size()] == kMarks[0];
    text.remove_prefix(std::min(text.size(), bytes.size() + 1));
  }
  test.on_arrival({ShimClose{kLink, 1}});
  return test.calls();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  CallScript script;
  for (const Call& call : converse(text, {})) {
    require(call.nth > 0 && call.status >= 0 && call.status < 1000);
    script.failures.push_back({call, call.nth % 2 == 0});
  }
  converse(text, script);
  return 0;
}
