#!/bin/sh
# Installs the JARs of a ZooKeeper server into DEST/libs. Usage: zookeeper.sh VERSION DEST
set -eu
mkdir -p "$2"
dest=$(cd "$2" && pwd)
exec 9>"$dest.lock"
flock 9
[ ! -f "$dest/complete" ] || exit 0

# 3.4 brings log4j 1.x, which the lab configures. A later version gets reload4j in place of
# Logback, and the libraries that only its distribution has. Jetty runs the AdminServer.
case $1 in
3.4.*) more= ;;
*) more="org.slf4j:slf4j-api:1.7.36 org.slf4j:slf4j-reload4j:1.7.36
	io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5
	org.eclipse.jetty:jetty-servlet:9.4.53.v20231009 com.fasterxml.jackson.core:jackson-databind:2.15.2" ;;
esac

{
	echo '<project><modelVersion>4.0.0</modelVersion>'
	echo '<groupId>migrator.lab</groupId><artifactId>zookeeper</artifactId><version>1</version><packaging>pom</packaging><dependencies>'
	for artifact in "org.apache.zookeeper:zookeeper:$1" $more; do
		echo "$artifact" | awk -F: '{ printf "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>\n", $1, $2, $3 }'
	done
	echo '</dependencies></project>'
} >"$dest/pom.xml"

rm -rf "$dest/libs"
mvn -q -B -Dstyle.color=never -f "$dest/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
	-DexcludeArtifactIds=logback-core,logback-classic -DoutputDirectory="$dest/libs"
touch "$dest/complete"
