package connect

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Listens says whether a port is open: a refused connection is no, any other that
// fails is no answer.
func Listens(ctx context.Context, address string) (bool, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", address)
	switch {
	case err == nil:
		return true, conn.Close()
	case errors.Is(err, syscall.ECONNREFUSED):
		return false, nil
	}
	return false, err
}
