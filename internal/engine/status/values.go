package status

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
)

// optional is nil for the zero value, which JSON shows as null.
func optional[T comparable](v T) *T {
	var zero T
	return pointerIf(v, v != zero)
}

func pointerIf[T any](v T, ok bool) *T {
	if !ok {
		return nil
	}
	return &v
}

// orZero is the value of a fact for a question that the zero value answers safely.
func orZero[T any](f facts.Fact[T]) T {
	v, _ := f.Get()
	return v
}

// earliest ignores the zero time, unless there is no other.
func earliest(times []time.Time) time.Time {
	slices.SortFunc(times, time.Time.Compare)
	return cmp.Or(times...)
}

// textIf is empty unless the text applies.
func textIf(applies bool, text string) string {
	if !applies {
		return ""
	}
	return text
}
