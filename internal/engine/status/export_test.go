package status

import "migrator/internal/base/lists"

// Sections are the links into the manual.
var Sections = lists.Distinct(append(lists.Map(kinds, func(k kind) string { return k.manual }), generalSection))
