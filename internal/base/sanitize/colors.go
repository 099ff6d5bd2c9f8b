package sanitize

import "regexp"

var colorSequence = regexp.MustCompile(`\x1b\[[0-9;]*m`)

// WithoutColors removes the escape sequences with which start scripts color their output.
func WithoutColors(text string) string { return colorSequence.ReplaceAllString(text, "") }
