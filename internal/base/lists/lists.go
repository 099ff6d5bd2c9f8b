// Package lists has the operations on short lists that packages slices and strings lack.
package lists

import (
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
