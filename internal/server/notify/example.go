package notify

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/engine/status"
)

// TestResult is a receiver's response to one test notification.
type TestResult struct {
	Receiver string `json:"receiver"`
	Kind     Kind   `json:"kind"`
	Answer   string `json:"answer"` // empty if the delivery failed
	Error    string `json:"error"`
}

// Try sends each receiver one example of each kind that it accepts, and reports every
// response and every pause before a retry. Each alert is resolved immediately.
func Try(ctx context.Context, m config.Migration, onResult func(TestResult), onPause func(receiver string, pause time.Duration)) {
	for _, r := range m.Notify.Receivers {
		direct := &directSender{receiver: r, onPause: onPause}
		report := func(kind Kind, response string, err error) {
			out := TestResult{Receiver: r.Name, Kind: kind, Answer: response}
			if err != nil {
				out.Error = err.Error()
			}
			onResult(out)
		}
		for _, kind := range Kinds() {
			if kind == Resolved || !accepts(r, kind) {
				continue
			}
			if err := ctx.Err(); err != nil {
				report(kind, "", err)
				continue
			}
			trigger, resolve := example(m, kind, time.Now())
			response, accepted, err := direct.send(ctx, recipients(r), trigger, false)
			report(kind, response, err)
			if refused := isPermanent(err) || retryAfter(err) > 0; r.TracksIncidents() && !refused {
				accepted = recipients(r) // it may have accepted an event whose response was lost
			}
			if resolves(r, kind) && len(accepted) > 0 {
				response, err = resolveExample(context.WithoutCancel(ctx), direct, accepted, resolve, err == nil)
				report(Resolved, response, err)
			}
		}
	}
}

// resolveExample sends the resolution of a test alert. It retries if the alert is known to
// be open, because a test must not leave an incident behind.
func resolveExample(ctx context.Context, direct *directSender, to []string, m Message, open bool) (string, error) {
	response, _, err := direct.send(ctx, to, m, open)
	if r := direct.receiver; err != nil && open && r.TracksIncidents() {
		return "", fmt.Errorf("resolve the test incident %s in %s manually: %w", dedupKey(m), r.Product(), err)
	}
	return response, err
}

// example returns a test message of a kind, and the message that would resolve it.
func example(m config.Migration, kind Kind, now time.Time) (trigger, resolve Message) {
	healthy := status.Status{Name: m.Name, Severity: status.SeverityNone,
		Story: status.Story{State: status.StoryWorking, Headline: "Soak in progress: 4 h of 72 h. All gates pass.", ToDo: "nothing"}}
	s, n := healthy, event{kind: kind}
	condition := func(id status.ConditionID, headline, cause, action string, nodes ...int32) {
		s.Severity = id.Severity()
		s.Problems = []status.Problem{{ID: id, Severity: s.Severity, Raised: true, Headline: headline, Cause: cause, Action: action,
			Nodes: nodes, Since: now.UTC()}}
		s.Story = status.Story{State: status.StoryWaiting, Headline: headline, Why: cause, ToDo: action}
	}
	switch kind {
	case Critical:
		condition(status.QuorumUnavailable, "The controller quorum has lost its majority.", "Controllers 3001 and 3002 are unreachable.", "Start the stopped controllers.", 3001, 3002)
	case Warning:
		condition(status.NodeDown, "Broker 2 is down.", "migrator did not stop it.", "Start broker 2.", 2)
	case ApprovalPending:
		s.Story = status.Story{State: status.StoryYourTurn, Headline: "A revert needs a second approval.", Why: "One of two approvals has been given.", ToDo: "Review the revert, then approve it.",
			Act: &status.Act{Verb: "revert", Label: "Approve", CLI: cmdline.For(m.Name, "migrator revert").String()}}
	case ApprovalCanceled:
		n.headline, n.reason, n.action = "The scheduled plan load will not start.", "the plan has changed since it was approved", "Review the plan, then approve it again: "+cmdline.For(m.Name, "migrator advance").String()
	case YourTurn:
		s.Story = status.Story{State: status.StoryYourTurn, Headline: "Ready to migrate the metadata to KRaft: 3 broker restarts, about 30 s.", Why: "all gates pass", ToDo: "Review the plan, then approve it.",
			Act: &status.Act{Verb: "advance", Label: "Approve", CLI: cmdline.For(m.Name, "migrator advance").String()}}
	case Stopped:
		s.Story = status.Story{State: status.StoryStopped, Headline: "Broker 2 exited after it was started.", Why: "No space left on device", ToDo: "Free disk space on the broker.",
			Act: &status.Act{Verb: "retry", Label: "Retry", CLI: cmdline.For(m.Name, "migrator retry").String()}}
	case Finished:
		s.Story = status.Story{State: status.StoryDone, Headline: "The cluster runs on KRaft, without ZooKeeper.", ToDo: "Stop ZooKeeper and keep the evidence report."}
	case SoakRestarted:
		n.headline, n.reason, n.action = soakResetHeadline, "broker 1 restarted unexpectedly", "Check the history for the cause: "+cmdline.For(m.Name, "migrator migration history").String()
	case WayBackClosed:
		n.headline, n.reason = revertClosedHeadline, "the migration is past the point of no return"
	}
	if n.headline == "" {
		n.headline, n.reason, n.action = s.Story.Headline, s.Story.Why, actionText(s.Story)
	}
	e := &entry{Kind: kind, Cause: "test", Since: now, Headline: n.headline, event: n}
	trigger = newMessage(e, s, m.Notify.Page, now)
	e.Ended = now
	resolve = newMessage(e, healthy, m.Notify.Page, now)
	trigger.Test, resolve.Test = true, true
	return trigger, resolve
}
