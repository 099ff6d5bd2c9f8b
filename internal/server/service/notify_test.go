package service

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/notify"
)

func TestService_NotifiesConfiguredReceivers(t *testing.T) {
	got := make(chan notify.Message, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m notify.Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		got <- m
	}))
	defer hook.Close()
	sim := simcluster.New(simcluster.Options{Name: "whole", Seed: 1}) // this migration is finished in the first release's journal
	m := sim.Migration()
	m.Notify = config.Notify{Page: "https://migrator.example.org/", Receivers: []config.Receiver{{Name: "pager", Kind: config.Webhook, URL: hook.URL}}}
	s, err := OpenWith(Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: unpackFirstRelease(t), Log: slog.New(slog.DiscardHandler)},
		func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			process := sim.Live(simcluster.RecordFunc(record), blobs)
			return orchestrate.Deps{Observer: process, Executor: process, Canary: process}
		})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, nil) }()
	first := <-got
	if first.Kind != notify.WayBackClosed || first.Migration != "whole" || first.Story.Headline == "" || first.Page == nil {
		t.Errorf("unexpected notification %+v", first)
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
