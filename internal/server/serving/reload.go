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
		changes, err := reload(svc, server, o)
		server.Reloaded(err == nil)
		if err != nil {
			svc.ReloadRejected()
			o.Log.Error("the configuration was rejected; the previous one is still in use, and scheduled plans wait for a successful reload", "error", err.Error())
			continue
		}
		o.Log.Info("configuration reloaded", "added", strings.Join(changes.Added, ", "))
		if len(changes.Pending) > 0 {
			o.Log.Warn("some changes take effect only after a restart", "changes", strings.Join(changes.Pending, "; "))
		}
	}
}

func reload(svc *service.Service, server *httpapi.Server, o Options) (service.Changes, error) {
	file, users, err := o.Load()
	if err == nil {
		err = server.CheckUsers(users)
	}
	if err != nil {
		return service.Changes{}, err
	}
	changes, err := svc.Reload(file)
	if err == nil {
		server.SetUsers(users)
	}
	return changes, err
}
