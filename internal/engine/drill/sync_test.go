package drill

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSync_OnlyALackOfProgressFailsTheDrill(t *testing.T) {
	for name, c := range map[string]struct {
		ends, writesFor time.Duration
		passes          bool
	}{
		"long":    {ends: 5 * time.Minute, writesFor: 5 * time.Minute, passes: true},
		"hangs":   {writesFor: time.Minute},
		"repeats": {writesFor: 24 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := &quorum{elects: time.Second, dualWrite: c.ends, returns: 4 * time.Second}
				p, begun := q.probes(), time.Now()
				p.Migration = func(ctx context.Context) (MigrationView, error) {
					m, err := q.probes().Migration(ctx)
					m.Version += int32(min(time.Since(begun), c.writesFor) / time.Second)
					return m, err
				}
				r, err := Run(t.Context(), "clean", old, p, q.commands(), limits, nil)
				if err != nil || r.Passed != c.passes || strings.Contains(r.Why, "no progress") == c.passes || time.Since(begun) > time.Hour {
					t.Fatalf("after %s: %+v, %v", time.Since(begun), r, err)
				}
				if c.passes && (time.Duration(*r.DualWriteMS)*time.Millisecond).Round(5*time.Second) != c.ends {
					t.Errorf("dual write resumed after %d ms", *r.DualWriteMS)
				}
				if down := q.started.Sub(q.taken); down > 15*time.Second {
					t.Errorf("the controller stayed down for %s", down)
				}
			})
		})
	}
}
