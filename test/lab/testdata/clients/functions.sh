# The functions that a case's setup.sh can use. It runs in the case's directory.

keytool() { command keytool -J-XX:TieredStopAtLevel=1 -noprompt "$@"; }

# import_key NAME FILE TYPE [OPTION...] adds a key of stores.sh to a keystore.
import_key() {
	name=$1 file=$2 type=$3
	shift 3
	keytool -importkeystore -srckeystore "$STORES/$name.p12" -srcstorepass changeit -srcalias "$name" \
		-destkeystore "$file" -deststoretype "$type" -deststorepass changeit "$@"
}

# encrypt_key SCHEME prints the client's key, encrypted with the password key-secret, and its certificate.
encrypt_key() {
	openssl pkcs8 -topk8 -v1 "$1" -provider legacy -provider default -in "$STORES/client.key" -passout pass:key-secret
	cat "$STORES/client.crt"
}

kadmin() { /usr/sbin/kadmin.local "$@"; }

# add_key FILE PRINCIPAL PASSWORD KVNO [ENCTYPE] derives a key from a password, as for an Active Directory account.
add_key() {
	printf 'addent -password -p %s -k %s -e %s\n%s\nwkt %s\n' "$2" "$4" "${5:-aes256-cts-hmac-sha1-96}" "$3" "$1" | ktutil
}
