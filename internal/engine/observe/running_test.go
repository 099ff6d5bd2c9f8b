package observe

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// watchful is a machine that tells whether a process lives.
type watchful struct {
	counting
	found, lives *atomic.Bool
}

func (w watchful) Find(context.Context, string) (remote.Process, error) {
	if !w.found.Load() {
		return remote.Process{}, errors.New("no process shows")
	}
	return remote.Process{}, nil
}

func (w watchful) Lives(context.Context, remote.Process) bool { return w.lives.Load() }

func (w watchful) Java(context.Context) (remote.Java, error) {
	return remote.Java{}, errors.New("processes are hidden")
}

func TestTheRunningCommandRestsWhileItsAnswerIsKnownOtherwise(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs atomic.Int32
		var found, lives atomic.Bool
		s := healthy()
		s.nodes.open = func(config.Access) (remote.Node, error) {
			return watchful{counting{machine{}, &runs}, &found, &lives}, nil
		}
		m := threeAndThree()
		m.Nodes, m.Gates.MaxFactAge = m.Nodes[:1], 15*time.Second
		o := newObserver(m, Deps{}, s)
		// rounds are a minute of polls; how often did the command run, and how old was an answer at most?
		rounds := func(want Want) (commands int32, oldest time.Duration) {
			runs.Store(0)
			for range 30 {
				f := o.Round(t.Context(), want).Running[1]
				if yes, known := f.Get(); !yes || !known {
					t.Errorf("running %t, known %t", yes, known)
				}
				oldest = max(oldest, time.Since(f.Begun()))
				time.Sleep(2 * time.Second)
			}
			return runs.Load(), oldest
		}
		for _, tt := range []struct {
			name         string
			found, lives bool
			want         Want
			most         int32
			oldest       time.Duration
		}{
			{"a step is open", true, true, Want{}, 30, 0},
			{"at rest without a process to watch", false, false, Want{Rest: true}, 8, 8 * time.Second},
			{"at rest with a process that lives", true, true, Want{Rest: true}, 1, 0},
			{"at rest with one that ends again and again", true, false, Want{Rest: true}, 30, 0},
		} {
			found.Store(tt.found)
			lives.Store(tt.lives)
			time.Sleep(time.Minute)
			if n, oldest := rounds(tt.want); n > tt.most || oldest > tt.oldest || !tt.lives && tt.found && n < tt.most {
				t.Errorf("%s: %d commands in 30 rounds and answers %s old, want %d and %s", tt.name, n, oldest, tt.most, tt.oldest)
			}
		}
		closed(t, o)
	})
}
