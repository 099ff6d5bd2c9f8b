package connect

import (
	"bytes"
	"crypto/sha1"
	"errors"
	"slices"
	"strings"
)

// javaEntry is a private key with its chain, or a trusted certificate, of a JKS or JCEKS store.
type javaEntry struct {
	alias string
	key   []byte // encrypted PKCS #8; nil for a trusted certificate
	chain [][]byte
}

func isJavaStore(data []byte) bool {
	return bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}) || bytes.HasPrefix(data, []byte{0xce, 0xce, 0xce, 0xce})
}

var errCorruptStore = errors.New("it is truncated or corrupt: copy it again, and check it with keytool -list")

// readJavaStore returns the entries in the order of their aliases. JKS and JCEKS share one layout.
// Like Java, it skips the integrity check without a password.
func readJavaStore(data []byte, password string) ([]javaEntry, error) {
	r := javaReader{rest: data}
	entries := r.entries()
	body := data[:len(data)-len(r.rest)]
	digest := r.take(sha1.Size) // Java ignores what follows, such as a newline that a tool has added
	if r.failed {
		return nil, errCorruptStore
	}
	if sum := sha1.Sum(slices.Concat(utf16BE(password), []byte("Mighty Aphrodite"), body)); password != "" && !bytes.Equal(sum[:], digest) {
		return nil, wrongPassword(errors.New("the integrity check failed"))
	}
	slices.SortFunc(entries, func(a, b javaEntry) int { return strings.Compare(a.alias, b.alias) })
	return entries, nil
}

// javaReader reads Java's DataOutput encoding. After a failure, it returns zero values.
type javaReader struct {
	rest   []byte
	failed bool
}

func (r *javaReader) take(size int) (taken []byte) {
	if r.failed = r.failed || size < 0 || size > len(r.rest); !r.failed {
		taken, r.rest = r.rest[:size], r.rest[size:]
	}
	return taken
}

func (r *javaReader) number(size int) (n int) {
	for _, b := range r.take(size) {
		n = n<<8 | int(b)
	}
	return n
}

func (r *javaReader) text() string { return string(r.take(r.number(2))) }
func (r *javaReader) blob() []byte { return r.take(r.number(4)) }

func (r *javaReader) entries() (entries []javaEntry) {
	const privateKey, trustedCertificate, secretKey = 1, 2, 3
	r.take(4) // the magic number
	version := r.number(4)
	for count := r.number(4); count > 0 && !r.failed; count-- {
		tag := r.number(4)
		e := javaEntry{alias: r.text()}
		r.take(8) // the creation date
		switch tag {
		case privateKey:
			e.key = r.blob()
			e.chain = r.certificates(r.number(4), version)
		case trustedCertificate:
			e.chain = r.certificates(1, version)
		case secretKey: // TLS does not use it, but it is a serialized Java object without a length
			r.take(4) // the stream's header
			r.skipSerialized(0)
			continue
		default:
			r.failed = true
		}
		entries = append(entries, e)
	}
	return entries
}

func (r *javaReader) certificates(count, version int) (chain [][]byte) {
	for ; count > 0 && !r.failed; count-- {
		if version > 1 {
			r.text() // the certificate's type
		}
		chain = append(chain, r.blob())
	}
	return chain
}

// skipSerialized knows only what a SealedObject has: strings and byte arrays. For a class, it returns the number of fields.
func (r *javaReader) skipSerialized(depth int) (fields int) {
	const null, reference, class, object, text, array = 0x70, 0x71, 0x72, 0x73, 0x74, 0x75
	const maxDepth = 8
	r.failed = r.failed || depth > maxDepth
	switch r.number(1) {
	case null:
	case reference:
		r.take(4)
	case text:
		r.text()
	case array:
		r.skipSerialized(depth + 1)
		r.blob()
	case class:
		r.text()
		r.take(8 + 1) // the version and the flags
		fields = r.number(2)
		for i := 0; i < fields && !r.failed; i++ { // each field's type code, name and class
			r.take(1)
			r.text()
			r.skipSerialized(depth + 1)
		}
		r.take(1)                             // the end marker
		fields += r.skipSerialized(depth + 1) // the superclass
	case object:
		for count := r.skipSerialized(depth + 1); count > 0 && !r.failed; count-- {
			r.skipSerialized(depth + 1)
		}
	default:
		r.failed = true
	}
	return fields
}
