package status

import (
	"regexp"

	"migrator/internal/phases/record"
)

var unnamedCommand = regexp.MustCompile("(`migrator (?:migration |node |gate )?(?:override|skip|declare-lost|retry|revert|advance|compare|drill|resume|pause|abandon|withdraw|status|file|preflight|quorum status|add|replace|accept|restart))(`| --)")

// withLegacyNames adds the migration's name to the commands of a block that an earlier release
// stored in the journal. New advice gets the name from cmdline.For.
func withLegacyNames(stored *record.BlockedState, name string) *record.BlockedState {
	if stored == nil {
		return nil
	}
	b := *stored
	for _, text := range []*string{&b.What, &b.Why, &b.ToDo, &b.Action} {
		*text = unnamedCommand.ReplaceAllString(*text, "$1 "+name+"$2")
	}
	return &b
}
