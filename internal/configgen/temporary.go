package configgen

import "bytes"

// temporaryMark begins the comment above a temporary line. The comment lasts as long as that line's value.
const temporaryMark = "# Temporary, set by migrator: the next line "

// explain puts a row's comment above its line, unless the node's `settings` supply the value.
func (r *renderer) explain(row row) error {
	if _, own := r.extraValue(row.key); row.comment == "" || own {
		return nil
	}
	r.temporary = append(r.temporary, row.key)
	d := r.in.doc
	e, _ := d.winner(row.key) // set has written it
	return d.splice(d.startWithComment(e), e.span.start, temporaryMark+row.comment+d.terminator())
}

// startWithComment returns the offset of the entry's temporary comment, or else that of the entry.
func (d *Document) startWithComment(e Entry) int {
	above := bytes.TrimRight(d.raw[:e.span.start], "\r\n")
	if start := bytes.LastIndexAny(above, "\r\n") + 1; bytes.HasPrefix(above[start:], []byte(temporaryMark)) {
		return start
	}
	return e.span.start
}
