package connect

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Listens reports whether a port is open. A refused connection returns false, and any other failure
// returns an error.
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
