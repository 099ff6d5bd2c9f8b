package connect

import (
	"bytes"
	"slices"
	"testing"
	"time"
)

// The client corpus checks the tokens against a broker.
func TestRC4Session_AnswersOnlyAnIntactOffer(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	kdc.Admin("setstr", "kafka/localhost", "session_enctypes", "rc4-hmac")
	k = withLibdefaults(t, *k, "allow_weak_crypto = true")
	session, _, err := gssapi{k}.Authenticate(t.Context(), "localhost:9092")
	if err != nil {
		t.Fatal(err)
	}
	_, key, _ := identityOf(k).client.GetCachedTicket("kafka/localhost")
	offer, err := rc4Session{key.KeyValue}.wrap([]byte{7, 1, 0, 0, 1})
	if err != nil {
		t.Fatal(err)
	}
	if done, response, err := session.Challenge(offer); !done || err != nil || !bytes.HasSuffix(response, []byte{1, 0, 0, 0, 1}) {
		t.Errorf("%t, %x, %v", done, response, err)
	}
	changed := slices.Clone(offer)
	changed[len(changed)-2]++
	if _, _, err := session.Challenge(changed); err == nil {
		t.Error("a changed offer is accepted")
	}
	for i := range offer {
		if _, _, err := session.Challenge(offer[:i]); err == nil {
			t.Errorf("an offer of %d bytes is accepted", i)
		}
	}
}
