package main

import (
	"context"
	"fmt"
	"os"

	"migrator/internal/base/panics"
	"migrator/internal/config/secrets"
	"migrator/internal/recovery"
	"migrator/internal/recovery/recoveryrun"
	"migrator/internal/server/detect"
	"migrator/internal/server/notify"
)

// findService works out where a service for the cluster would be.
func (r *repair) findService() (detect.Service, error) {
	p, err := process(r.cmd)
	s := detect.Service{Cluster: r.target.cluster, DataDir: p.DataDir, Server: p.Server, Token: p.Token}
	if s.Cluster.QuorumOnly && !r.cmd.Flags().Changed("server") && os.Getenv("MIGRATOR_SERVER") == "" {
		s.Server = "" // a service only reads this cluster
	}
	return s, err
}

// refuseRunningService keeps the service and a plan from restarting nodes at the same time.
func (r *repair) refuseRunningService() error {
	if evidence := r.service.DetectAfterExpiry(r.cmd.Context()); evidence != "" {
		return recovery.RefuseAs(recovery.ServiceRunning, "`migrator serve` is running: %s. It could restart nodes during this plan. Stop it and repeat this command, or add --emergency if it cannot be stopped", evidence)
	}
	return nil
}

// announceStart notifies the receivers in the background, so that none can delay a step.
// The returned function reports the end of the plan, or its failure.
func (r *repair) announceStart(ctx context.Context, run *recoveryrun.Run) (announceEnd func(failure error)) {
	ctx = context.WithoutCancel(ctx) // an interrupted plan is reported too
	name := fmt.Sprintf("Quorum plan %s (%s)", run.Plan.Digest, run.Plan.Title())
	start := notify.PlanEvent{Kind: notify.QuorumPlanStarted, Why: "Approved by " + run.By + ".", ToDo: "Do not start or stop nodes while it runs.",
		Headline: fmt.Sprintf("%s started at step %d of %d.", name, len(run.Details)+1, len(run.Plan.Steps))}
	if run.Emergency != nil {
		start.Why += " " + run.Emergency.By + " used the emergency override."
	}
	started := make(chan []error, 1)
	go func() {
		defer close(started)
		defer panics.Contain(ctx)
		started <- notify.Announce(ctx, r.target.cluster, start)
	}()
	return func(failure error) {
		end := notify.PlanEvent{Kind: notify.QuorumPlanFinished, Headline: name + " finished.", ToDo: "Check the result with " + r.target.selector.Command("status").Code() + "."}
		if failure != nil {
			end = notify.PlanEvent{Kind: notify.QuorumPlanFailed, Headline: name + " failed.", Why: secrets.Redact(failure.Error()), ToDo: r.nextAfterFailure(run)}
		}
		undelivered := <-started
		for _, err := range append(undelivered, notify.Announce(ctx, r.target.cluster, end)...) {
			r.printProgress("warning: " + err.Error())
		}
	}
}

// nextAfterFailure names the commands that lead on from an unfinished plan.
func (r *repair) nextAfterFailure(run *recoveryrun.Run) string {
	text := ""
	if recovery.Abortable(run.Plan, len(run.Details)) {
		text = r.target.checker().AbortHint() + " "
	}
	return text + fmt.Sprintf("To resume, run %s.", r.target.selector.Command(recovery.Command(run.Plan.Verb)).Code())
}
