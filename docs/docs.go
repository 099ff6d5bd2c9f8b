// Package docs embeds the manual, so that the dashboard can link to it on a host without internet access.
package docs

import "embed"

// Files has the pages for operators, with their pictures and examples.
//
//go:embed *.md reference pictures examples ci
var Files embed.FS
