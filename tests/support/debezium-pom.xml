<?xml version="1.0" encoding="UTF-8"?>
<!-- One artifact with its dependencies. install-debezium.sh sets the properties. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqbridge.test</groupId>
  <artifactId>debezium</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>${fetch.group}</groupId>
      <artifactId>${fetch.artifact}</artifactId>
      <version>${fetch.version}</version>
    </dependency>
  </dependencies>
</project>
