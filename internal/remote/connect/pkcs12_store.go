package connect

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"
)

// The structures of RFC 7292 that are needed to repackage a store.
type (
	pfx struct {
		Version int
		Content struct {
			Type asn1.ObjectIdentifier
			Data []byte `asn1:"tag:0,explicit"`
		}
		MAC struct {
			Digest struct {
				Algorithm pkix.AlgorithmIdentifier
				Sum       []byte
			}
			Salt       []byte
			Iterations int `asn1:"optional,default:1"`
		} `asn1:"optional"`
	}
	// typedValue is a ContentInfo, a SafeBag or a CertBag.
	typedValue struct {
		Type       asn1.ObjectIdentifier
		Value      asn1.RawValue `asn1:"tag:0,explicit"`
		Attributes []struct {
			Type   asn1.ObjectIdentifier
			Values asn1.RawValue
		} `asn1:"set,optional"`
	}
)

var (
	oidData            = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}
	oidFriendlyName    = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 20}
	oidKeyBag          = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 10, 1, 1}
	oidEncryptedKeyBag = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 10, 1, 2}
	oidCertBag         = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 10, 1, 3}
	oidX509            = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 22, 1}
	oidSHA1            = asn1.ObjectIdentifier{1, 3, 14, 3, 2, 26}
)

// readPKCS12 returns the keys in the order of their aliases, and all certificates.
func readPKCS12(data []byte, password string) (keys []any, certs []*x509.Certificate, err error) {
	key, cert, others, err := pkcs12.DecodeChain(data, password)
	if err == nil {
		return []any{key}, append([]*x509.Certificate{cert}, others...), nil
	}
	if !strings.Contains(err.Error(), "exactly one key bag") {
		return nil, nil, err
	}
	// The library has verified the MAC, but it decodes only one key, so it gets a store for each.
	keyBags, otherBags, encrypted, err := splitPKCS12(data)
	if err != nil {
		return nil, nil, err
	}
	for _, bag := range keyBags {
		if key, certs, err = decodeBags(append(otherBags, bag), encrypted, password); err != nil {
			return nil, nil, err
		}
		keys = append(keys, key)
	}
	return keys, certs, nil
}

// splitPKCS12 finds the keys in the unencrypted sections, where keytool and OpenSSL store them.
func splitPKCS12(data []byte) (keyBags, otherBags, encrypted []typedValue, err error) {
	var store pfx
	var sections []typedValue
	if !unmarshals(data, &store) || !unmarshals(store.Content.Data, &sections) {
		return nil, nil, nil, errCorruptStore
	}
	for _, section := range sections {
		var content []byte
		var bags []typedValue
		if !section.Type.Equal(oidData) {
			encrypted = append(encrypted, section)
		} else if !unmarshals(section.Value.Bytes, &content) || !unmarshals(content, &bags) {
			return nil, nil, nil, errCorruptStore
		}
		for _, bag := range bags {
			if bag.Type.Equal(oidKeyBag) || bag.Type.Equal(oidEncryptedKeyBag) {
				keyBags = append(keyBags, bag)
			} else {
				otherBags = append(otherBags, bag)
			}
		}
	}
	if len(keyBags) == 0 {
		return nil, nil, nil, errors.New("pkcs12: expected exactly one key bag in an encrypted section")
	}
	slices.SortStableFunc(keyBags, func(a, b typedValue) int { return bytes.Compare(a.alias(), b.alias()) })
	return keyBags, otherBags, encrypted, nil
}

// alias is in UTF-16, and empty if the bag has none.
func (v typedValue) alias() []byte {
	var name asn1.RawValue
	for _, a := range v.Attributes {
		if a.Type.Equal(oidFriendlyName) && unmarshals(a.Values.Bytes, &name) {
			break
		}
	}
	return name.Bytes
}

// decodeBags builds a store in memory, and lets the library decrypt it.
func decodeBags(bags, encrypted []typedValue, password string) (any, []*x509.Certificate, error) {
	content, bagsErr := asn1.Marshal(bags)
	octets, octetsErr := asn1.Marshal(content)
	sections, sectionsErr := asn1.Marshal(append([]typedValue{newTypedValue(oidData, octets)}, encrypted...))
	store := pfx{Version: 3}
	store.Content.Type, store.Content.Data = oidData, sections
	mac := hmac.New(sha1.New, derivePKCS12(forMAC, password, nil, 1))
	mac.Write(sections)
	store.MAC.Digest.Algorithm.Algorithm, store.MAC.Digest.Sum, store.MAC.Iterations = oidSHA1, mac.Sum(nil), 1
	data, err := asn1.Marshal(store)
	if err := errors.Join(bagsErr, octetsErr, sectionsErr, err); err != nil {
		return nil, nil, err
	}
	key, cert, others, err := pkcs12.DecodeChain(data, password)
	return key, append([]*x509.Certificate{cert}, others...), err
}

// decryptAsPKCS12 decrypts a PKCS #8 key with the library's ciphers, which it offers only for a store with a certificate.
func decryptAsPKCS12(key, certificate []byte, password string) (any, error) {
	octets, octetsErr := asn1.Marshal(certificate)
	certBag, err := asn1.Marshal(newTypedValue(oidX509, octets))
	if err := errors.Join(octetsErr, err); err != nil {
		return nil, err
	}
	plain, _, err := decodeBags([]typedValue{newTypedValue(oidEncryptedKeyBag, key), newTypedValue(oidCertBag, certBag)}, nil, password)
	return plain, err
}

func newTypedValue(kind asn1.ObjectIdentifier, der []byte) typedValue {
	return typedValue{Type: kind, Value: asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: der}}
}

func unmarshals(der []byte, out any) bool {
	_, err := asn1.Unmarshal(der, out)
	return err == nil
}
