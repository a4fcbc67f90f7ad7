<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars of a Pulsar broker. install-pulsar.sh sets pulsar.version. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqbridge.test</groupId>
  <artifactId>pulsar</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker</artifactId>
      <version>${pulsar.version}</version>
    </dependency>
  </dependencies>
</project>
