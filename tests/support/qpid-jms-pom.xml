<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars of a JMS client that speaks AMQP 1.0. install-artemis.sh sets qpid.version. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqbridge.test</groupId>
  <artifactId>qpid-jms</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.qpid</groupId>
      <artifactId>qpid-jms-client</artifactId>
      <version>${qpid.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>2.0.17</version>
    </dependency>
  </dependencies>
</project>
