package status

import (
	"time"

	"migrator/internal/base/humanize"
)

// Lasting formats a duration for display. The dashboard's timers use the same format.
func Lasting(seconds float64) string {
	return humanize.Age(time.Duration(seconds * float64(time.Second)))
}
