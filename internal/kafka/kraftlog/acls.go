package kraftlog

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"iter"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
)

// aclRecord is a decoded AccessControlEntryRecord. Its slices point into the record.
type aclRecord struct {
	id                              [16]byte
	name, principal, host           []byte
	resource, operation, permission int8
	prefixed                        bool
}

func decodeACL(body []byte) (a aclRecord, ok bool) {
	f := fields{Reader: kbin.Reader{Src: body}}
	a.id, a.resource, a.name, a.prefixed = f.Uuid(), f.Int8(), f.stringBytes(), f.Int8() == prefixedPattern
	a.principal, a.host, a.operation, a.permission = f.stringBytes(), f.stringBytes(), f.Int8(), f.Int8()
	return a, f.end(nil)
}

func (a aclRecord) appendResource(b []byte) []byte {
	return appendResource(b, resourceName(a.resource), string(a.name), a.prefixed)
}

func (a aclRecord) appendRule(b []byte) []byte {
	return appendRule(b, string(a.principal), permissionName(a.permission), operationName(a.operation), string(a.host))
}

// compare ignores the ID: an ACL that was deleted and created again is the same ACL.
func (a aclRecord) compare(b aclRecord) int {
	if a.prefixed != b.prefixed {
		if a.prefixed {
			return 1
		}
		return -1
	}
	return cmp.Or(bytes.Compare(a.name, b.name), bytes.Compare(a.principal, b.principal), bytes.Compare(a.host, b.host),
		cmp.Compare(a.resource, b.resource), cmp.Compare(a.operation, b.operation), cmp.Compare(a.permission, b.permission))
}

// aclRef refers to an ACL record in the bytes that a Stored keeps anyway. It takes 32 bytes;
// the same ACL as text in the maps of an Image takes about 700.
type aclRef struct {
	body []byte
	hash uint32 // of the ACL without its ID; spares most comparisons the decoding
	step int32  // the order in the log, negative for a removal
}

func (r aclRef) decode() aclRecord {
	a, _ := decodeACL(r.body) // validated during replay
	return a
}

func (r aclRef) compare(q aclRef) int {
	if r.hash != q.hash {
		return cmp.Compare(r.hash, q.hash)
	}
	if bytes.Equal(r.body, q.body) { // the usual case between two copies of a log
		return 0
	}
	return r.decode().compare(q.decode())
}

// aclHistory collects the ACL records of one replay.
type aclHistory struct {
	refs []aclRef
	byID map[[16]byte]int32 // index in refs; built at the first removal, since a snapshot has none
}

func (h *aclHistory) add(a aclRecord, body []byte) {
	var hash uint32
	for _, field := range [][]byte{a.name, a.principal, a.host} {
		hash = crc32.Update(hash, crc32.MakeTable(crc32.Castagnoli), field)
	}
	if h.byID != nil {
		h.byID[a.id] = int32(len(h.refs))
	}
	h.refs = append(h.refs, aclRef{body, hash + uint32(a.operation), int32(len(h.refs) + 1)})
}

func (h *aclHistory) remove(id [16]byte) (found bool) {
	if h.byID == nil {
		h.byID = make(map[[16]byte]int32, len(h.refs))
		for i, r := range h.refs {
			h.byID[[16]byte(r.body)] = int32(i)
		}
	}
	i, found := h.byID[id]
	if found {
		delete(h.byID, id)
		h.refs = append(h.refs, aclRef{h.refs[i].body, h.refs[i].hash, -int32(len(h.refs) + 1)})
	}
	return found
}

// finish returns the ACLs whose last record is not a removal. It reuses the history's memory.
func (h *aclHistory) finish() aclSet {
	slices.SortFunc(h.refs, func(r, q aclRef) int {
		if order := r.compare(q); order != 0 {
			return order
		}
		return cmp.Compare(max(q.step, -q.step), max(r.step, -r.step)) // the last record first
	})
	last := slices.CompactFunc(h.refs, func(r, q aclRef) bool { return r.compare(q) == 0 })
	return slices.DeleteFunc(last, func(r aclRef) bool { return r.step < 0 })
}

// aclSet is sorted by aclRef.compare and has no duplicates.
type aclSet []aclRef

// without yields the ACLs that the other set does not contain.
func (s aclSet) without(other aclSet) iter.Seq[aclRecord] {
	return func(yield func(aclRecord) bool) {
		rest := other
		for _, r := range s {
			order := 1
			for len(rest) > 0 {
				if order = rest[0].compare(r); order >= 0 {
					break
				}
				rest = rest[1:]
			}
			if order == 0 {
				rest = rest[1:]
			} else if !yield(r.decode()) {
				return
			}
		}
	}
}

// appendACLDifferences lists the ACLs that were added or removed between two sets.
func appendACLDifferences(out []string, from, to aclSet) []string {
	out = slices.Grow(out, max(len(to)-len(from), len(from)-len(to))) // at least so many differ
	var line []byte
	list := func(acls iter.Seq[aclRecord], suffix string) {
		for a := range acls {
			line = a.appendResource(append(line[:0], ACL+" "...))
			line = append(a.appendRule(append(line, ": "...)), suffix...)
			out = append(out, string(line))
		}
	}
	list(to.without(from), "")
	list(from.without(to), " removed")
	return out
}
