package zkread

import (
	"context"
	"fmt"
	"io"
)

// shortAnswer bounds what a member says of itself, longAnswer its list of clients,
// of which each takes up to 300 bytes.
const (
	shortAnswer = 64 << 10
	longAnswer  = 32 << 20
)

// fourLetters sends one word and reads the answer to its end. One of more than
// most bytes is an error: its first part would read like the whole.
func fourLetters(ctx context.Context, login Login, addr, word string, most int64) (string, error) {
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
	text, err := io.ReadAll(io.LimitReader(conn, most+1))
	switch {
	case int64(len(text)) > most:
		return "", fmt.Errorf("its response exceeds %d bytes", most)
	case len(text) > 0:
		return string(text), nil // a member may reset the connection right after its answer
	case err == nil:
		err = ctx.Err()
	}
	return "", err
}
