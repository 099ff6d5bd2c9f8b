package browser

import "fmt"

// These JavaScript expressions read the overview's markup, so they do not depend on its wording.
// They are false while the page is loading.

const (
	rolling = `!!document.querySelector(".tile.restarting")`

	// formDigest is the digest of the plan that the page's form would approve.
	formDigest = `document.querySelector("input[name=digest]")?.value ?? ""`
)

// offered is true when the named plan needs approval.
func offered(plan string) string {
	return fmt.Sprintf(`!!document.querySelector("#banner .pill.needs-approval") && !!document.querySelector("#ribbon [aria-current] [aria-label=%s]")`, plan)
}

// brokerDown is true when the broker's tile shows it as down, and the banner names it and links to its log.
func brokerDown(id int) string {
	return fmt.Sprintf(`!!document.querySelector(".tile.dead[href$='id=%[1]d']") && !!document.querySelector("#banner #log-%[1]d") && /\b%[1]d\b/.test(%s)`, id, headline)
}
