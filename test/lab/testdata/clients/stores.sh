#!/bin/sh
# Creates the certificates and stores that the cases share, with OpenSSL and keytool.
# Every password is changeit. Usage: stores.sh DIR
set -eu
cd "$1"

authority() { openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj "/CN=$1" -keyout "$1.key" -out "$1.crt"; }

# issue FILE CA COMMON_NAME EXTENSION [DIGEST]
issue() {
	echo "$4" >"$1.ext"
	openssl req -newkey rsa:2048 -nodes -subj "/CN=$3" -keyout "$1.key" |
		openssl x509 -req -days 30 "-${5:-sha256}" -CA "$2.crt" -CAkey "$2.key" -CAcreateserial -extfile "$1.ext" -out "$1.crt"
	cat "$1.key" "$1.crt" "$2.crt" >"$1.pem"
	openssl pkcs12 -export -in "$1.pem" -name "$1" -passout pass:changeit -out "$1.p12"
}

authority ca
authority other-ca
issue broker ca broker subjectAltName=DNS:localhost,IP:127.0.0.1
issue common-name ca localhost basicConstraints=CA:false
issue misnamed ca localhost subjectAltName=DNS:broker.invalid
issue sha1 ca broker subjectAltName=DNS:localhost sha1
issue client ca migrator extendedKeyUsage=clientAuth
issue stranger other-ca stranger extendedKeyUsage=clientAuth

keytool -J-XX:TieredStopAtLevel=1 -importcert -noprompt -alias ca -file ca.crt -storepass changeit -storetype JKS -keystore truststore.jks
keytool -J-XX:TieredStopAtLevel=1 -importcert -noprompt -alias ca -file ca.crt -storepass changeit -storetype PKCS12 -keystore truststore.p12
