package gates

import "migrator/internal/base/cmdline"

// Edit is a properties file that an operator or another tool has changed.
type Edit struct {
	Before, After string   // SHA-256
	Endangering   []string // keys that must not change during a migration
	// Harmless edits hold the plans until they are accepted, but raise no alarm.
	Harmless bool
}

func acceptEdits(migration string) advice {
	return advice{"No plan continues with an edit that an operator has not reviewed.",
		"Run " + cmdline.For(migration, "migrator node accept").Code() + ", or restore the content that " + cmdline.For(migration, "migrator node file --node ID").Code() + " prints."}
}

// Alarming reports a failure that is more than an edit which waits to be accepted.
func (v Verdict) Alarming() bool { return v.Result == Fail && !v.Harmless }
