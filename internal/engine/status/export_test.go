package status

import (
	"maps"
	"slices"
)

// Sections are the links into the manual.
var Sections = append(slices.Collect(maps.Values(sections)), blocksSection)
