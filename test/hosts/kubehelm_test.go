package hosts_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
)

const updatePolicy = "../../deploy/kubernetes/update-policy.yaml"

// awaitChangedSet returns the problem once it leads the status.
func (r *chartRun) awaitChangedSet() (p status.Problem) {
	r.until("the status reports the changed StatefulSet", 2*time.Minute, func() bool {
		s, _ := r.status()
		p, _ = s.Lead()
		return p.ID == status.StatefulSetChanged && s.Critical() && !p.Recovering
	})
	r.t.Log(p.Headline, p.Cause, p.Action)
	return p
}

func (r *chartRun) awaitStory(state status.StoryState) (s status.Status) {
	last := ""
	r.until("the status is "+string(state), 3*time.Minute, func() bool {
		if s, _ = r.status(); s.Story.Headline != last {
			last = s.Story.Headline
			r.t.Log(last, s.Story.Why)
		}
		return s.Story.State == state && len(s.Conditions()) == 0
	})
	return s
}

// upgradeInDualWrite runs Helm 3, which overwrites migrator's changes, and follows the status.
func (r *chartRun) upgradeInDualWrite() {
	upgrade := []string{"upgrade", "kafka", r.chart, "--reuse-values"}
	r.kubectl("apply", "-f", updatePolicy)
	r.until("the policy is in force", time.Minute, func() bool {
		_, err := r.attempt("", "kubectl", "patch", "statefulset/kafka-broker", "--dry-run=server", "--patch", `{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}`)
		return err != nil
	})
	if _, err := r.attempt("", "helm3", upgrade...); err == nil || !strings.Contains(err.Error(), "must stay OnDelete") {
		r.t.Fatalf("an upgrade under the policy: %v", err)
	}
	r.kubectl("delete", "-f", updatePolicy)
	if r.layout == "file" {
		upgrade = append(upgrade, "--set", "extraConfig=log.cleaner.backoff.ms=14000")
	} else { // with RollingUpdate, its brokers would now restart in ZooKeeper mode
		upgrade = append(upgrade, "--set", "updateStrategy=OnDelete")
	}
	r.until("the upgrade is admitted", time.Minute, func() bool { _, err := r.attempt("", "helm3", upgrade...); return err == nil })
	p := r.awaitChangedSet()
	if p.Command == nil {
		r.t.Fatalf("the problem has no command: %+v", p)
	}
	r.kubectl("exec", "migrator-0", "--", "sh", "-c", p.Command.CLI)
	if r.layout == "file" { // from now on, the running files differ from migrator's saved copies
		r.replacePods("kafka-broker-0", "kafka-broker-1", "kafka-broker-2")
	}
	r.awaitStory(status.StoryYourTurn)
}

// replacePods restarts one pod at a time.
func (r *chartRun) replacePods(pods ...string) {
	for _, pod := range pods {
		uid := r.field(pod, ".metadata.uid")
		r.kubectl("delete", "pod", pod)
		r.awaitReady(pod, uid)
		r.until("the ISRs are full after "+pod, 3*time.Minute, r.load.replicated)
	}
}

// checkRollbackIsRefused relies on revision 1 being that of the installation.
func (r *chartRun) checkRollbackIsRefused() {
	for _, helm := range []string{"helm", "helm3"} {
		if _, err := r.attempt("", helm, "rollback", "kafka", "1"); err == nil || !strings.Contains(err.Error(), "no 1 version") {
			r.t.Fatalf("%s rollback after node-release: %v", helm, err)
		}
	}
	r.kubectl("get", "secret", "migrator-kafka-revision-1")
}

// administer runs a script as the operator, who has more permissions than migrator's pod.
func (r *chartRun) administer(script string) {
	r.feed("", "sh", "-ec", `cd "$HOME"; kubectl() { command kubectl --namespace kafka "$@"; }; `+script)
}

// repairRollback restores the first revision, starts every broker in ZooKeeper mode with it, and follows the status.
func (r *chartRun) repairRollback() {
	r.administer(r.block("reference/deployments.md", "sh", "sh.helm.release"))
	r.feed("", "helm3", "rollback", "kafka", "1")
	if p := r.awaitChangedSet(); !strings.Contains(p.Action, "helm rollback") {
		r.t.Fatalf("the remedy after the hand-back: %+v", p)
	}
	uids := map[string]string{}
	for _, pod := range []string{"kafka-broker-2", "kafka-broker-1", "kafka-broker-0"} {
		r.until(pod+" runs in ZooKeeper mode", 4*time.Minute, func() bool { return r.mode(pod) == "zookeeper.connect" })
		r.awaitReady(pod, "")
		uids[pod] = r.field(pod, ".metadata.uid")
	}
	r.awaitChangedSet() // it still precedes the outage that it has caused
	r.feed("", "helm3", "rollback", "kafka")
	r.kubectl("delete", "pod", "kafka-broker-0", "kafka-broker-1", "kafka-broker-2")
	for pod, uid := range uids {
		r.awaitReady(pod, uid)
	}
	r.until("the ISRs are full again", 3*time.Minute, r.load.replicated)
	r.awaitStory(status.StoryDone)
	r.t.Log(r.migrator(0, r.podCommand("node-release")...))
	r.checkRollbackIsRefused()
}

// changeControllers runs the manual's commands, with sed as the editor.
func (r *chartRun) changeControllers() {
	for i := range 3 {
		pod := fmt.Sprint("kafka-kraft-", i)
		uid := r.field(pod, ".metadata.uid")
		script := strings.Replace(r.block("kubernetes.md", "sh", "$EDITOR"), "pod=kafka-kraft-0", "pod="+pod, 1)
		r.administer(`EDITOR='sed -i $anum.partitions=7'; ` + script)
		r.awaitReady(pod, uid)
	}
	client := r.load.client()
	defer client.Close()
	r.until("a new topic has the controllers' number of partitions", time.Minute, func() bool {
		ctx, cancel := context.WithTimeout(r.t.Context(), 10*time.Second)
		defer cancel()
		topics, _ := kadm.NewClient(client).ValidateCreateTopics(ctx, -1, 3, nil, "defaults")
		return topics["defaults"].NumPartitions == 7
	})
	r.awaitStory(status.StoryDone)
}
