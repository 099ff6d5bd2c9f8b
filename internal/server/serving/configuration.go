package serving

import (
	"cmp"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"

	"migrator/internal/config"
)

// Configuration is the last valid configuration, without the credentials that were revoked since.
type Configuration struct {
	File     config.File
	Rejected bool // the last reload has failed

	Token config.Secret
	Load  func() (config.File, []config.User, error)
	Log   *slog.Logger

	grants atomic.Pointer[config.Grants]
}

// Grants returns the valid credentials. Any goroutine may call it.
func (c *Configuration) Grants() *config.Grants { return c.grants.Load() }

// Accept makes a valid configuration the current one.
func (c *Configuration) Accept(file config.File, users []config.User) {
	previous := cmp.Or(c.Grants(), &config.Grants{})
	c.File, c.Rejected = file, false
	c.grants.Store(&config.Grants{Users: users, Login: file.Service.Login, Required: previous.Required})
}

// Reread loads the configuration of a standby, and returns the last valid file. An invalid one must
// not prevent a takeover, because the failed service may have left a broker stopped.
func (c *Configuration) Reread() config.File {
	revoked := c.revoke()
	file, users, err := c.load()
	if err != nil {
		c.reject("standby: ", revoked, err)
		return c.File
	}
	c.Accept(file, users)
	c.Log.Info("standby: configuration reloaded")
	return file
}

// revoke drops the credentials that the files no longer list, and describes them. It precedes
// load, so that neither an error nor a slow secret store keeps a credential alive.
func (c *Configuration) revoke() string {
	kept, revoked := c.Grants().Within(c.File.ListedGrants())
	c.grants.Store(&kept)
	return strings.Join(revoked, "; ")
}

func (c *Configuration) load() (config.File, []config.User, error) {
	file, users, err := c.Load()
	wasOn := c.Grants().Required || c.Grants().Login != nil
	staysOn := len(users) > 0 || file.Service.Login != nil || !c.Token.Empty()
	if err == nil && wasOn && !staysOn {
		err = errors.New("no user is left: add one, or restart the service to turn authentication off")
	}
	return file, users, err
}

func (c *Configuration) reject(prefix, revoked string, err error) {
	c.Rejected = true
	c.Log.Error(prefix+"the configuration was rejected; apart from revoked access, the previous one is still in use, and scheduled plans wait for a successful reload",
		"revoked", cmp.Or(revoked, "nothing"), "error", err.Error())
}
