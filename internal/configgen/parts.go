package configgen

// Part is a piece of a properties file: text that is safe to show, or the value of a secret key.
type Part struct {
	Text      string
	SecretKey string
}

// Parts splits a file at its secret values, so that another tool can fill them in and get the same bytes.
func Parts(file []byte) ([]Part, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	known := secretsIn(doc)
	var parts []Part
	text, at := "", 0
	for _, e := range doc.entries {
		text += RedactText(known.Hide(string(file[at:e.span.start]))) // comments
		at = e.span.end
		if Redact(e.Key, e.Value) == e.Value {
			text += string(file[e.span.start:at])
			continue
		}
		parts = append(parts, Part{Text: text + string(file[e.span.start:e.span.valueStart])}, Part{SecretKey: e.Key})
		text = string(file[e.span.valueEnd:at])
	}
	return append(parts, Part{Text: text + RedactText(known.Hide(string(file[at:])))}), nil
}
