package service

import (
	"errors"
	"log/slog"
	"strings"
	"testing"

	"migrator/internal/base/cmdline"
	"migrator/test/pastetest"
)

func TestNewLogger_ALoggedValueStaysOneWord(t *testing.T) {
	for _, value := range append(pastetest.Values(), "a';id;'z") {
		var line strings.Builder
		log := NewLogger(&line, slog.LevelInfo)
		log.Warn("failed", "error", errors.New(cmdline.New("ls %v", value).Code()))
		if words := pastetest.Words(t, strings.Split(line.String(), "`")[1]); len(words) != 2 {
			t.Errorf("the shell reads %q in %s", words, &line)
		}
	}
}
