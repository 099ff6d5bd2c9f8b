package configgen

import (
	"slices"
	"strings"
	"testing"
)

func TestFromBrokers_WithholdsWhatIdentifiesOneBroker(t *testing.T) {
	const listener, login = "security.inter.broker.protocol=SASL_SSL\n", "listener.name.sasl_ssl.x.sasl.jaas.config"
	for _, tt := range []struct {
		line     string
		withheld bool
	}{
		{login + `=a.Krb5 required principal="kafka/b{id}@R";`, true},
		{login + `=a.Krb5 required principal="kafka/shared@R";`, true},
		{login + `=a.Krb5 required principal="kafka@R" keyTab="/{id}";`, false},
		{login + `=a.Scram required username="b{id}" password="p";`, true},
		{login + `=a.Plain required username="all" password="p" user_b{id}="q";`, false},
		{"ssl.keystore.key=KEY{id}", true},
		{"zookeeper.ssl.keystore.location=/{id}.jks", true},
		{"ssl.keystore.location=/each-host-has-its-own.jks", false},
		{"ssl.truststore.location=/{id}.jks", false},
	} {
		key, _, _ := strings.Cut(tt.line, "=")
		ib, err := FromBrokers([][]byte{[]byte(listener + strings.ReplaceAll(tt.line, "{id}", "1")), []byte(listener + strings.ReplaceAll(tt.line, "{id}", "2"))})
		_, carried := last(ib.Carried, key)
		if err != nil || slices.Contains(ib.Withheld, key) != tt.withheld || carried == tt.withheld {
			t.Errorf("%s: %+v, %v", tt.line, ib, err)
		}
	}
}

func TestDiff_ShowsAJAASEntryWithoutItsSecrets(t *testing.T) {
	const entry = "sasl.jaas.config=a.B required \\\n principal=\"kafka/b1@R\" useKeyTab=true \\\n password=\"hunter2\" pin=\"hunter3\";\n"
	diff := Diff("f", []byte(entry), []byte(strings.Replace(entry, "hunter2", "hunter4", 1)))
	if want := `+sasl.jaas.config=a.B required principal="kafka/b1@R" useKeyTab=true password=[redacted, changed] pin=[redacted];`; !strings.Contains(diff, want) || strings.Contains(diff, "hunter") {
		t.Errorf("got\n%s", diff)
	}
	if diff := Diff("f", nil, []byte(`sasl.jaas.config=a.B required username="x password="hunter2";`)); strings.Contains(diff, "hunter2") {
		t.Errorf("with a missing quote:\n%s", diff)
	}
}

func TestPrincipalsOf_FindsOnlyThatHost(t *testing.T) {
	file := []byte(`a.sasl.jaas.config=a.B required principal="kafka/C1.example.com@R";` + "\n" + `b.sasl.jaas.config=a.B required principal="kafka/shared@R";`)
	if got := PrincipalsOf(file, "c1"); !slices.Equal(got, []string{"a.sasl.jaas.config"}) {
		t.Errorf("%v", got)
	}
}

func TestRender_CopiesAKeystorePasswordOnlyBesideAKeystore(t *testing.T) {
	file := func(id string) []byte {
		return []byte("security.inter.broker.protocol=SSL\nssl.keystore.location=/" + id + ".jks\nssl.keystore.password=shared\n")
	}
	ib, err := FromBrokers([][]byte{file("1"), file("2")})
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		ib     InterBroker
		own    []Setting
		copied bool
	}{
		"no keystore":      {ib, nil, false},
		"its own keystore": {ib, []Setting{{"ssl.keystore.location", "/c.jks"}}, true},
	} {
		doc, _ := Parse(nil)
		in := input{doc: doc, settings: Settings{InterBroker: tt.ib}, extra: tt.own}
		copied := slices.ContainsFunc(carriedRows(in.settings), func(r row) bool { return r.key == "ssl.keystore.password" && r.when(in) })
		if copied != tt.copied {
			t.Errorf("%s: the password is copied: %t", name, copied)
		}
	}
}
