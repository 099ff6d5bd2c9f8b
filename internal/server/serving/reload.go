package serving

import (
	"context"
	"strings"

	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

// reloadOnSignal runs beside the wait for other signals, because loading can wait for a secret store.
func reloadOnSignal(ctx context.Context, svc *service.Service, server *httpapi.Server, o Options) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-o.Hangups:
		}
		reload(svc, server, o.Configuration)
	}
}

func reload(svc *service.Service, server *httpapi.Server, c *Configuration) {
	revoked := c.revoke()
	if revoked != "" {
		server.SetGrants(*c.Grants())
		c.Log.Warn("access revoked", "revoked", revoked)
	}
	var changes service.Changes
	file, users, err := c.load()
	if err == nil {
		changes, err = svc.Reload(file)
	}
	if err != nil {
		svc.ReloadRejected()
		server.Reloaded(false)
		c.reject("", revoked, err)
		return
	}
	file.Service.Login = c.Grants().Login.WithRolesOf(file.Service.Login) // its other keys need a restart
	c.Accept(file, users)
	server.SetGrants(*c.Grants())
	server.Reloaded(true)
	c.Log.Info("configuration reloaded", "added", strings.Join(changes.Added, ", "))
	if len(changes.Pending) > 0 {
		c.Log.Warn("some changes take effect only after a restart", "changes", strings.Join(changes.Pending, "; "))
	}
}
