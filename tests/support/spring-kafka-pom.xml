<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars that SpringKafka.java needs. install-spring-kafka.sh sets spring.version. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqbridge.test</groupId>
  <artifactId>spring-kafka-client</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.springframework.kafka</groupId>
      <artifactId>spring-kafka</artifactId>
      <version>${spring.version}</version>
    </dependency>
  </dependencies>
</project>
