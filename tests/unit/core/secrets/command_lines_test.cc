#include "harness/core/secrets/command_lines.h"

#include "tests/catch.h"

namespace wt::harness::secrets {

TEST_CASE("a printed command has no secret, also in a script for a shell") {
  const std::string script = GENERATE(
      "serve --sasl-user a:MARK --sasl-user=b:MARK --token-key -MARK", R"(serve --sasl-user "a:MARK MARK")",
      R"(serve --set "tokenSecretKey=data:;base64,MARK" --set tokenSecretKey='data:;base64,MARK')",
      R"(serve --set "sasl.jaas.config=org.X required user_bob=\"MARK\";")",
      "a --password MARK; b -Dssl.key.password=MARK",
      "PULSAR_PREFIX_brokerClientAuthenticationParameters=token:MARK a --auth-params token:MARK -X "
      "ssl.key.pem=MARK",
      "psql postgresql://u:MARK@MARK@db/shop 'jdbc:postgresql://db/shop?user=u&password=MARK'",
      R"(sh -c 'DB_PASSWORD="MARK MARK" run')");
  CHECK_THAT(in_shell_text(script), !Catch::Contains("MARK"));
  CHECK(in_command_line({"sh", "-c", script}).back() == in_shell_text(script));
}

TEST_CASE("a printed command keeps all that is no secret") {
  const std::string script =
      GENERATE("pytest --no-token tests/a.py 'a.py::login[token=expired]'",
               R"(DB_PASSWORD="$PASSWORD" run --token-key file:key | grep "it's")", "echo 'open");
  CHECK(in_shell_text(script) == script);
  CHECK(in_command_line({"--sasl-user", "ann:hers", "X_TOKEN=a b", "http://u:p@host"}) ==
        std::vector<std::string>{"--sasl-user", "ann:***", "X_TOKEN=***", "http://u@host"});
}

}  // namespace wt::harness::secrets
