package orchestrate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/rehearse/simcluster"
)

// Each of these cases once broke a guarantee. The sample of a plain run would miss most of them.
func TestSearch_CasesThatOnceFailed(t *testing.T) {
	y := newTally(t)
	const afterDrill = "load-drill/3/states-lost,400ms,freeze,800ms,resume,12.8s,withdraw,6.4s,slow-dual-write"
	for what, name := range map[string]string{
		"a controller fails just after a drill":            afterDrill,
		"a restored broker stops again":                    "restore-hybrid/8/kill,stop-by-hand",
		"a stop has no outcome, but its broker has exited": "join/2/kill,window-end",
		"stop repeated after a crash":                      "broker-roll/before-5/kill,start-by-hand,broker-fails",
		"flag removed again during a revert":               "flag-back/5/flag-removed,controller-fails",
		"repair of a file that a revert has recorded":      "broker-roll/4/locked-out,revert",
		"broker fails between a limit and its stop":        "protected-stop/2/broker-fails",
		"freeze between a limit and its stop":              "protected-stop/2/reload",
		"login lost between a limit and its stop":          "protected-stop/2/scram-deleted",
		"revert requested during a shutdown":               "broker-roll/2/sigterm,revert-requested",
		"replaced service removes its successor's limit":   "protected-stop/2/takeover,takeover",
		"quorum is lost before a limit is removed":         "protected-stop/3/states-lost,controller-fails",
		"limit on a broker that is down":                   "protected-stop/11/broker-fails,reload",
		"lost stop repeated":                               "broker-roll/4/stop-lost,broker-fails",
		"replaced service rewrites a reverted file":        "restore-revert/3/takeover,revert",
		"stop without the lock":                            "broker-roll/4/stop-lost,takeover",
		"pause ignored by an open step":                    "broker-roll/2/broker-fails,pause",
		"drill repeated without the flag":                  "drill/2/kill,flag-removed-restart",
		"drill repeated outside its window":                "drill/2/kill,window-end",
		"drill while a broker is down":                     "drill/3/broker-fails",
		"drilled controller left down":                     "drill/2/broker-fails,flag-removed",
		"stop script fails after its signal":               "stop-controllers/1/misreported@stop-3001:stop#1",
		"drill's stop fails after its signal":              "drill/1/misreported@drill-clean:stop#1",
		"session is lost in the transaction":               "znodes/1/lost@revert-znodes:zk-write-migration#1",
		"finalize begins on a failed controller":           "scheduled/3/majority-lost,two-approvers",
		"shutdown during the handover":                     "stop-controllers/6/sigterm",
		"pause during the handover":                        "stop-controllers/6/pause",
		"failed comparison is not critical":                "stop-controllers/5/slow-dual-write",
		"stale poll blocks the handover":                   "stop-controllers/12/pause,window-end",
		"drill lifts a pause":                              "scheduled/1/pause,100ms,drill",
		"finalize after repeated elections":                "scheduled/1/elections",
		"finalize on a reloaded freeze date":               "scheduled/1/reload",
		"revert loses topics":                              "freeze-hook/2/slow-dual-write",
		"controllers restarted by hand":                    "stop-controllers/11/kill,1s,start-by-hand,100ms,start-by-hand,100ms,slow-dual-write,12s,stop-by-hand",
		"frozen loop blocks the handover":                  "compare/1/window-end",
		"hanging stop is not critical":                     "stop-controllers/4/flag-removed-restart,start-by-hand",
		"emptied last replica is started":                  "revert-roll/1/disk-emptied",
		"revert stops a recovered partition":               "adaptive-batch/11/broker-fails,3.2s,requests-time-out,400ms,revert,800ms,broker-fails",
		"timeout of drain never ends":                      "freeze-hook/2/window-end,800ms,takeover,6.4s,freeze,400ms,freeze,800ms,controller-fails",
		"controller replaces a topic ID":                   "load-roll/1/topic-id-lost",
		"no controller during the restart":                 "load-roll/1/broker-fails,broker-fails",
		"no controller in a later batch":                   "load-roll/9/topic-id-lost,broker-fails",
		"early revert waits for the flag":                  "provision/26/flag-removed,revert",
		"revert strands a returned broker":                 "lost-roll/1/broker-returns",
		"override outlives its fault":                      "broker-roll/1/override,fault-recurs",
		"finalize after a lost majority":                   "finalize-hook/1/majority-lost",
		"edited command starts an empty disk":              "broker-roll/4/command-edited,disk-emptied",
		"canceled revert is not offered":                   "revert-roll/2/command-edited",
		"canceled finalize has no remedy":                  "controller-roll/before-7/command-edited",
		"failed start is repeated at once":                 "revert-roll/2/command-edited,host-unreachable",
		"broker appears after the revert":                  "unlisted-stop/5/kill",
		"broker appears in the handover":                   "unlisted-stop/9/broker-returns",
		"frozen service fails a finished stop":             "broker-roll/4/retry,400ms,window-end",
		"frozen service fails a finished systemctl stop":   "systemd-roll/2/retry,400ms,window-end",
		"frozen drill leaves its controller down":          "drill/6/flag-removed,window-end",
		"retry rejects the package's file":                 "install-roll/1/denied@install-1:write-broker-1.properties#1",
		"half a batch holds a failover":                    "adaptive-batch/7/file-edited,updates-dropped",
		"restored file keeps the package's owner":          "install-roll/1/unconfirmed@install-1:write-broker-1.properties#1",
		"late stop hits a restored broker":                 "restore-load/1/late@stop-1:stop#1",
		"an election finalizes first":                      "controller-roll/1/flag-removed,states-lost",
	} {
		t.Run(what, func(t *testing.T) {
			if y.run(t, parseCase(t, name)).redundant {
				t.Errorf("case %s: an event had no effect; the positions of the step may have changed", name)
			}
		})
	}
}

// The audit records an order that the service never receives, so the service must violate it.
func TestSearch_AuditDetectsIgnoredOrders(t *testing.T) {
	for rule, order := range map[simcluster.Rule]func(*simcluster.Orders){
		simcluster.RulePause:    func(o *simcluster.Orders) { o.PausedAt = time.Now() },
		simcluster.RuleWindow:   func(o *simcluster.Orders) { o.Windows = daily(true, 600, 660) },
		simcluster.RuleApproval: func(o *simcluster.Orders) { o.Finalize = false },
	} {
		c := parseCase(t, "controller-roll/2/pause")
		c.events = []event{{name: "unheard-order", class: otherEvent, apply: func(r *searchRun) bool { r.c.Order(order); return true }}}
		found := c.run(t).violations
		if !slices.ContainsFunc(found, func(v string) bool { return strings.HasPrefix(v, "["+string(rule)+"]") }) {
			t.Errorf("violations = %q, want one of the rule %s", found, rule)
		}
	}
}
