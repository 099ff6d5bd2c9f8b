#!/bin/sh
# Downloads Strimzi's OAuth client with Maven, into DEST. Usage: strimzi.sh VERSION DEST
set -eu
mkdir -p "$(dirname "$2")"
exec 9>"$2.lock"
flock 9
[ ! -d "$2" ] || exit 0
aside=$(mktemp -d)
trap 'rm -rf "$aside" "$2.new"' EXIT
cat >"$aside/pom.xml" <<POM
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>migrator.lab</groupId><artifactId>strimzi</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>io.strimzi</groupId><artifactId>kafka-oauth-client</artifactId><version>$1</version></dependency>
  </dependencies>
</project>
POM
# Kafka has its own SLF4J and Jackson.
mvn -q -B -f "$aside/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
	-DexcludeGroupIds=org.slf4j,com.fasterxml.jackson.core -DoutputDirectory="$aside/libs"
mv "$aside/libs" "$2.new"
mv "$2.new" "$2"
