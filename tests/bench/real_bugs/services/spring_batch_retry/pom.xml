<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>billing</artifactId>
  <version>1</version>
  <properties>
    <!-- For the linter. install.py sets the version of pairs.py. -->
    <library.version>2.8.8</library.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.springframework.kafka</groupId>
      <artifactId>spring-kafka</artifactId>
      <version>${library.version}</version>
    </dependency>
  </dependencies>
</project>
