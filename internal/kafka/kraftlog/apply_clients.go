package kraftlog

import "slices"

// Token contains the mutable timestamps of a delegation token, in milliseconds since 1970.
type Token struct {
	Expiry, MaxExpiry int64
}

// TokenName is enough of a token's ID to find it with kafka-delegation-tokens.sh. The whole ID
// is half of a credential.
func TokenName(id string) string { return id[:min(len(id), 8)] }

// TokenSubject is the creation, renewal or removal of a delegation token.
func TokenSubject(name string) Subject { return Subject{Entity: Entity{"delegation token", name}} }

// TokenChange is a creation, renewal or removal. ID is whole, and therefore a secret.
type TokenChange struct {
	ID     string
	Offset int64
}

// TokenChanges are in no particular order.
type TokenChanges []TokenChange

// IDs returns the tokens that changed after one offset and up to another, each once.
func (all TokenChanges) IDs(after, through int64) (ids []string) {
	for _, c := range all {
		if after < c.Offset && c.Offset <= through {
			ids = append(ids, c.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// ProducerIDsSubject is the allocation of a block of producer IDs.
func ProducerIDsSubject() Subject { return Subject{Entity: Entity{Kind: "producer IDs"}} }

func (s *state) token(rec record) error {
	f := rec.fields()
	var token Token
	if rec.kind == typeDelegationToken {
		f.CompactString() // owner
		f.CompactString() // requester
		for range f.length(1) {
			f.CompactString() // renewer
		}
		f.Int64() // issued
		token.MaxExpiry, token.Expiry = f.Int64(), f.Int64()
	}
	id := f.CompactString()
	name := TokenName(id)
	if !f.end(nil) {
		return rec.cutOff()
	}
	if s.tokens[name] = token; rec.kind == typeRemoveDelegationToken {
		delete(s.tokens, name)
	}
	s.changed(TokenSubject(name))
	s.noteToken(id, rec)
	return nil
}

// recallTokenRemoval notes a removal from before the snapshot, which has no trace of the token.
func (s *state) recallTokenRemoval(rec record) error {
	f := rec.fields()
	id := f.CompactString()
	if !f.end(nil) {
		return rec.cutOff()
	}
	s.noteToken(id, rec)
	return nil
}

func (s *state) noteToken(id string, rec record) {
	kept := s.tokenChanges[max(len(s.tokenChanges)-maxChanges, 0):]
	s.tokenChanges = append(kept, TokenChange{ID: id, Offset: rec.offset}) // an image's copy ends before it
}

func (s *state) producerIDs(rec record) error {
	f := rec.fields()
	f.Int32() // broker
	f.Int64() // its epoch
	next := f.Int64()
	if !f.end(nil) {
		return rec.cutOff()
	}
	s.nextProducerID = next
	s.changed(ProducerIDsSubject())
	return nil
}
