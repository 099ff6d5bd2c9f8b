package remote

// Redactor replaces the secrets in a text. A nil Redactor changes nothing.
type Redactor func(string) string

func (r Redactor) text(text string) string {
	if r == nil {
		return text
	}
	return r(text)
}

// argv returns a copy of argv that errors may show.
func (r Redactor) argv(argv []string) []string {
	out := make([]string, len(argv))
	for i, a := range argv {
		out[i] = r.text(a)
	}
	return out
}
