// The verdicts are those of java.util.regex.Pattern.compile in OpenJDK 17.
#include "sim/registry/json_schema/java_pattern.h"

#include "tests/catch.h"

namespace wt::registry::json_schema {
namespace {

TEST_CASE("patterns that Java compiles are valid") {
  for (const char* pattern :
       {R"x(^/users/\{id}$)x", R"x(a{2,}?b{1}{3}+)x", R"x({2})x", R"x([]a][^]])x", R"x([\w-.a-][a-z&&[^b]])x",
        R"x([à-ü]\u00e9\x{1F600}\x41\07\cA)x", R"x([\uD800\uDC00-\uDBFF\uDFFF])x",
        R"x((?<year>\d+)\k<year>\1)x", R"x((?i)(?-s:a)(?=a)(?<!b)(?>c))x",
        R"x(\pL\p{Lu}\P{IsLatin}\p{Script=Greek})x", R"x(\Q{[(\E\/\_)x", R"x((?x) a # {)x", ""}) {
    INFO(pattern);
    CHECK(mistake_in_java_pattern(pattern).empty());
  }
}

TEST_CASE("patterns that Java refuses are invalid") {
  for (const char* pattern : {R"x(^/users/{id}$)x",
                              R"x(^a{,3}$)x",
                              R"x(a{3,2})x",
                              R"x(a{99999999999})x",
                              R"x([z-a])x",
                              R"x([ü-à])x",
                              R"x([a-\d])x",
                              R"x([^])x",
                              R"x([[a])x",
                              R"x([\b])x",
                              R"x(a**)x",
                              R"x((*))x",
                              R"x(a|?)x",
                              R"x(a))x",
                              R"x((a)x",
                              R"x(a\)x",
                              R"x(\y)x",
                              R"x(\0)x",
                              R"x(\u{41})x",
                              R"x(\x4)x",
                              R"x(\p{Letter})x",
                              R"x((?P<n>a))x",
                              R"x((?<my_name>a))x",
                              R"x((?<n>a)(?<n>b))x",
                              R"x(\k<n>)x"}) {
    INFO(pattern);
    CHECK_FALSE(mistake_in_java_pattern(pattern).empty());
  }
}

}  // namespace
}  // namespace wt::registry::json_schema
