package httpapi

import (
	"slices"
	"sync"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
	"migrator/internal/phases/digests"
	"migrator/web"
)

// keptPlans bounds the memory: a plan for 1,000 brokers takes a few megabytes.
const keptPlans = 16

// reviewedPlans are the plans that pages have shown for approval, the latest last.
type reviewedPlans struct {
	mu    sync.Mutex
	plans []status.Plan
}

// approvalPage is a page that can ask to approve a plan.
type approvalPage interface {
	ForApproval() *web.PlanView
	ShowDelta(from string, delta *web.PlanDelta)
}

// compare remembers the page's plan, and shows how it differs from the one that a rejected
// form or the link to a changed plan names.
func (r *reviewedPlans) compare(c echo.Context, page approvalPage) {
	current := page.ForApproval()
	if current == nil {
		return
	}
	from := c.QueryParam("from")
	if isForm(c) {
		from = c.FormValue("digest")
	}
	if reviewed := r.exchange(current.Plan, from); from != "" && !digests.Match(from, current.Digest) {
		page.ShowDelta(from, web.NewPlanDelta(reviewed, current.Plan))
	}
}

// exchange stores a plan and returns the one with the digest, if it is kept.
func (r *reviewedPlans) exchange(shown status.Plan, digest string) (found *status.Plan) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.IndexFunc(r.plans, func(p status.Plan) bool { return digests.Match(digest, p.Digest) }); i >= 0 {
		found = new(r.plans[i])
	}
	r.plans = append(slices.DeleteFunc(r.plans, func(p status.Plan) bool { return p.Digest == shown.Digest }), shown)
	r.plans = slices.Delete(r.plans, 0, max(len(r.plans)-keptPlans, 0))
	return found
}
