#!/bin/sh
# Creates the throwaway stores of this directory with keytool and OpenSSL 3, so that the tests need neither.
set -eu
cd "$(dirname "$0")"
rm -f two.* ./*.pem
keytool() { command keytool -J-XX:TieredStopAtLevel=1 -J-Djdk.jceks.iterationCount=10000 -noprompt -storepass changeit "$@"; }

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 36500 -subj /CN=pem -keyout plain.key -out cert.pem
for scheme in MD5-DES SHA1-DES SHA1-3DES SHA1-RC2-40 SHA1-RC2-128 SHA1-RC4-40 SHA1-RC4-128; do
	openssl pkcs8 -topk8 -v1 "PBE-$scheme" -provider legacy -provider default -in plain.key -passout pass:changeit -out "$scheme.pem"
done
openssl pkcs8 -topk8 -v2 aes256 -in plain.key -passout pass:changeit -out PBES2.pem
rm plain.key

for type in jks jceks pkcs12; do
	set -- -storetype $type -keystore two.$type
	keytool "$@" -genkeypair -keypass changeit -validity 36500 -alias b -dname CN=b -keyalg Ed25519
	keytool "$@" -genkeypair -keypass changeit -validity 36500 -alias a -dname CN=a -keyalg EC
	keytool "$@" -importcert -alias trusted -file cert.pem
	[ $type = jks ] || keytool "$@" -genseckey -keypass changeit -alias aes -keyalg AES -keysize 128
done
