#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/catch.h"
#include "tests/conformance/runner/row.h"

namespace versions_test {

using namespace wt::conformance;

namespace {

constexpr const char* kRows = R"({"rows": [
{"name": "fetch-v*-empty", "versions": [5, 7], "about": "nothing is there", "steps": [{"api": "Metadata", "version": 5}, {"api": "Fetch", "version": "*"}]},

{"name": "alone", "about": "one version", "steps": [{"api": "Fetch", "version": 4}]}
]}
)";

class RowFile {
 public:
  explicit RowFile(const std::string& text)
      : folder_(std::filesystem::temp_directory_path() / ("wavetank-rows-" + std::to_string(getpid()))) {
    std::filesystem::create_directories(folder_ / "rows");
    std::ofstream(path()) << text;
  }
  ~RowFile() { std::filesystem::remove_all(folder_); }
  std::string folder() const { return (folder_ / "rows").string(); }
  std::string path() const { return (folder_ / "rows" / "some.json").string(); }
  std::string text() const {
    std::ostringstream out;
    out << std::ifstream(path()).rdbuf();
    return out.str();
  }

 private:
  std::filesystem::path folder_;
};

}  // namespace

TEST_CASE("a row for several versions is one for each, and one again in the file", "[conformance]") {
  const RowFile file(kRows);
  auto rows = load_rows(file.folder());
  REQUIRE(rows.ok());
  REQUIRE(rows->size() == 3);
  CHECK((*rows)[0].name == "fetch-v5-empty");
  CHECK((*rows)[1].name == "fetch-v7-empty");
  CHECK((*rows)[1].steps()[0].at("version") == 5);
  CHECK((*rows)[1].steps()[1].at("version") == 7);
  REQUIRE(save_rows(file.path(), *rows).ok());
  const auto again = load_rows(file.folder());
  REQUIRE(again.ok());
  CHECK(again->size() == 3);
  CHECK(file.text().find(R"("version": "*")") != std::string::npos);
}

TEST_CASE("versions that come to differ are rows of their own", "[conformance]") {
  const RowFile file(kRows);
  auto rows = load_rows(file.folder());
  REQUIRE(rows.ok());
  (*rows)[1].steps()[1].as_object()["expect"] = json::object{{"errorCode", "NONE"}};
  REQUIRE(save_rows(file.path(), *rows).ok());
  CHECK(file.text().find("*") == std::string::npos);
  const auto again = load_rows(file.folder());
  REQUIRE(again.ok());
  CHECK((*again)[1].name == "fetch-v7-empty");
  CHECK_FALSE((*again)[1].source.contains("versions"));
}

TEST_CASE("versions need a place in the name", "[conformance]") {
  const RowFile file(R"({"rows": [{"name": "fetch", "versions": [5], "steps": []}]})");
  CHECK_FALSE(load_rows(file.folder()).ok());
}

}  // namespace versions_test
