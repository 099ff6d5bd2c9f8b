package status

import (
	"time"

	"migrator/internal/base/humanize"
)

// Lasting formats a duration for display. The dashboard's timers use the same format.
func Lasting(seconds float64) string {
	return humanize.Age(Seconds(seconds))
}

// Seconds converts a JSON value of the status.
func Seconds(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }
