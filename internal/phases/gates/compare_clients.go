package gates

import (
	"fmt"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// compareProducerIDs guards against an ID that is handed out twice, which makes a broker drop
// one producer's records as duplicates of another's.
func (c *Comparison) compareProducerIDs(zk facts.ZKTopics, log kraftlog.Image) {
	block, ok := zk.ProducerIDs.Get()
	if !ok {
		return
	}
	c.Counts = append(c.Counts, Count{"producer ID blocks", 1})
	// The migration continues after ZooKeeper's block; dual write stores the block that comes next.
	if next := log.NextProducerID; next != block.Last+1 && next != block.First {
		text := fmt.Sprintf("the producer ID block is %d to %d in ZooKeeper, but the next producer ID is %d in the metadata log", block.First, block.Last, next)
		c.triage(difference{id: differenceID{subject: kraftlog.ProducerIDsSubject()}, text: text, inZK: fmt.Sprint(block), setting: true})
	}
}

func (c *Comparison) compareTokens(zk facts.ZKTopics, log kraftlog.Image) {
	inZK, ok := zk.Tokens.Get()
	if !ok {
		return
	}
	c.Counts = append(c.Counts, Count{"delegation tokens", len(log.Tokens)})
	differs := func(name, how string) {
		c.triage(difference{id: differenceID{subject: kraftlog.TokenSubject(name)}, inZK: fmt.Sprint(inZK[name]), setting: true,
			text: "delegation token " + sanitize.Line(name) + "... " + how})
	}
	for _, name := range keys(inZK) {
		switch token, inLog := log.Tokens[name]; {
		case !inLog:
			differs(name, "is only in ZooKeeper")
		case token != inZK[name]:
			differs(name, "expires "+expiry(inZK[name])+" in ZooKeeper and "+expiry(token)+" in the metadata log")
		}
	}
	for _, name := range keys(log.Tokens) {
		if _, has := inZK[name]; !has {
			differs(name, "is only in the metadata log")
		}
	}
}

func expiry(t kraftlog.Token) string {
	at := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
	return at(t.Expiry) + " (renewable until " + at(t.MaxExpiry) + ")"
}
