#!/bin/sh
# Gets Kafka Connect with its file and MirrorMaker 2 connectors. Usage: connect.sh KAFKA_VERSION DEST
set -eu
cd "$2"
{
	echo '<project><modelVersion>4.0.0</modelVersion><groupId>lab</groupId><artifactId>connect</artifactId><version>1</version><dependencies>'
	for artifact in connect-runtime connect-file connect-mirror; do
		echo "<dependency><groupId>org.apache.kafka</groupId><artifactId>$artifact</artifactId><version>$1</version></dependency>"
	done
	echo '</dependencies></project>'
} >pom.xml
mvn -q -B dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=libs
