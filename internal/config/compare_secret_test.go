package config

import "testing"

func TestChanges_ComparesOnlySecretsThatWereRead(t *testing.T) {
	with := func(value string) Migration {
		secret := &LateSecret{From: &SecretSource{File: "/etc/password"}}
		secret.Read(NewSecret(value), nil)
		return Migration{Nodes: []Node{{Settings: []Setting{{Key: "ssl.key.password", Secret: secret}}}}}
	}
	for value, want := range map[string]int{"old": 0, "": 0, "new": 1} {
		if got := with("old").Changes(with(value)); len(got) != want {
			t.Errorf("with %q: %v", value, got)
		}
	}
}
