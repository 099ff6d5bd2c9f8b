#!/bin/sh
exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dlog4j.defaultInitOverride=true -cp '/opt/kafka/libs/*' kafka.tools.StorageTool "$@"
