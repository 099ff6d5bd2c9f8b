package kraftlog

// Token contains the mutable timestamps of a delegation token, in milliseconds since 1970.
type Token struct {
	Expiry, MaxExpiry int64
}

// TokenName is enough of a token's ID to find it with kafka-delegation-tokens.sh. The whole ID
// is half of a credential.
func TokenName(id string) string { return id[:min(len(id), 8)] }

// TokenSubject is the creation, renewal or removal of a delegation token.
func TokenSubject(name string) Subject { return Subject{Entity: Entity{"delegation token", name}} }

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
	name := TokenName(f.CompactString())
	if !f.end(nil) {
		return rec.cutOff()
	}
	if s.tokens[name] = token; rec.kind == typeRemoveDelegationToken {
		delete(s.tokens, name)
	}
	s.changed(TokenSubject(name))
	return nil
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
