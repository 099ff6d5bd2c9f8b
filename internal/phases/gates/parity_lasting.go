package gates

import "time"

// LastingDifferences are the differences between ZooKeeper and the metadata log that
// every scan has shown, unchanged, for at least d. Write-behind lag never lasts like that.
func (m Memory) LastingDifferences(d time.Duration) []string {
	var out []string
	for _, difference := range keys(m.parity.first) {
		if m.parity.scan.Sub(m.parity.first[difference]) >= d {
			out = append(out, difference)
		}
	}
	return out
}
