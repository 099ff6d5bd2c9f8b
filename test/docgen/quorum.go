package docgen

import (
	"strconv"

	"migrator/internal/quorum"
)

// Quorum is the page about verdicts, and what numbers of voters survive.
func Quorum() string {
	p := begin("Quorum: verdicts and sizes", "What `migrator quorum status` can say. Its exit codes stand under [Commands](commands.md), the way back under [Quorum](../quorum.md).")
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
	p.table([]string{"voters", "majority", "may fail, and it goes on", "may burn down, and nothing is lost"}, sizes)
	return p.String()
}
