package gates

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
)

// NoOldClients holds the plan upgrade before its first restart.
const NoOldClients = "no-old-clients"

var noOldClientsGate = availability(NoOldClients, "MIG188", "No client has used a request that Kafka 4.x rejects for the configured time.",
	"Some clients may stop working on Kafka 4.x.", judgeNoOldClients).
	with(Profile{Traits: Served, Remedy: UpgradeClients})

// oldClientsMaxAge covers a reading of a thousand request logs.
const oldClientsMaxAge = 2 * time.Minute

const upgradeOldClients = "Upgrade the named clients, or configure a newer Kafka version in them, as with Sarama's Version setting."

func judgeNoOldClients(l *look) {
	l.todo = advice{action: upgradeOldClients + " To let them fail, override this gate."}
	seen, ok := useAged(l, "the clients' request versions", l.v.Snapshot.OldClients, ageRule{limit: max(l.v.Settings.MaxFactAge, oldClientsMaxAge), afterEffect: true})
	if !ok {
		return
	}
	for _, c := range seen.Clients {
		name := fmt.Sprintf("client %q of %s", c.ID, c.Principal)
		l.bad(name, "%s (%s) at %s sent %s, last at %s", name, cmp.Or(c.Software, "unknown software"), strings.Join(c.Addresses, ", "), strings.Join(c.Requests, ", "), clock(c.Last))
	}
	want := l.v.Settings.WatchClients
	watched := want
	for _, n := range l.brokers() {
		since, logs := seen.Watched[n.ID]
		api, _ := peek(l, l.v.Snapshot.API[n.ID])
		switch {
		case logs:
			watched = min(watched, since)
		case api.Series != cluster.Series4:
			l.bad(n.Name(), "the request log of %s shows nothing: %s", n.Name(), cmp.Or(seen.Blind[n.ID], "the broker is not running"))
			again := "To watch again, run " + cmdline.For(l.migration(), "migrator migration abandon").Code() + " and approve the plan again."
			l.todo = advice{action: upgradeOldClients + " " + again + " To let them fail, override this gate."}
			if len(seen.Clients) == 0 {
				l.todo = advice{action: "Add the file to which kafka.request.logger writes to the broker's `logs`. If Kafka denies migrator's requests, grant it DescribeConfigs and AlterConfigs on the cluster. " +
					again + " To continue without the check, override this gate."}
			}
		}
	}
	if watched < want {
		if len(l.problems) == 0 {
			l.todo = advice{action: "No action is needed. The gate passes when no such request has been seen for upgrade.watch_clients."}
		}
		l.bad("", "the request logs have been watched for %s of the required %s", humanize.Duration(watched.Truncate(time.Second)), humanize.Duration(want))
	}
	l.pass("no request that Kafka 4.x rejects in the last %s", humanize.Duration(want))
}
