#!/bin/sh
# Builds the Sarama and Kafka Streams applications. Usage: build.sh KAFKA_HOME KAFKA_VERSION DEST
set -eu
cd "$(dirname "$0")"
cp receipts.go Invoices.java "$3"
cd "$3"
go mod init receipts
go get github.com/IBM/sarama@v1.45.2
go build -o receipts .
for artifact in "org.apache.kafka:kafka-streams:$2" org.rocksdb:rocksdbjni:7.9.2; do
	mvn -q -B dependency:copy -Dartifact="$artifact" -DoutputDirectory=.
done
javac -cp "$1/libs/*:./*" Invoices.java
