package plan

import (
	"fmt"
	"strings"

	"migrator/internal/base/humanize"
)

// Title is the step's sentence, with a batch as large as a rack shortened to fit one line.
// The sentence itself is part of the approved plan, and lists every node.
func (s Step) Title() string {
	const named, longest = 3, 6
	if len(s.Batch) <= longest {
		return s.Sentence
	}
	return strings.Replace(s.Sentence, humanize.Numbers(s.Batch), fmt.Sprintf("%s and %d more", humanize.Numbers(s.Batch[:named]), len(s.Batch)-named), 1)
}

// Change continues "restart 3 brokers" with what the restart changes.
func (s Step) Change() string {
	for _, version := range s.Installs() { // all nodes get the same version
		return " with Kafka " + version
	}
	if s.Mode == "" {
		return ""
	}
	return " in " + s.Mode.Name()
}
