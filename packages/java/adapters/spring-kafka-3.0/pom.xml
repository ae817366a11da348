<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>wavetank</groupId>
  <artifactId>wavetank-spring-kafka-3.0-test</artifactId>
  <version>0</version>
  <description>Runs @EmbeddedKafka tests on Wavetank, in place of spring-kafka-test 3.0</description>
  <licenses>
    <license><name>Apache-2.0</name></license>
  </licenses>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency>
      <groupId>wavetank</groupId><artifactId>wavetank-spring-kafka-test</artifactId><version>${project.version}</version>
      <exclusions>
        <exclusion><groupId>org.springframework.kafka</groupId><artifactId>spring-kafka-test</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.kafka</groupId><artifactId>spring-kafka-test</artifactId><version>3.0.5</version>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
    </plugins>
  </build>
</project>
