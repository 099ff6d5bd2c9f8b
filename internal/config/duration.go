package config

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// durationUnits maps unit names, in the singular, to durations.
var durationUnits = map[string]time.Duration{
	"ms": time.Millisecond, "msec": time.Millisecond, "millisecond": time.Millisecond,
	"s": time.Second, "sec": time.Second, "second": time.Second,
	"m": time.Minute, "min": time.Minute, "minute": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hour": time.Hour,
	"d": 24 * time.Hour, "day": 24 * time.Hour, "w": 7 * 24 * time.Hour, "week": 7 * 24 * time.Hour,
}

var (
	durationPartPattern = regexp.MustCompile(`(\d+(?:\.\d+)?)\s*([a-z]+)[\s,]*`)
	durationPattern     = regexp.MustCompile(`^(?:\d+(?:\.\d+)?\s*[a-z]+[\s,]*)+$`)
)

// parseSpan parses a duration in Go syntax or in an informal form: 3d, 72 hours, 1h 30min, 0.
func parseSpan(text string) (time.Duration, bool) {
	if d, err := time.ParseDuration(text); err == nil {
		return d, true
	}
	text = strings.ToLower(strings.TrimSpace(text))
	if !durationPattern.MatchString(text) {
		return 0, false
	}
	var sum time.Duration
	for _, part := range durationPartPattern.FindAllStringSubmatch(text, -1) {
		unit, ok := durationUnits[part[2]]
		if !ok {
			unit, ok = durationUnits[strings.TrimSuffix(part[2], "s")]
		}
		n, err := strconv.ParseFloat(part[1], 64)
		if !ok || err != nil || n*float64(unit) > float64(1<<62) {
			return 0, false
		}
		sum += time.Duration(n * float64(unit))
	}
	return sum, sum >= 0
}
