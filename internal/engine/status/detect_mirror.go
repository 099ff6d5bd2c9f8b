package status

import "migrator/internal/base/sanitize"

func findMirrorBehind(in *Input) reading {
	return when(in.MirrorBehind != nil)
}

func describeMirrorBehind(in *Input, _ []subject) Problem {
	return Problem{rank: background, Headline: "The mirror of the data directory is behind.", Cause: sanitize.Line(in.MirrorBehind.Error()),
		Action: "Repair the mirror's volume; the mirror then catches up by itself. Until then, it may be impossible to promote a standby."}
}
