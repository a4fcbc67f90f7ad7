#!/bin/bash
# build.sh DIR: writes debezium.plugin.json and debezium/ into the plugin directory DIR. It keeps the drivers that the user has added.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
home=$1/debezium
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

rm -rf "${home:?}/lib"
mkdir -p "$home/drivers"
cp "$here/pom.xml" "$scratch"
MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" mvn -B -q -f "$scratch/pom.xml" -DincludeScope=runtime -DoutputDirectory="$home/lib" \
  org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies
cd "$home"
for library in lib/*.jar; do
  name=$(basename "${library%%-[0-9]*}")
  if ! grep -qwF -- "$name" "$here/NOTICES.txt"; then
    echo "dev: add the licence of $name to $here/NOTICES.txt" >&2
    exit 1
  fi
done
cat "$here/NOTICES.txt" "$here/../../LICENSE" >NOTICES.txt

javac -J-XX:TieredStopAtLevel=1 --release 25 -proc:none -Xlint:all,-path -Werror -cp 'lib/*' -d "$scratch/classes" "$here"/src/*.java
printf 'org.slf4j.simpleLogger.%s\n' defaultLogLevel=warn showThreadName=false showShortLogName=true >"$scratch/classes/simplelogger.properties"
{
  printf '%s\n' 'Main-Class: mqbridge.debezium.Runner' 'Add-Opens: java.base/java.io' 'Class-Path: '
  printf '  %s\n' lib/*.jar drivers/{oracle,orai18n,xdb,xmlparserv2,db2,mysql,extra}.jar
} >"$scratch/manifest"
jar --create --file runner.jar --manifest "$scratch/manifest" -C "$scratch/classes" .
version=$(sed -n 's/^#define MQB_SDK_VERSION "\(.*\)"$/\1/p' "$here/../../sdk/include/mqb/sdk/version.hpp")
sed "s/@HOST_VERSION@/$version/" "$here/debezium.plugin.json" >../debezium.plugin.json
