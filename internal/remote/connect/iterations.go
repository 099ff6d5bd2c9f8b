package connect

import (
	"encoding/asn1"
	"fmt"
	"math"

	"migrator/internal/base/limit"
)

// checkIterations keeps a corrupt file from using the CPU for hours. The libraries accept any count.
func checkIterations(der []byte) error {
	if err := limit.Iterations.Check(iterations(der, 0)); err != nil {
		return fmt.Errorf("it is corrupt, or it %w: export it again", err)
	}
	return nil
}

// iterations returns the highest cost of a key derivation in DER. In every scheme, the
// parameters are integers that follow the salt.
func iterations(der []byte, depth int) (highest int) {
	var parameters []float64
	for salted := false; limit.Depth.Check(depth) == nil; {
		var v asn1.RawValue
		var err error
		if der, err = asn1.Unmarshal(der, &v); err != nil {
			break
		}
		var n int64
		if salted && unmarshals(v.FullBytes, &n) {
			parameters = append(parameters, max(1, float64(n)))
			continue
		}
		salted = v.Class == asn1.ClassUniversal && v.Tag == asn1.TagOctetString
		if salted || v.IsCompound {
			highest = max(highest, iterations(v.Bytes, depth+1))
		}
	}
	return max(highest, int(min(derivationCost(parameters), math.MaxInt32)))
}

func derivationCost(p []float64) float64 {
	const longestKey = 64  // bytes; PBKDF2 repeats its work for a longer one
	const scryptWeight = 4 // keeps its memory, 128 * N * r bytes, near 300 MiB at the limit
	switch len(p) {
	case 0:
		return 0
	case 1:
		return p[0]
	case 2:
		return p[0] * math.Ceil(p[1]/longestKey)
	}
	return p[0] * p[1] * p[2] * scryptWeight
}
