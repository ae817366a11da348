package org.springframework.kafka.test;

import wavetank.embedded.EmbeddedZkCluster;

/** A Wavetank cluster that takes the place of Spring's class of this name, which became an interface in 3.1. */
public class EmbeddedKafkaBroker extends EmbeddedZkCluster {
  public static final String BEAN_NAME = "embeddedKafka";
  public static final String SPRING_EMBEDDED_KAFKA_BROKERS = "spring.embedded.kafka.brokers";
  public static final String BROKER_LIST_PROPERTY = "spring.embedded.kafka.brokers.property";
  public static final int DEFAULT_ADMIN_TIMEOUT = 10;

  public EmbeddedKafkaBroker(int count) {
    this(count, false);
  }

  public EmbeddedKafkaBroker(int count, boolean controlledShutdown, String... topics) {
    this(count, controlledShutdown, 2, topics);
  }

  public EmbeddedKafkaBroker(int count, boolean controlledShutdown, int partitions, String... topics) {
    super(count, controlledShutdown, partitions, topics);
  }
}
