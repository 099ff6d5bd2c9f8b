package simcluster

import (
	"context"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

const tokenChangesZnode = "/delegation_token/token_changes"

// tokenNotice is how long a notification may be missing.
const tokenNotice = 10 * time.Second

// tokens models that dual write copies a delegation token without notifying the brokers.
type tokens struct {
	inLog         kraftlog.TokenChanges
	unnotified    []tokenChange // replaced, never modified
	notifications int
	denied        bool
}

type tokenChange struct {
	id     string
	offset int64
	at     time.Time
}

// ChangeToken creates, renews or revokes a delegation token. It reports false without dual write.
func (c *Cluster) ChangeToken(id string) bool {
	defer c.hold()()
	if !c.writesBoth() {
		return false
	}
	c.quorum.record()
	t, offset := &c.zk.tokens, c.quorum.highWatermark
	t.inLog = append(slices.Clip(t.inLog), kraftlog.TokenChange{ID: id, Offset: offset}) // a copy of the cluster shares the list
	t.unnotified = append(slices.Clip(t.unnotified), tokenChange{id, offset, c.now})
	return true
}

// StaleTokens returns how many changes a running ZooKeeper-mode broker would lack, and how many
// notifications were written.
func (c *Cluster) StaleTokens() (stale, notifications int) {
	defer c.hold()()
	return len(c.zk.tokens.unnotified), c.zk.tokens.notifications
}

// DenyTokenNotifications makes their creation fail.
func (c *Cluster) DenyTokenNotifications(denied bool) {
	defer c.hold()()
	c.zk.tokens.denied = denied
}

// notifyToken helps only if ZooKeeper has the change already.
func (z *zookeeper) notifyToken(id string) {
	z.tokens.notifications++
	z.tokens.unnotified = slices.DeleteFunc(slices.Clone(z.tokens.unnotified), func(t tokenChange) bool {
		return t.id == id && (z.migration == nil || t.offset <= orUnset(z.migration.offset))
	})
}

// auditTokens checks, at the stop of a broker in a ZooKeeper mode, that it has not been left with outdated tokens.
func (l *Life) auditTokens(n *node, what string) {
	t := l.c.zk.tokens
	overdue := slices.ContainsFunc(t.unnotified, func(change tokenChange) bool { return l.c.now.Sub(change.at) > tokenNotice })
	if overdue && !t.denied && n.inMode(cluster.ZKMigrating) {
		l.c.violate(RuleLogins, "%s, and it was never notified of a changed delegation token", what)
	}
}

// NotifyTokens writes the notifications that Kafka omits.
func (l *Life) NotifyTokens(ctx context.Context, ids []string) error {
	return l.executor().NotifyTokens(ctx, ids)
}
