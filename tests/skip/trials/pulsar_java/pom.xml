<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of Redelivery.java. run_trials.py gives the client's version on the command line. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>wavetank</groupId>
  <artifactId>skip-trial</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <properties>
    <client.version>4.2.4</client.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-client</artifactId>
      <version>${client.version}</version>
    </dependency>
  </dependencies>
</project>
