package wavetank.spring;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Overrides the addresses that an application gives to single client roles, which Spring prefers to the common ones.
 * It decides at each lookup, because a test's dynamic properties may be registered later.
 */
final class ClientAddresses extends EnumerablePropertySource<Object> {
  private static final String COMMON = "spring.kafka.bootstrap-servers";
  private static final String COMMON_PROPERTY = "spring.kafka.properties.bootstrap.servers";

  /** The test sets the address with any of the {@code synonyms}. Otherwise it is that of the property {@code common}. */
  private record Address(List<String> synonyms, String common) {}

  private final ConfigurableEnvironment environment;
  private final Map<String, Address> addresses = new LinkedHashMap<>();

  ClientAddresses(ConfigurableEnvironment environment) {
    super("wavetank.roles");
    this.environment = environment;
    for (String role : List.of("producer", "consumer", "admin", "streams")) {
      String servers = "spring.kafka." + role + ".bootstrap-servers";
      String property = "spring.kafka." + role + ".properties.bootstrap.servers";
      Address address = new Address(List.of(property, servers, COMMON_PROPERTY), COMMON);
      addresses.put(servers, address);
      overrideIfSet(property, address);
      overrideIfSet("spring.kafka." + role + ".properties.schema.registry.url",
          new Address(List.of(), BootstrapServers.REGISTRY_URL));
    }
    for (String name : List.of(COMMON_PROPERTY, "spring.cloud.stream.kafka.binder.brokers",
        "spring.cloud.stream.kafka.streams.binder.brokers")) {
      overrideIfSet(name, new Address(List.of(), COMMON));
    }
  }

  private void overrideIfSet(String name, Address address) {
    String value = find(name, false);
    if (value != null && !value.startsWith("mock://")) addresses.put(name, address);
  }

  @Override
  public String[] getPropertyNames() {
    return addresses.keySet().toArray(String[]::new);
  }

  @Override
  public Object getProperty(String name) {
    Address address = addresses.get(name);
    if (address == null) return null;
    String own = find(name, true);
    for (String synonym : address.synonyms()) {
      if (own == null) own = find(synonym, true);
    }
    return own != null ? own : "${" + address.common() + "}";
  }

  /** Spring puts the properties of a test before the system properties, and those of an application after them. */
  private String find(String name, boolean onlyOfTest) {
    String wanted = relaxed(name);
    for (PropertySource<?> other : environment.getPropertySources()) {
      if (onlyOfTest && other.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) break;
      if (other.getName().startsWith("wavetank") || !(other instanceof EnumerablePropertySource<?> listed)) continue;
      List<String> values = new ArrayList<>();
      for (String key : listed.getPropertyNames()) {
        if (key.regionMatches(true, 0, "spring", 0, 6) && relaxed(key).equals(wanted)) {
          values.add(String.valueOf(listed.getProperty(key)));
        }
      }
      if (!values.isEmpty()) return String.join(",", values);
    }
    return null;
  }

  /** Drops what Spring Boot's binding ignores, and the index of a list's element. */
  private static String relaxed(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("\\[\\d+]$|[^a-z0-9]", "");
  }
}
