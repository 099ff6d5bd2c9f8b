package quorum

import "migrator/internal/base/cmdline"

// Selector is the arguments that select a quorum on the command line. It is empty for a quorum
// that is known only by its addresses.
type Selector []string

// Command returns a subcommand of `migrator quorum` for this quorum.
func (s Selector) Command(verb string, flags ...string) cmdline.Command {
	if len(s) == 0 {
		s = Selector{"NAME"}
	}
	return cmdline.New("migrator quorum %v", verb).Args(s...).Args(flags...)
}
