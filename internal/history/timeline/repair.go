package timeline

import (
	"fmt"
	"strings"

	"migrator/internal/phases/changes"
	"migrator/internal/phases/record"
)

func describeRepair(r record.Repair) string {
	switch {
	case r.Result != "":
		return "approved repair: " + r.Result
	case r.Configs != "":
		return "approved applying these changes in ZooKeeper through the brokers: " + r.Configs
	case r.TopicIDs != "":
		return "approved writing these topic IDs to ZooKeeper: " + r.TopicIDs
	case r.Allowed != "":
		var names []string
		for id := range strings.FieldsSeq(r.Allowed) {
			names = append(names, changes.Named(changes.ID(id)).Name)
		}
		return "approved " + strings.Join(names, " and ") + ", whenever this attempt needs that"
	case r.Cleanup != "":
		return "started " + changes.Named(changes.ID(r.Cleanup)).Name
	case r.LimitRemoved != nil:
		return fmt.Sprintf("removed the connection limit that protected the stop of broker %d", *r.LimitRemoved)
	case r.TokensFrom > 0:
		return "began to notify the ZooKeeper-mode brokers of changed delegation tokens"
	case r.Rebalance:
		return "began to elect the preferred leaders, in place of Kafka's automatic rebalancing"
	case r.ScramGuards != "":
		return "began to create the users migrator-guard-*, so that restarted nodes keep their credentials for " + r.ScramGuards
	default:
		return "began to create the missing state znodes of " + r.Partitions
	}
}
