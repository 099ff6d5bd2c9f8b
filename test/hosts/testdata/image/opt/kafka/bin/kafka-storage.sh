#!/bin/sh
exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlog4j.defaultInitOverride=true -cp '/opt/kafka/libs/*' kafka.tools.StorageTool "$@"
