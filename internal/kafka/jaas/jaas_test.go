package jaas

import (
	"strings"
	"testing"
)

func TestParse_ReadsValuesAsJavaDoes(t *testing.T) {
	for text, want := range map[string]string{
		`a.B required password="x;y}z";`:                               "x;y}z",
		`a.B REQUIRED password = 'single' ;`:                           "single",
		`a.B required password="q\"b\\t\tn\101";`:                      "q\"b\\t\tnA",
		`a.B required /* password="old" */ password=bare; // "open`:    "bare",
		`a.B required password=bare/* old; */;`:                        "bare",
		`a.B required password=https://host/a;`:                        "https://host/a",
		`a.B required password="first" password="last";`:               "last",
		`a.B required password=${file:/etc/secrets.properties:kafka};`: "${file:/etc/secrets.properties:kafka}",
	} {
		if m, err := Parse(text); err != nil || m.Option("password") != want {
			t.Errorf("%s: %q, %v", text, m.Option("password"), err)
		}
	}
}

func TestParse_ErrorsQuoteNothing(t *testing.T) {
	for _, text := range []string{`a.B required`, `a.B required password="hunter2;`, `a.B password="hunter2";`, `a.B required password=hunter2 hunter2;`, `a.B required; hunter2`, ``} {
		if _, err := Parse(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", text, err)
		}
	}
	if _, err := ParseFile("Client {\n a.B required\n password=\"hunter2\"\n};"); err == nil || !strings.Contains(err.Error(), "line 3") {
		t.Errorf("without a semicolon: %v", err)
	}
}
