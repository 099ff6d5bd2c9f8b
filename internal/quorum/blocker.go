package quorum

// Blocker is a finding on disk for which every plan is refused.
type Blocker struct {
	Text string // with the remedy
	// Problem is set if the finding is the assessment of Node.
	Problem Problem
	Node    int32
}

// BlockerTexts returns the text of each blocker.
func BlockerTexts(blockers []Blocker) []string {
	var texts []string
	for _, b := range blockers {
		texts = append(texts, b.Text)
	}
	return texts
}
