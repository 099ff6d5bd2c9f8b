// Package lists has the set operations on short slices that package slices lacks.
package lists

import "slices"

// Without returns a copy of all without the elements of some, in the same order.
func Without[T comparable](all, some []T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(t T) bool { return slices.Contains(some, t) })
}
