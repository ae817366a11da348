<?xml version="1.0" encoding="UTF-8"?>
<!-- This builds the fixture and its adapters together, and is not published. -->
<!-- The adapters keep to Java 17, because they stand in for libraries of Spring Boot 3.1, which reads no newer class. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>wavetank</groupId>
  <artifactId>wavetank-all</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <modules>
    <module>..</module>
    <module>core</module>
    <module>spring-kafka</module>
    <module>spring-kafka-3.0</module>
    <module>testcontainers</module>
  </modules>
</project>
