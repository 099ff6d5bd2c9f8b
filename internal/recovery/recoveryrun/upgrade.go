package recoveryrun

import (
	"regexp"
	"strconv"

	"migrator/internal/recovery"
)

// Up to release 1.2.0, a journaled plan had its losses only as confirmation sentences.
var (
	lossSentence = regexp.MustCompile(`^lose (at least|an unknown number|up to|the) (\d*)`)
	lossKinds    = map[string]recovery.LossKind{
		"at least":          recovery.LossCommitted,
		"an unknown number": recovery.LossUnknown,
		"up to":             recovery.LossUnreplayable,
		"the":               recovery.LossSinceWipe,
	}
)

// upgradePlan fills in what a decoded plan of an earlier release lacks. It is not part of
// datadir/schema, because the engine must not depend on recovery.
func upgradePlan(format int, p *recovery.Plan) {
	if format >= 3 {
		return
	}
	for _, sentence := range p.Sentences {
		if match := lossSentence.FindStringSubmatch(sentence); match != nil {
			records, _ := strconv.ParseInt(match[2], 10, 64) // an unknown loss has no number
			p.Losses = append(p.Losses, recovery.Loss{Kind: lossKinds[match[1]], Records: records})
		}
	}
}
