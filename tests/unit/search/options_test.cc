// The command line of explore, and what WAVETANK_EXPLORE_OPTIONS adds to it.
#include <string>
#include <vector>

#include "harness/cli/linux/explore_arguments.h"
#include "tests/catch.h"

namespace wt::harness::cli {
namespace {

TEST_CASE("The options of the environment are split at spaces outside quotes and have the last word") {
  const ExploreArguments parsed =
      parse_explore_arguments({"--service", "true", "--jobs", "4", "--allow", "lost", "--", "pytest", "-q"},
                              " --only 'slow SEND \"a\" #1'  --jobs=2 --allow stuck");
  REQUIRE(parsed.message.empty());
  CHECK(parsed.settings.jobs == 2);
  CHECK(parsed.settings.only == std::vector<std::string>{"slow SEND \"a\" #1"});
  CHECK(parsed.settings.promises.allows(oracle::VerdictKind::lost));
  CHECK(parsed.settings.promises.allows(oracle::VerdictKind::stuck));
  for (const char* wrong : {"--only 'open", "--check $(date)", "--check $NO_SUCH_VARIABLE"})
    CHECK_THAT(parse_explore_arguments({"--service", "true"}, wrong).message,
               Catch::Contains("WAVETANK_EXPLORE_OPTIONS"));
}

TEST_CASE("--allow takes the kinds that can explain a failed test, and commands must not be empty") {
  const auto message = [](const std::string& option, const std::string& value) {
    return parse_explore_arguments({"--service", "true", option, value}).message;
  };
  for (const char* kind : {"redelivered", "redelivered:invoices", "surfaced", "timed-out", "check-differs"})
    CHECK(message("--allow", kind).empty());
  CHECK_THAT(message("--allow", "passed"), Catch::Contains("is none of"));
  CHECK_THAT(message("--allow", "stuck:orders"), Catch::Contains("stuck takes no topic"));
  CHECK_THAT(message("--check", " "), Catch::Contains("--check needs a command"));
  CHECK_THAT(message("--service", ""), Catch::Contains("--service"));
}

TEST_CASE("A bad promise, date or seed is refused with its cause") {
  const auto message = [](const std::string& option, const std::string& value) {
    return parse_explore_arguments({"--service", "true", option, value, "--", "true"}).message;
  };
  CHECK(message("--promise", R"(topic: "out" varies: "value.at")").empty());
  CHECK_THAT(message("--promise", R"(topic: "out" vary: "value")"), Catch::Contains("--promise"));
  CHECK_THAT(message("--promises", "/no/such/file"), Catch::Contains("cannot read '/no/such/file'"));
  for (const char* date : {"2026-02-30", "1969-12-31", "tomorrow", "2026-05-01T12:00"})
    CHECK_THAT(message("--date", date), Catch::Contains("is not a date"));
  CHECK_THAT(message("--seed", "0"), Catch::Contains("--seed"));
  CHECK(parse_explore_arguments({"--service", "true", "--date", "1970-01-02T00:00:01Z", "--", "true"})
            .date_ns == 86'401 * kSecond_ns);
  CHECK(parse_explore_arguments({"--service", "true", "--date", "1970-01-02T01:00:01+01:00"}).date_ns ==
        86'401 * kSecond_ns);
}

}  // namespace
}  // namespace wt::harness::cli
