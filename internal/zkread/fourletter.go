package zkread

import (
	"context"
	"fmt"
	"io"
)

// shortAnswer limits the size of a server's status response. longAnswer limits its connection list,
// which takes up to 300 bytes per client.
const (
	shortAnswer = 64 << 10
	longAnswer  = 32 << 20
)

// fourLetters sends a four-letter-word command and reads the response until EOF. A response of more
// than limit bytes is an error, because a truncated one would appear complete.
func fourLetters(ctx context.Context, login Login, addr, word string, limit int64) (string, error) {
	conn, err := login.Open(ctx, addr)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	if _, err := conn.Write([]byte(word)); err != nil {
		return "", err
	}
	text, err := io.ReadAll(io.LimitReader(conn, limit+1))
	switch {
	case int64(len(text)) > limit:
		return "", fmt.Errorf("its response exceeds %d bytes", limit)
	case len(text) > 0:
		return string(text), nil // a server may reset the connection right after its response
	case err == nil:
		err = ctx.Err()
	}
	return "", err
}
