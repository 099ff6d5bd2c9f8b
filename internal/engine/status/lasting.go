package status

import (
	"time"

	"migrator/internal/base/humanize"
)

// Lasting is a time as people say it; the browser counts on in the same words.
func Lasting(seconds float64) string {
	return humanize.Age(time.Duration(seconds * float64(time.Second)))
}
