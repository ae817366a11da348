#include "harness/host/config/config_file.h"

#include <sstream>

#include "tests/catch.h"

namespace wt::harness {
namespace {

// Returns "NAME=value" for each variable, and then the notes.
std::vector<std::string> env_file_as_read(const std::vector<std::string>& lines) {
  std::vector<std::string> notes;
  const StatusOr<std::map<std::string, Property>> properties = read_env_file(lines, {}, notes);
  REQUIRE(properties.ok());
  std::vector<std::string> read;
  for (const auto& [name, property] : *properties) read.push_back(name + "=" + property.value);
  read.insert(read.end(), notes.begin(), notes.end());
  return read;
}

}  // namespace

TEST_CASE("an invalid escape stays in an env file, and is refused in a properties file") {
  CHECK(env_file_as_read(
            {R"(A=C:\users\tom)", R"(B='C:\users')", R"(C=\u0041 # C:\users)", R"(log.dirs=\u)"}) ==
        std::vector<std::string>{R"(A=C:\users\tom)", R"(B=C:\users)", "C=A", R"(log.dirs=\u)"});
  std::istringstream input(R"(log.dirs=C:\users)");
  CHECK_FALSE(read_properties(input).ok());
}

TEST_CASE("a backslash at the end of a line swallows no setting of an image, and names another variable") {
  using Assignments = std::vector<std::string>;
  CHECK(env_file_as_read({"A=C:\\", "KAFKA_NUM_PARTITIONS=3", "B=b # in C:\\", "export clusterName=west"}) ==
        Assignments{"A=C:\\", "B=b", "KAFKA_NUM_PARTITIONS=3", "clusterName=west"});
  CHECK(env_file_as_read({"A=User:\\", "CN=shop"}) ==
        Assignments{"A=User:CN=shop",
                    "1: A continues after a backslash with a line that Compose reads as another variable"});
  CHECK(env_file_as_read({"A=x \\", "  username=a,\\", "  KAFKA_PORT://:1", "B='User:\\", "CN=shop'"}) ==
        Assignments{"A=x username=a,KAFKA_PORT://:1", "B=User:CN=shop"});
  std::istringstream input("a=\\\nclusterName=west");
  CHECK(read_properties(input).value().at("a").value == "clusterName=west");
}

}  // namespace wt::harness
