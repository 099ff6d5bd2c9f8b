// Package humanize formats lists, counts and durations for messages.
package humanize

import (
	"fmt"
	"strings"
	"time"
)

// Numbers joins node IDs, or other numbers, with commas.
func Numbers[T int | int32](numbers []T) string {
	out := make([]string, len(numbers))
	for i, n := range numbers {
		out[i] = fmt.Sprint(n)
	}
	return strings.Join(out, ", ")
}

// List joins at most limit items and counts the rest: "a, b and 3 more".
func List(items []string, limit int) string {
	return Sample(items[:min(limit, len(items))], len(items))
}

// Sample is List for the first items of a list that has total items.
func Sample(first []string, total int) string {
	text := strings.Join(first, ", ")
	if total > len(first) {
		text += fmt.Sprintf(" and %d more", total-len(first))
	}
	return text
}

// Plural chooses the word that agrees with n.
func Plural(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Count is n followed by the word that agrees with it: "1 broker", "3 brokers".
func Count(n int, one, many string) string { return fmt.Sprintf("%d %s", n, Plural(n, one, many)) }

// Age truncates a duration to one unit: "45 s", "3 min", "5 h". The dashboard's script
// uses the same thresholds.
func Age(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", max(d, 0)/time.Second)
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min", d/time.Minute)
	case d < 10*24*time.Hour: // 71 hours must not read as 2 days
		return fmt.Sprintf("%d h", d/time.Hour)
	default:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	}
}

// Span rounds an estimate or a configured time to at most two units: "45 s", "3 min", "1 h 35 min", "72 h".
func Span(d time.Duration) string {
	minutes := d.Round(time.Minute) / time.Minute
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", max(d.Round(time.Second)/time.Second, 1))
	case minutes < 60:
		return fmt.Sprintf("%d min", minutes)
	case minutes%60 == 0:
		return fmt.Sprintf("%d h", minutes/60)
	default:
		return fmt.Sprintf("%d h %d min", minutes/60, minutes%60)
	}
}

// Duration rounds a measurement to a useful precision: "12ms", "4.2s", "3m5s".
func Duration(d time.Duration) string {
	switch {
	case d < time.Second:
		return d.Round(time.Millisecond).String()
	case d < time.Minute:
		return d.Round(100 * time.Millisecond).String()
	default:
		return d.Round(time.Second).String()
	}
}

// Capitalize makes the first letter of an English sentence upper case.
func Capitalize(s string) string {
	first := min(1, len(s))
	return strings.ToUpper(s[:first]) + s[first:]
}

// Bytes is a size in binary units, such as "1.5 GiB".
func Bytes(n float64) string {
	unit := "B"
	for _, larger := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if n < 1024 {
			break
		}
		n, unit = n/1024, larger
	}
	if n < 10 && unit != "B" {
		return fmt.Sprintf("%.1f %s", n, unit)
	}
	return fmt.Sprintf("%.0f %s", n, unit)
}

// Sentence adds the capital and the period that a clause lacks. A first word that is a
// name, such as migrator or min.insync.replicas, keeps its case.
func Sentence(text string) string {
	if first, _, _ := strings.Cut(text, " "); strings.TrimSuffix(first, "'s") != "migrator" && !strings.ContainsAny(first, ".-_/0123456789") {
		text = Capitalize(text)
	}
	// A colon may introduce a command or a path, and a period would be copied with it.
	if text == "" || strings.HasSuffix(text, ".") || strings.Contains(text, ": ") {
		return text
	}
	return text + "."
}

// Sentences appends a sentence, which may be empty, to a clause.
func Sentences(clause, next string) string {
	if next == "" {
		return clause
	}
	return strings.TrimSuffix(clause, ".") + ". " + next
}

// Thousands writes 41200 as 41,200.
func Thousands[T int | uint64](n T) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", Thousands(n/1000), n%1000)
}
