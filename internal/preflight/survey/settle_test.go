package survey

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
)

func TestSettle_KeepsOnlyLastingFaults(t *testing.T) {
	const id, newID = "b3JkZXJzb3JkZXJzMTIzNA", "Zm9vYmFyYmF6cXV4MTIzNA"
	type znodes = []findings.Znode
	znode := func(path, data string, created int64) findings.Znode {
		return findings.Znode{Path: path, Readable: true, Data: []byte(data), CreatedMs: created}
	}
	var (
		topic     = znode("/brokers/topics/orders", `{"topic_id":"`+id+`","partitions":{"0":[1]}}`, 1)
		recreated = znode(topic.Path, `{"topic_id":"`+newID+`","partitions":{"0":[1]}}`, 2)
		withoutID = znode(topic.Path, `{"partitions":{"0":[1]}}`, 1)
		state     = znode(topic.Path+"/partitions/0/state", `{"leader":1,"leader_epoch":0,"controller_epoch":1,"isr":[1]}`, 1)
		marker    = znode("/admin/delete_topics/orders", "", 2)
		parents   = znodes{znode("/cluster/id", `{"id":"a"}`, 1), znode("/brokers/topics", "", 1), znode("/admin/delete_topics", "", 1)}
		bare      = findings.Folder{Bare: []string{"orders-0"}}
		otherID   = findings.Folder{TopicIDs: map[string]string{"orders-0": newID}}
	)
	for name, tt := range map[string]struct {
		code         string
		first, later znodes
		readErr      error
		folder       findings.Folder
		bareFor, age time.Duration
		lasts        bool
	}{
		"a new topic gets partition.metadata": {code: "MIG358", folder: bare, bareFor: 2 * time.Second},
		"partition.metadata stays missing":    {code: "MIG358", first: znodes{topic, state}, folder: bare, bareFor: time.Hour, lasts: true},
		"a cached directory is not reread":    {code: "MIG358", folder: bare, age: time.Minute, lasts: true},
		"the topic is recreated":              {code: "MIG358", first: znodes{topic, state}, later: znodes{recreated}, folder: otherID},
		"the ID stays wrong":                  {code: "MIG358", first: znodes{topic, state}, later: znodes{topic, state}, folder: otherID, lasts: true},
		"the state is written":                {code: "MIG215", first: znodes{topic}, later: znodes{topic, state}},
		"the topic is deleted":                {code: "MIG215", first: znodes{topic}},
		"the state stays missing":             {code: "MIG215", first: znodes{topic}, later: znodes{topic}, lasts: true},
		"ZooKeeper fails":                     {code: "MIG215", first: znodes{topic}, readErr: errors.New("unreachable"), lasts: true},
		"the controller assigns an ID":        {code: "MIG212", first: znodes{withoutID, state}, later: znodes{topic, state}},
		"the deletion finishes":               {code: "MIG226", first: znodes{marker}},
		"the marker stays":                    {code: "MIG226", first: znodes{marker}, later: znodes{marker}, lasts: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begun := time.Now()
				s := findings.Survey{
					Migration: config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}},
					Tree:      facts.Known(findings.NewTree(slices.Concat(parents, tt.first)), "test", begun),
					Machines:  map[int32]findings.Machine{1: {Folders: map[string]facts.Fact[findings.Folder]{"/data": facts.Known(tt.folder, "test", begun.Add(-tt.age))}}},
				}
				found := func() bool {
					return slices.ContainsFunc(findings.Judge(s, nil), func(f findings.Finding) bool { return f.Code == tt.code && f.Verdict == findings.Found })
				}
				if !found() {
					t.Fatalf("the first read does not show %s", tt.code)
				}
				settler{
					readZnodes: func(context.Context, config.Migration, []string) (findings.Tree, error) {
						return findings.NewTree(tt.later), tt.readErr
					},
					stillBare: func(_ context.Context, d findings.BareDirs) []string {
						if time.Since(begun) < tt.bareFor {
							return d.Names
						}
						return nil
					},
				}.settle(t.Context(), &s, begun)
				if got := found(); got != tt.lasts {
					t.Errorf("%s is found: %t, want %t", tt.code, got, tt.lasts)
				}
			})
		})
	}
}

func TestStillBare_ClearsOnlyInspectedDirectories(t *testing.T) {
	d := findings.BareDirs{Node: config.Node{Access: config.Access{Kind: config.Local}}, LogDir: t.TempDir(), Names: []string{"created-0", "damaged-0", "deleted-0"}}
	for _, name := range []string{"created-0", "damaged-0", "deleted-0.1f-delete", "newer-0"} {
		if err := os.Mkdir(filepath.Join(d.LogDir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(d.LogDir, "created-0", "partition.metadata"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := stillBare(t.Context(), d); !slices.Equal(got, []string{"damaged-0"}) {
		t.Errorf("still without the file: %v", got)
	}
	d.LogDir = filepath.Join(d.LogDir, "unmounted")
	if got := stillBare(t.Context(), d); !slices.Equal(got, d.Names) {
		t.Errorf("a failed inspection left only %v", got)
	}
}
