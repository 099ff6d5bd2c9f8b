package cmdline

import (
	"strings"
	"testing"

	"migrator/internal/base/sanitize"
	"migrator/test/pastetest"
)

func TestCommand_String(t *testing.T) {
	shared := New("tool a b")
	for want, got := range map[string]Command{
		"migrator retry payments":              For("payments", "migrator retry"),
		"migrator node add payments --node 4":  For("payments", "migrator node %v --node %v", "add", 4),
		"migrator revert --to initial":         For("", "migrator revert --to initial"),
		"tool --topic 'orders' --name ''":      New("tool --topic '%v' --name %v", "orders", ""),
		"tool --add-config k='[a,b]'":          New("tool --add-config %v=%v", "k", "[a,b]"),
		"tool --name=--all":                    New("tool --name %v", "--all"),
		"systemctl edit --full data.mount":     New("systemctl edit --full -- %v", "data.mount"),
		"systemctl edit --full -- -.mount":     New("systemctl edit --full -- %v", "-.mount"),
		`tool $'a\xffb' $'\x60\x27' $'a \x20'`: Of([]string{"tool", "a\xffb", "`'", "a  "}),
		"tool VALUE VALUE":                     New("tool %v %v", "a\x00b", strings.Repeat("a", maxValueBytes+1)),
		"tool a b c":                           shared.With("c"),
		"tool a b d":                           shared.Args("d"),
	} {
		if got.String() != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestCommand_IsSafeToPaste(t *testing.T) {
	pastetest.Check(t, "tool", func(v string) string {
		return For(v, "tool --a %v --b '%v' /%v/%v.d", v, v, v, v).Args(v).With(">> %v", v).Code()
	})
}

func TestCode_IsNeverCut(t *testing.T) {
	code := New("chown -R kafka %v", "/data/a. b: c/orders-0").Code()
	text := "Check `id`, and run " + code + " as root."
	for limit := range len(text) {
		for _, short := range []string{sanitize.Truncate(text, limit), sanitize.Brief(text, limit)} {
			if strings.Contains(short, "chown") && !strings.Contains(short, code) {
				t.Fatalf("limit %d: %s", limit, short)
			}
		}
	}
}
