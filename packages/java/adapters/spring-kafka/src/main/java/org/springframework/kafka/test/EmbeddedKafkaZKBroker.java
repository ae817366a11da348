package org.springframework.kafka.test;

import wavetank.embedded.EmbeddedZkCluster;

/** A Wavetank cluster that takes the place of Spring's class of this name. */
public class EmbeddedKafkaZKBroker extends EmbeddedZkCluster implements EmbeddedKafkaBroker {
  public EmbeddedKafkaZKBroker(int count) {
    this(count, false);
  }

  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, String... topics) {
    this(count, controlledShutdown, 2, topics);
  }

  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, int partitions, String... topics) {
    super(count, controlledShutdown, partitions, topics);
  }

  // Spring's compiled code expects these return types.
  @Override public EmbeddedKafkaZKBroker kafkaPorts(int... ports) { super.kafkaPorts(ports); return this; }
  @Override public EmbeddedKafkaZKBroker zkPort(int port) { super.zkPort(port); return this; }
  @Override public EmbeddedKafkaZKBroker zkConnectionTimeout(int milliseconds) { return this; }
  @Override public EmbeddedKafkaZKBroker zkSessionTimeout(int milliseconds) { return this; }
}
