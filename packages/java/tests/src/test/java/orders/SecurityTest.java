package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import wavetank.Wavetank;

/** On a secured cluster, Kafka's own client needs no settings but those of the fixture. */
class SecurityTest {
  private static final String USERS = " --sasl-user bob:se\"cr:et\\ --sasl-user carol:other";

  @RegisterExtension static Wavetank shared = secured("SASL_SSL" + USERS);

  static Wavetank secured(String arguments) {
    return Wavetank.brokers(1).topic("orders", 1).arguments(("--security-protocol " + arguments).split(" "));
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "SASL_PLAINTEXT" + USERS,
    "SASL_PLAINTEXT --set sasl.enabled.mechanisms=SCRAM-SHA-256" + USERS,
    "SASL_SSL --sasl-mechanisms=OAUTHBEARER,SCRAM-SHA-512" + USERS,
    "SASL_PLAINTEXT --sasl-mechanisms OAUTHBEARER" + USERS,
    "SASL_SSL --sasl-mechanisms OAUTHBEARER --token-key key --tls-client-auth required" + USERS,
    "SASL_PLAINTEXT --set listener.name.sasl_plaintext.plain.sasl.jaas.config="
        + "org.apache.kafka.common.security.plain.PlainLoginModule\trequired\tuser_bob=\"b\";",
    "SSL --tls-client-auth required"})
  void clientConfigIsEnough(String arguments) throws Exception {
    try (Wavetank tank = secured(arguments).start()) {
      OrdersTest.send(tank.clientConfig(), "orders", "a");
      assertEquals(1, tank.partition("orders", 0).leo());
    }
    assertNull(System.getProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls"));
  }

  @Nested
  @SpringJUnitConfig(SpringTest.Application.class)
  class InSpring {
    @Autowired Environment environment;

    @Test
    void thePropertiesAreEnough() throws Exception {
      Map<String, Object> config = new HashMap<>();
      config.put("bootstrap.servers", environment.getProperty("spring.kafka.bootstrap-servers"));
      for (String name : shared.securityConfig().keySet()) {
        config.put(name, environment.getRequiredProperty("spring.kafka.properties." + name));
      }
      OrdersTest.send(config, "orders", "a");
      assertEquals(1, shared.partition("orders", 0).leo());
    }
  }
}
