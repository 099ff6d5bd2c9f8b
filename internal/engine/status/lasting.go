package status

import "fmt"

// Lasting is a time as people say it; the browser counts on in the same words.
func Lasting(seconds float64) string {
	switch s := int(seconds); {
	case s < 120:
		return fmt.Sprintf("%d s", max(s, 0))
	case s < 7200:
		return fmt.Sprintf("%d min", s/60)
	case s < 172800:
		return fmt.Sprintf("%d h", s/3600)
	default:
		return fmt.Sprintf("%d days", s/86400)
	}
}
