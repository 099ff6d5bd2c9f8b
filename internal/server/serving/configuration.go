package serving

import (
	"errors"
	"log/slog"

	"migrator/internal/config"
)

// Configuration is the last valid configuration of a process that is not serving yet.
type Configuration struct {
	File     config.File
	Users    []config.User
	Rejected bool // the last Reread has failed

	Token config.Secret
	Load  func() (config.File, []config.User, error)
	Log   *slog.Logger
}

// Reread loads the configuration, and returns the last valid file. An invalid one must not
// prevent a takeover, because the failed service may have left a broker stopped.
func (c *Configuration) Reread() config.File {
	file, users, err := c.Load()
	if err == nil && c.authenticates(c.File, c.Users) && !c.authenticates(file, users) {
		err = errors.New("it turns authentication off, which requires a restart")
	}
	if c.Rejected = err != nil; c.Rejected {
		c.Log.Error("standby: the configuration was rejected; the previous one is still in use", "error", err.Error())
		return c.File
	}
	c.File, c.Users = file, users
	c.Log.Info("standby: configuration reloaded")
	return file
}

func (c *Configuration) authenticates(file config.File, users []config.User) bool {
	return len(users) > 0 || file.Service.Login != nil || !c.Token.Empty()
}
