package kraftlog

import (
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

type fakeDir map[string][]byte

func (f fakeDir) scan() (*Stored, error) { return f.scanSized(0) }

// scanSized scans the directory with the reported file sizes multiplied by factor.
func (f fakeDir) scanSized(factor float64) (*Stored, error) {
	return Directory{
		Names:    slices.Collect(maps.Keys(f)),
		Size:     func(name string) int64 { return int64(float64(len(f[name])) * factor) },
		ReadInto: func(name string, offset int64, b []byte) (int, error) { return copy(b, f[name][offset:]), nil },
	}.Scan()
}

func (f fakeDir) mustScan(t *testing.T) *Stored {
	t.Helper()
	s, err := f.scan()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func leaderChangeBatch(base int64, epoch int32) []byte {
	return batchOf(base, epoch, rec{control: controlLeaderChange, value: []byte{0, 0}})
}

// firstThreeRecords returns the batches for offsets 0 to 2 in epoch 1.
func firstThreeRecords() []byte {
	return slices.Concat(leaderChangeBatch(0, 1), batchOf(1, 1, topic("a", 1), topic("b", 2)))
}

func TestScan_FindsLogEnd(t *testing.T) {
	first, snapshot := SegmentName(0), snapshotOf(topic("a", 1))
	large := config(2, "a", "k", new(strings.Repeat("x", chunkBytes*2/3)))
	for name, c := range map[string]struct {
		files   fakeDir
		want    Position
		dropped int
		fault   string
	}{
		"empty":                             {files: fakeDir{first: nil}},
		"an empty last segment":             {files: fakeDir{first: firstThreeRecords(), SegmentName(3): nil}, want: Position{1, 3}},
		"zeros, then a segment":             {files: fakeDir{first: append(firstThreeRecords(), make([]byte, 99)...), SegmentName(3): leaderChangeBatch(3, 2)}, want: Position{1, 3}, dropped: 1},
		"larger than one read":              {files: fakeDir{first: slices.Concat(firstThreeRecords(), batchOf(3, 1, large), batchOf(4, 1, large))}, want: Position{1, 5}},
		"snapshot beyond the log end":       {files: fakeDir{first: firstThreeRecords(), snapshotName(Position{2, 9}): snapshot}, want: Position{2, 9}, dropped: 1},
		"log start deleted":                 {files: fakeDir{SegmentName(9): leaderChangeBatch(9, 3), snapshotName(Position{2, 9}): snapshot}, want: Position{3, 10}},
		"partial and deleted files":         {files: fakeDir{first: firstThreeRecords(), snapshotName(Position{2, 9}) + ".part": nil, SegmentName(7) + ".deleted": nil}, want: Position{1, 3}},
		"a gap":                             {files: fakeDir{SegmentName(9): leaderChangeBatch(9, 3)}, fault: "gap"},
		"new epoch without a leader change": {files: fakeDir{first: append(firstThreeRecords(), batchOf(3, 77, topic("c", 3))...)}, fault: "cannot follow"},
		"truncated snapshot":                {files: fakeDir{snapshotName(Position{2, 9}): snapshot[:80]}, fault: ".checkpoint"},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := c.files.scan()
			if c.fault != "" || err != nil {
				if err == nil || c.fault == "" || !strings.Contains(err.Error(), c.fault) {
					t.Fatalf("error %v, want %q", err, c.fault)
				}
				return
			}
			copied := fakeDir{}
			for _, f := range s.Files() {
				copied[f.Name] = f.Data
			}
			if s.Position != c.want || len(s.Dropped) != c.dropped || copied.mustScan(t).Position != c.want {
				t.Errorf("%s, dropping %v, copied as %s; want %s", s.Position, s.Dropped, copied.mustScan(t).Position, c.want)
			}
		})
	}
}

