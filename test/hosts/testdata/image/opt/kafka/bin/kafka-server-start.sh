#!/bin/sh
# Stands in for Kafka's script, with options that suit six nodes on two cores.
# shellcheck disable=SC2086 # lists of options
exec java ${KAFKA_HEAP_OPTS:--Xmx300m} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:-UsePerfData \
	$KAFKA_JMX_OPTS ${KAFKA_LOG4J_OPTS:--Dlog4j.configuration=file:/opt/kafka/log4j.properties} -cp '/opt/kafka/libs/*' kafka.Kafka "$@"
