package record

// Drives reports whether an entry of this kind records an operator's decision or
// the execution of a plan. A journal that lacks such an entry is out of date. The
// other kinds record observations, which any service can make again.
func (k Kind) Drives() bool {
	switch k {
	case KindBound, KindMoved, KindBlocked, KindLifted, KindReturned, KindRelisted, KindSoakClock, KindWatched, KindCanary, KindOnward, KindFinished, KindRaised, KindCleared, KindListed, KindRepair, KindTraffic:
		return false
	default:
		return true
	}
}