// The expected bytes were produced by Kafka's own classes.
func TestSoleVoterBatch_MatchesKafkaEncoding(t *testing.T) {
	const want = "000000000000000d00000084000003ea02025062d80020000000010000018bcfe568000000018bcfe56800ffffffffffffffffffffffffffff000000021e00000008000000050a000000010000820100000208000000066e00000200000002457470d6bef44171a98da0940633dad1020b434f4e54524f4c4c45520a6c6f63616c686f7374232a000000000100000000"
	directory, err := ParseDirectoryID("RXRw1r70QXGpjaCUBjPa0Q")
	seed := Voter{2, directory, []Endpoint{{"CONTROLLER", "localhost", 9002}}}
	if got := hex.EncodeToString(SoleVoterBatch(13, 1002, time.UnixMilli(1700000000000), []Voter{{ID: 1}, seed}, seed)); err != nil || got != want {
		t.Errorf("%s, %v", got, err)
	}
	s := fakeDir{SegmentName(0): SoleVoterBatch(0, 9, time.Time{}, []Voter{{ID: 1}, {ID: 3}, {ID: 4}, {ID: 5}, seed}, seed)}.mustScan(t)
	var sizes []int
	for _, set := range s.VoterSets {
		sizes = append(sizes, len(set.Voters))
	}
	if !slices.Equal(sizes, []int{4, 3, 2, 1}) || s.Voters()[0].ID != 2 {
		t.Errorf("voter set sizes %v ending in %v, want one voter fewer in each set", sizes, s.Voters())
	}
}

func TestStored_ComparesDivergedLogs(t *testing.T) {
	log := func(more ...[]byte) *Stored {
		return fakeDir{SegmentName(0): append(firstThreeRecords(), slices.Concat(more...)...)}.mustScan(t)
	}
	// The surviving history deleted b on purpose and reapplied one of the lost configs.
	history := log(leaderChangeBatch(3, 5), batchOf(4, 5, removeTopic(2), config(2, "a", "again", new("1")), topic("new", 9)))
	old := log(batchOf(3, 1, topic("lost\x1b[2J", 3), config(2, "a", "again", new("1")), config(4, "", "ssl.key.password", new("hunter2"))))
	changes, exact, err := old.Beyond(history)
	text := strings.Join(changes, "\n")
	if err != nil || !exact || len(changes) != 2 || !strings.Contains(text, "topic lost") || !strings.Contains(text, "password="+Hidden) || strings.Contains(text, "\x1b") {
		t.Errorf("%q, exact %v, %v", changes, exact, err)
	}
	trimmed := fakeDir{snapshotName(Position{7, 90}): snapshotOf(topic("a", 1))}.mustScan(t)
	for want, pair := range map[Relation][2]*Stored{Forked: {old, history}, Behind: {log(), history}, Equal: {log(), log()}, Apart: {old, trimmed},
		Conflict: {log(batchOf(3, 1, topic("x", 3))), log(batchOf(3, 1, topic("y", 3)))}} {
		if got, at := pair[0].CompareLogs(pair[1]); got != want || want != Apart && at != 3 {
			t.Errorf("%s at %d, want %s at 3", got, at, want)
		}
	}
	if _, exact, _ := old.Beyond(trimmed); exact {
		t.Error("a list of changes across a snapshot is reported as exact")
	}
	if history.Contains(old.Position) || !history.Contains(Position{1, 3}) {
		t.Error("Contains must be true for the shared prefix and false for a diverged position")
	}
}

func FuzzScan(f *testing.F) {
	f.Add(append(firstThreeRecords(), SoleVoterBatch(3, 9, time.Time{}, nil, Voter{ID: 1})...), uint16(200))
	f.Fuzz(func(t *testing.T, segment []byte, cut uint16) {
		full, err := fakeDir{SegmentName(0): segment}.scan()
		if err != nil {
			return
		}
		part := fakeDir{SegmentName(0): segment[:min(int(cut), len(segment))]}.mustScan(t)
		if relation, _ := part.CompareLogs(full); relation != Equal && relation != Behind {
			t.Errorf("a truncated log is %s relative to the full log", relation)
		}
		if last, ok := LastMark(segment); full.Cut == nil && full.End > 0 && (!ok || last.Position != full.Position) {
			t.Errorf("the last batch ends at %s, but the log ends at %s", last.Position, full.Position)
		}
		_, _, _ = full.Beyond(part) // must not panic
	})
}
