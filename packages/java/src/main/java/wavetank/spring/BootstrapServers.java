package wavetank.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import wavetank.Wavetank;

/**
 * Points Spring's Kafka, Pulsar and registry properties at the cluster in a static field of the test class. Spring finds
 * this by itself; a class with another cluster gets another application context.
 */
public final class BootstrapServers implements ContextCustomizerFactory {
  static final String REGISTRY_URL = "spring.kafka.properties.schema.registry.url";

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    for (Class<?> type = testClass; type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers()) && field.getType() == Wavetank.class) {
          return new Customizer(valueOf(field));
        }
      }
    }
    boolean nested = testClass.isMemberClass() && !Modifier.isStatic(testClass.getModifiers());
    return nested ? createContextCustomizer(testClass.getEnclosingClass(), attributes) : null;
  }

  private static Wavetank valueOf(Field field) {
    try {
      field.setAccessible(true);
      return (Wavetank) field.get(null);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(error);
    }
  }

  private record Customizer(Wavetank tank) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      // Spring keeps a context for later test classes, so its addresses must stay valid until it closes.
      tank.retain();
      // Beans are destroyed in reverse order, so the cluster outlives those that use it.
      context.addBeanFactoryPostProcessor(
          beans -> ((DefaultSingletonBeanRegistry) beans).registerDisposableBean("wavetank.cluster", tank::release));
      Map<String, Object> properties = new HashMap<>();
      properties.put("spring.kafka.bootstrap-servers", tank.bootstrap());
      // Next to an embedded broker, the placeholder means that broker.
      if (!MergedAnnotations.from(configuration.getTestClass(), MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
          .isPresent("org.springframework.kafka.test.context.EmbeddedKafka")) {
        properties.put("spring.embedded.kafka.brokers", tank.bootstrap());
      }
      if (tank.addresses().fields().get("pulsar") instanceof String url && !url.isEmpty()) {
        properties.put("spring.pulsar.client.service-url", url);
        properties.put("spring.pulsar.admin.service-url", tank.adminUrl());
      }
      if (!context.getEnvironment().getProperty(REGISTRY_URL, "").startsWith("mock://")) {
        properties.put(REGISTRY_URL, tank.registryUrl());
      }
      context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("wavetank", properties));
      context.getEnvironment().getPropertySources().addFirst(new ClientAddresses(context.getEnvironment()));
      // An application that names a security protocol also has its own credentials.
      if (context.getEnvironment().containsProperty("spring.kafka.security.protocol")
          || context.getEnvironment().containsProperty("spring.kafka.properties.security.protocol")) {
        return;
      }
      Map<String, Object> security = new HashMap<>();
      tank.securityConfig().forEach((name, value) -> security.put("spring.kafka.properties." + name, value));
      context.getEnvironment().getPropertySources().addLast(new MapPropertySource("wavetank.security", security));
    }
  }
}
