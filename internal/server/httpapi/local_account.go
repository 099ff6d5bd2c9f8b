package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"

	"github.com/labstack/echo/v4"
	"github.com/prometheus/procfs"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/server/auth"
)

type peerKey struct{}

// peer identifies the account that owns the other end of a connection.
type peer func() (auth.Account, error)

// withPeer reads the owner once for each connection, and only if a request needs it.
func withPeer(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, peerKey{}, peer(sync.OnceValues(func() (auth.Account, error) {
		uid, err := socketOwner(conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr))
		if err != nil {
			return auth.Account{}, err
		}
		return auth.LookupAccount(ctx, uid), nil
	})))
}

// socketOwner finds a client's socket in the kernel's tables.
func socketOwner(client, server *net.TCPAddr) (uid int, err error) {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return 0, err
	}
	// A table is read in pages, and can skip a socket while others close. Java connects to IPv4 with an IPv6 socket.
	//lint:ignore SA1019 Its replacement is a netlink client, which is too much for one lookup per connection.
	for _, read := range []func() (procfs.NetTCP, error){proc.NetTCP, proc.NetTCP6, proc.NetTCP, proc.NetTCP6} {
		sockets, _ := read() // a host may lack IPv6
		for _, s := range sockets {
			fromClient := s.LocalAddr.Equal(client.IP) && int(s.LocalPort) == client.Port
			toServer := s.RemAddr.Equal(server.IP) && int(s.RemPort) == server.Port
			// A socket that its owner has closed has no inode, and is listed as root's.
			if fromClient && toServer && s.Inode != 0 {
				return int(s.UID), nil
			}
		}
	}
	return 0, errors.New("its socket is not in /proc/net/tcp")
}

// asLocalAccount authenticates the client of a service that has no tokens and no login.
func (s *Server) asLocalAccount(c echo.Context, next echo.HandlerFunc) error {
	owner, hasSocket := c.Request().Context().Value(peerKey{}).(peer)
	isDemo := s.opts.Simulator != nil
	if !hasSocket || isDemo || c.Request().URL.Path == metricsPath {
		return next(c)
	}
	account, err := owner()
	switch {
	case account.Trusted:
		c.Set(callerKey, caller{account: account.Actor()})
	case account.Member:
		c.Set(callerKey, caller{name: account.Actor(), grant: config.LocalAccountGrant})
	case err != nil:
		return denyAccount(c, fmt.Sprintf("cannot tell which account has connected, because %v: set MIGRATOR_TOKEN for the service and the client", err))
	default:
		allow := cmdline.New("sudo usermod -aG %v %v", auth.OperatorGroup, account.Name)
		return denyAccount(c, fmt.Sprintf("only root, the service's user and the group %s may use this service. To allow %s, run %s on its host. "+
			"Behind a reverse proxy, set service.users or service.login instead", auth.OperatorGroup, account.Name, allow.Code()))
	}
	return next(c)
}

func denyAccount(c echo.Context, detail string) error {
	c.Response().Header().Set("Connection", "close") // the next request sees a new membership
	return &problem{Status: http.StatusForbidden, Code: "account", Exit: 2, Detail: detail}
}
