// Package lists has the operations on short lists that packages slices and strings lack.
package lists

import (
	"cmp"
	"slices"
	"strings"
)

// Without returns a copy of all without the elements of some, in the same order.
func Without[T comparable](all, some []T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(t T) bool { return slices.Contains(some, t) })
}

// Split returns the items between the separators, trimmed, and without the empty ones.
func Split(text, separator string) []string {
	var items []string
	for item := range strings.SplitSeq(text, separator) {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// Map converts each element. It returns nil for an empty list.
func Map[T, U any](all []T, convert func(T) U) (out []U) {
	for _, t := range all {
		out = append(out, convert(t))
	}
	return out
}

// FlatMap joins the lists that the elements convert to.
func FlatMap[T, U any](all []T, convert func(T) []U) []U { return slices.Concat(Map(all, convert)...) }

// Filter returns the matching elements in a new list, or nil.
func Filter[T any](all []T, matches func(T) bool) (out []T) {
	for _, t := range all {
		if matches(t) {
			out = append(out, t)
		}
	}
	return out
}

// Find returns the first matching element, or the zero value.
func Find[T any](all []T, matches func(T) bool) (found T, ok bool) {
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i], true
	}
	return found, false
}

// Count returns the number of matching elements.
func Count[T any](all []T, matches func(T) bool) (n int) {
	for _, t := range all {
		if matches(t) {
			n++
		}
	}
	return n
}

// Distinct keeps the first of equal elements, and leaves out the zero value.
func Distinct[T comparable](all []T) []T {
	var zero T
	seen := map[T]bool{zero: true}
	return Filter(all, func(t T) (first bool) {
		first, seen[t] = !seen[t], true
		return first
	})
}

// First returns at most n elements.
func First[T any](all []T, n int) []T { return slices.Clip(all[:min(len(all), n)]) }

// Join is strings.Join without the empty and the repeated parts.
func Join(separator string, parts ...string) string { return strings.Join(Distinct(parts), separator) }

// Set has the value true for each element.
func Set[T comparable](all []T) map[T]bool {
	set := make(map[T]bool, len(all))
	for _, t := range all {
		set[t] = true
	}
	return set
}

// Median returns the upper middle value, or the zero value of an empty list.
func Median[T cmp.Ordered](list []T) (middle T) {
	if len(list) == 0 {
		return middle
	}
	return slices.Sorted(slices.Values(list))[len(list)/2]
}
