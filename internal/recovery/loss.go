package recovery

// LossKind is a reason why a recovery may lose metadata records.
type LossKind string

// Kinds of loss.
const (
	LossCommitted    LossKind = "committed"    // at least Records, which no log that was read contains
	LossUnknown      LossKind = "unknown"      // the lost voters could commit without the survivors
	LossUnreplayable LossKind = "unreplayable" // up to Records
	LossSinceWipe    LossKind = "since-wipe"
)

// Loss describes metadata records that a recovery may drop.
type Loss struct {
	Kind    LossKind `json:"kind"`
	Records int64    `json:"records,omitempty"`
}

// addLoss records a loss and the sentence with which the operator accepts it.
func (b *builder) addLoss(loss Loss, sentence string) {
	b.Losses = append(b.Losses, loss)
	b.Sentences = append(b.Sentences, sentence)
}
