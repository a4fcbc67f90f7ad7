<!-- The libraries that build.sh bundles. Drivers under the GPL or a vendor's terms are left to the user. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqbridge</groupId>
  <artifactId>debezium</artifactId>
  <version>1</version>
  <properties><debezium>3.6.1.Final</debezium></properties>
  <repositories>
    <!-- Turns off a repository that Debezium's own files add, so that everything comes from Maven Central. -->
    <repository>
      <id>confluent</id><url>file:///nowhere</url>
      <releases><enabled>false</enabled></releases><snapshots><enabled>false</enabled></snapshots>
    </repository>
  </repositories>
  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-embedded</artifactId><version>${debezium}</version>
      <!-- Kafka Connect's REST server and compression -->
      <exclusions>
        <exclusion><groupId>org.eclipse.jetty</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.eclipse.jetty.ee10</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.glassfish.jersey.containers</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.glassfish.jersey.inject</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.fasterxml.jackson.jakarta.rs</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>javax.xml.bind</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>javax.activation</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.xerial.snappy</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>at.yawk.lz4</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-connector-sqlserver</artifactId><version>${debezium}</version>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-connector-oracle</artifactId><version>${debezium}</version>
      <!-- The driver, and the transaction buffers outside the heap -->
      <exclusions>
        <exclusion><groupId>com.oracle.database.jdbc</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.oracle.database.xml</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.oracle.database.nls</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.infinispan</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.infinispan.protostream</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.ehcache</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.sun.istack</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.sun.xml.fastinfoset</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-connector-db2</artifactId><version>${debezium}</version>
      <!-- The driver -->
      <exclusions>
        <exclusion><groupId>com.ibm.db2</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-connector-postgres</artifactId><version>${debezium}</version>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-connector-mysql</artifactId><version>${debezium}</version>
      <!-- The driver -->
      <exclusions>
        <exclusion><groupId>com.mysql</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.msgpack</groupId><artifactId>msgpack-core</artifactId><version>0.9.8</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version>
    </dependency>
  </dependencies>
</project>
