package org.springframework.kafka.test;

import java.util.Map;
import wavetank.embedded.EmbeddedCluster;

/** A Wavetank cluster that takes the place of Spring's class of this name. */
public class EmbeddedKafkaKraftBroker extends EmbeddedCluster implements EmbeddedKafkaBroker {
  public EmbeddedKafkaKraftBroker(int count, int partitions, String... topics) {
    super(count, partitions, topics, Map.of("offsets.topic.replication.factor", Integer.toString(count)));
  }

  @Override
  public EmbeddedKafkaKraftBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    return this;
  }

  @Override
  protected boolean mayIgnorePorts() {
    return true;
  }
}
