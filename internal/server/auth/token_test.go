package auth

import (
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestAuthenticate_TokenMatchesOnlyItsOwner(t *testing.T) {
	token, hash, err := NewToken("ann.b@example.com")
	if err != nil {
		t.Fatal(err)
	}
	ann := config.User{Name: "ann.b@example.com", Role: config.Approver, Hash: hash}
	r := NewUsers([]config.User{ann, {Name: "bob", Role: config.Viewer, Hash: dummyHash}})
	if got, ok := r.Authenticate(token.Reveal()); !ok || got != ann {
		t.Errorf("found %+v, %t", got, ok)
	}
	_, secret, _ := strings.Cut(token.Reveal(), ".com.")
	for _, wrong := range []string{"", ".", "bob." + secret, "." + secret, secret, token.Reveal() + "x"} {
		if got, ok := r.Authenticate(wrong); ok {
			t.Errorf("%q authenticated as %s", wrong, got.Name)
		}
	}
}

func TestNew_EncodesNameInToken(t *testing.T) {
	const name = "O'Prüfer Eins"
	token, hash, err := NewToken(name)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(token.Reveal(), "O%27Pr%C3%BCfer%20Eins.") {
		t.Errorf("the token %s needs quoting", token.Reveal())
	}
	if got, ok := NewUsers([]config.User{{Name: name, Hash: hash}}).Authenticate(token.Reveal()); !ok || got.Name != name {
		t.Errorf("found %+v, %t", got, ok)
	}
}
