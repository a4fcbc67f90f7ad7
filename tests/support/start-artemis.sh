#!/bin/bash
# start-artemis.sh DIR PORT: one ActiveMQ Artemis broker that speaks AMQP 1.0 on 127.0.0.1 and requires a login.
# The user guest/guest may do everything, and reader/reader may only consume. DIR/extra.conf holds broker properties.
# MQB_ARTEMIS_USER      replaces guest, as NAME=PASSWORD
# MQB_ARTEMIS_ACCEPTOR  the URL of one more acceptor; its securityDomain=certificates admits the certificate CN=client
# MQB_ARTEMIS_HEAP      heap, default 384m (give benchmarks 1g, which also enables the optimising compiler)
# MQB_ARTEMIS_JAVA      extra JVM options
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
artemis=$MQB_BROKER_CACHE/artemis
[ -d "$artemis/lib" ] || die "no jars in $artemis: run ./dev setup"
login=${MQB_ARTEMIS_USER:-guest=guest}
mkdir -p "$DIR/etc" "$DIR/tmp"

printf '%s\n' "$login" reader=reader >"$DIR/etc/users.properties"
printf '%s\n' "owners=${login%%=*},client" readers=reader >"$DIR/etc/roles.properties"
echo client=CN=client >"$DIR/etc/certificates.properties"
jaas=org.apache.activemq.artemis.spi.core.security.jaas
passwords="$jaas.PropertiesLoginModule sufficient reload=true
    org.apache.activemq.jaas.properties.user=\"users.properties\" org.apache.activemq.jaas.properties.role=\"roles.properties\";"
cat >"$DIR/etc/login.config" <<EOF
passwords {
  $passwords
};
certificates {
  $jaas.TextFileCertificateLoginModule sufficient
    org.apache.activemq.jaas.textfiledn.user="certificates.properties" org.apache.activemq.jaas.textfiledn.role="roles.properties";
};
EOF
cat >"$DIR/etc/bootstrap.xml" <<EOF
<broker xmlns="http://activemq.apache.org/schema">
  <jaas-security domain="passwords"/>
  <server configuration="file:$DIR/etc/broker.xml"/>
</broker>
EOF
echo '<management-context xmlns="http://activemq.apache.org/schema"/>' >"$DIR/etc/management.xml"
cat >"$DIR/etc/log4j2.properties" <<EOF
rootLogger = INFO, console
logger.audit.name = org.apache.activemq.audit
logger.audit.level = OFF
appender.console.type = Console
appender.console.name = console
appender.console.layout.type = PatternLayout
appender.console.layout.pattern = %d %level %msg%n
EOF

owner_permissions() {
  local permission
  for permission in {create,delete}{DurableQueue,NonDurableQueue,Address} send manage; do
    echo "<permission type=\"$permission\" roles=\"owners\"/>"
  done
}

# The address settings are those of `artemis create`.
cat >"$DIR/etc/broker.xml" <<EOF
<configuration xmlns="urn:activemq">
  <core xmlns="urn:activemq:core">
    <name>mqb$PORT</name>
    <journal-type>NIO</journal-type>
    <journal-pool-files>10</journal-pool-files>
    <jmx-management-enabled>false</jmx-management-enabled>
    <critical-analyzer>false</critical-analyzer>
    <max-disk-usage>-1</max-disk-usage>
    <acceptors>
      <acceptor name="plain">tcp://127.0.0.1:$PORT?protocols=AMQP;handshake-timeout=60</acceptor>
      ${MQB_ARTEMIS_ACCEPTOR:+<acceptor name=\"extra\">$MQB_ARTEMIS_ACCEPTOR</acceptor>}
    </acceptors>
    <security-settings>
      <security-setting match="#">
        $(owner_permissions)
        <permission type="consume" roles="owners,readers"/>
        <permission type="browse" roles="owners,readers"/>
      </security-setting>
    </security-settings>
    <address-settings>
      <address-setting match="#">
        <dead-letter-address>DLQ</dead-letter-address>
        <expiry-address>ExpiryQueue</expiry-address>
        <auto-delete-queues>false</auto-delete-queues>
        <auto-delete-addresses>false</auto-delete-addresses>
      </address-setting>
      <address-setting match="declared.#">
        <auto-create-queues>false</auto-create-queues>
        <auto-create-addresses>false</auto-create-addresses>
      </address-setting>
    </address-settings>
    <addresses>
      <address name="DLQ"><anycast><queue name="DLQ"/></anycast></address>
      <address name="ExpiryQueue"><anycast><queue name="ExpiryQueue"/></anycast></address>
    </addresses>
  </core>
</configuration>
EOF
: >"$DIR/etc/broker.properties"
add_extra "$DIR/etc/broker.properties"

java=(java "-Xmx${MQB_ARTEMIS_HEAP:-384m}" -XX:+UseSerialGC -Xshare:auto -cp "$artemis/lib/*"
  "-Dartemis.home=$artemis" "-Dartemis.instance=$DIR" "-Dartemis.instance.etc=$DIR/etc" "-Djava.io.tmpdir=$DIR/tmp"
  "-Djava.security.auth.login.config=$DIR/etc/login.config" "-Dlog4j2.configurationFile=$DIR/etc/log4j2.properties" -Dlog4j2.disableJmx=true)
[ -n "${MQB_ARTEMIS_HEAP:-}" ] || java+=(-XX:TieredStopAtLevel=1)
[ ! -e "$artemis.jsa" ] || java+=("-XX:SharedArchiveFile=$artemis.jsa")
# shellcheck disable=SC2206 # meant to be split
java+=(${MQB_ARTEMIS_JAVA:-})

# AMQ221007 is "Server is now active". The log also holds those of earlier starts.
count_starts() { grep -c AMQ221007 "$DIR/log" || true; }
has_started() { [ "$(count_starts)" -gt "$earlier_starts" ]; }
touch "$DIR/log"
earlier_starts=$(count_starts)
launch "${java[@]}" org.apache.activemq.artemis.cli.Artemis run
wait_ready "$RECOVERY_SECONDS" has_started
echo "MQB_TEST_AMQP1=amqp://guest:guest@127.0.0.1:$PORT" >"$DIR/env"
