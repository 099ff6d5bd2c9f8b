package docgen

import (
	"strconv"

	"migrator/internal/quorum"
)

// Quorum generates the reference for quorum verdicts and the fault tolerance of each quorum size.
func Quorum() string {
	p := newPage("Quorum: verdicts and sizes", "These are the verdicts of `migrator quorum status`. See [Commands](commands.md) for its exit codes, and [Quorum failures](../quorum.md) for the recovery procedures.")
	var verdicts, sizes [][]string
	for _, v := range quorum.Verdicts() {
		verdicts = append(verdicts, []string{code(string(v)), v.Meaning()})
	}
	p.table([]string{"verdict", "evidence"}, verdicts)
	p.heading("Sizes")
	for n := 1; n <= 7; n++ {
		a := quorum.Analyze(quorum.Spread(n, n))
		sizes = append(sizes, []string{strconv.Itoa(n), strconv.Itoa(a.Majority), strconv.Itoa(a.MayFail), strconv.Itoa(a.MayBurn)})
	}
	p.table([]string{"voters", "majority", "failures tolerated", "permanent losses without data loss"}, sizes)
	return p.String()
}
