package kraftlog

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kbin"

	"migrator/internal/base/sanitize"
)

// aclChurn creates and removes ACLs from a pool so small that IDs and contents repeat.
type aclChurn struct {
	*rand.Rand
	live map[byte]bool
}

func (c aclChurn) records(n int) []rec {
	pick := func(from ...string) string { return from[c.IntN(len(from))] }
	var out []rec
	for range n {
		n := byte(c.IntN(40))
		if c.live[n] && c.IntN(3) > 0 {
			delete(c.live, n)
			out = append(out, removeACL(n))
			continue
		}
		c.live[n] = true
		// "a" with "bUser:x" and "ab" with "User:x" have the same hash.
		b := kbin.AppendInt8(kbin.AppendUuid(frame(18, 0), id(n)), int8(2+c.IntN(2)))
		b = kbin.AppendInt8(kbin.AppendCompactString(b, pick("a", "ab", "\"\x1b"+strings.Repeat("é", 400))), int8(3+c.IntN(2)))
		b = kbin.AppendCompactString(kbin.AppendCompactString(b, pick("User:x", "bUser:x")), pick("*", "*", "\n"))
		out = append(out, rec{value: noTags(kbin.AppendInt8(kbin.AppendInt8(b, int8(3+c.IntN(2))), int8(2+c.IntN(2))))})
	}
	return out
}

// listACLChanges is the reference implementation: it compares the ACL text of two complete images.
func listACLChanges(from, to Image) []string {
	var out []string
	list := func(in, notIn Settings, suffix string) {
		for of, rules := range in {
			for rule := range rules {
				if _, found := notIn[of][rule]; !found {
					out = append(out, sanitize.Truncate(fmt.Sprintf("%s %s: %s%s", of.Kind, of.Name, rule, suffix), 600))
				}
			}
		}
	}
	list(to.Carried, from.Carried, "")
	list(from.Carried, to.Carried, " removed")
	slices.Sort(out)
	return out
}

// imageWithACLs spells out the ACLs of a log, as a Fold does.
func imageWithACLs(log *Stored) (Image, error) {
	c, err := log.contentBefore(log.End)
	image := c.image
	image.Carried = Settings{}
	maps.Copy(image.Carried, c.image.Carried)
	for a := range c.acls.without(nil) {
		of := Entity{ACL, string(a.appendResource(nil))}
		if image.Carried[of] == nil {
			image.Carried[of] = map[string]string{}
		}
		image.Carried[of][string(a.appendRule(nil))] = ""
	}
	return image, err
}

// A Stored keeps ACLs in its own compact form. A Fold of the same bytes is the reference.
func TestStored_MatchesFoldOnRandomACLHistories(t *testing.T) {
	listed := 0
	for seed := range uint64(60) {
		churn := aclChurn{rand.New(rand.NewPCG(seed, 0)), map[byte]bool{}}
		early, late := churn.records(60), churn.records(20)
		common := slices.Concat(leaderChangeBatch(0, 1), batchOf(1, 1, early...), batchOf(61, 1, late...))
		own := aclChurn{churn.Rand, maps.Clone(churn.live)}.records(30)
		aborted := aclChurn{churn.Rand, maps.Clone(churn.live)}.records(5)
		forked := slices.Concat(common, batchOf(81, 1, own...))
		newest := slices.Concat(common, leaderChangeBatch(81, 2), batchOf(82, 2, slices.Concat([]rec{beginTransaction("t")}, aborted, []rec{empty(25)}, churn.records(30))...))

		reference := func(segment []byte) Image {
			f := NewFold()
			if _, err := f.ApplyBatches(segment, 999); err != nil {
				t.Fatal(err)
			}
			return f.Image()
		}
		stored := func(segment []byte) *Stored { return fakeDir{SegmentName(0): segment}.mustScan(t) }
		withSnapshot := fakeDir{SegmentName(0): newest, snapshotName(Position{1, 61}): snapshotOf(early...)}.mustScan(t)
		for _, log := range []*Stored{stored(newest), withSnapshot} {
			check := func(what string, want, got any, err error) {
				t.Helper()
				if diff := cmp.Diff(want, got); diff != "" || err != nil {
					t.Fatalf("seed %d, snapshot at %d: %s: %v\n%s", seed, log.snapshotAt.End, what, err, diff)
				}
			}
			image, err := imageWithACLs(log)
			image.Scram.Partial = false // it tells how the log was read
			check("image", reference(newest), image, err)
			rules := 0
			for _, of := range image.Carried {
				rules += len(of)
			}
			count, err := log.CountSettings()
			check("count", rules, count, err)
			image, err = log.ImageWithoutACLs()
			check("ACLs left in the image without ACLs", 0, len(image.Carried), err)

			lacks, _, err := log.Beyond(stored(common))
			check("what a lagging log lacks", listACLChanges(reference(common), reference(newest)), lacks, err)
			done := listACLChanges(reference(common), reference(forked))
			want := slices.DeleteFunc(listACLChanges(reference(newest), reference(forked)), func(c string) bool { return !slices.Contains(done, c) })
			only, _, err := stored(forked).Beyond(log)
			check("what only a forked log contains", want, only, err)
			listed += min(len(lacks), len(only))
		}
	}
	if listed == 0 {
		t.Error("the generated logs never differ")
	}
}

func TestStored_RejectsInvalidACLRecordsWithoutBuildingThem(t *testing.T) {
	cut := allow(1, "orders", 3)
	cut.value = cut.value[:len(cut.value)-3]
	for want, records := range map[string][]rec{
		"offset 3: removal of an ACL that does not exist": {acl(1, 2, "orders", 3, "User:x"), removeACL(1), removeACL(1)},
		"offset 1: AccessControlEntry is truncated":       {cut},
	} {
		log := fakeDir{SegmentName(0): append(leaderChangeBatch(0, 1), batchOf(1, 1, records...)...)}.mustScan(t)
		for range 2 { // the second answer is cached
			if _, err := log.ImageWithoutACLs(); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("error %v, want %q", err, want)
			}
		}
	}
}

// aclLog is the directory of a log whose record at offset n creates ACL n. Offset 0 and, if
// it is positive, forkAt elect a leader; ACLs after forkAt have other names. All are multiples of aclBatch.
func aclLog(snapshotAt, end, forkAt int) fakeDir {
	snapshot := batchOf(0, 0, rec{control: controlSnapshotHeader, value: []byte{0, 0}})
	var segment []byte
	epoch := int32(1)
	for base := 0; base < end; base += aclBatch {
		first := base
		if base == forkAt && base > 0 {
			epoch, first = 2, base+1
			segment = append(segment, leaderChangeBatch(int64(base), epoch)...)
		}
		var records []rec
		for n := first; n < base+aclBatch; n++ {
			records = append(records, allow(n, fmt.Sprintf("ledger%d%0100d", epoch, n), 3))
		}
		if base < snapshotAt {
			snapshot = append(snapshot, batchOf(int64(base+1), 0, records...)...)
		} else {
			segment = append(segment, batchOf(int64(first), epoch, records...)...)
		}
	}
	snapshot = append(snapshot, batchOf(int64(snapshotAt+1), 0, rec{control: controlSnapshotFooter, value: []byte{0, 0}})...)
	return fakeDir{snapshotName(Position{1, int64(snapshotAt)}): snapshot, SegmentName(int64(snapshotAt)): segment}
}

const aclBatch = 500

// threeCopies are the newest, a lagging and a forked log of about that many ACLs, each with another snapshot.
func threeCopies(acls int) []fakeDir {
	part := acls / 60
	return []fakeDir{aclLog(52*part, 60*part, 59*part), aclLog(50*part, 58*part, 0), aclLog(51*part, 60*part, 0)}
}

// compareCopies does the work of `quorum inspect`, and returns the number of differences.
func compareCopies(tb testing.TB, copies []fakeDir) (listed int) {
	var newest *Stored
	for _, files := range copies {
		log, err := files.scanSized(1)
		if err != nil {
			tb.Fatal(err)
		}
		if newest == nil {
			newest = log
		}
		_, errImage := log.ImageWithoutACLs()
		lacks, _, errLacks := newest.Beyond(log)
		only, _, errOnly := log.Beyond(newest)
		if err := errors.Join(errImage, errLacks, errOnly); err != nil {
			tb.Fatal(err)
		}
		listed += len(lacks) + len(only)
	}
	return listed
}

func TestCompare_AllocatesLittleMoreThanTheLogs(t *testing.T) {
	copies, size := threeCopies(60*aclBatch), 0
	for _, files := range copies {
		for _, data := range files {
			size += len(data)
		}
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	listed := compareCopies(t, copies)
	runtime.ReadMemStats(&after)
	// The lagging log lacks two batches and the forked one lacks one, each less the leader change. The fork has one of its own.
	if want := 4*aclBatch - 2; listed != want {
		t.Errorf("%d differences, want %d", listed, want)
	}
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > uint64(2*size) {
		t.Errorf("allocated %d bytes to compare %d bytes of logs", allocated, size)
	}
}

// A running node appends to its log, or truncates it, between the stat and the read.
func TestDirectoryScan_DoesNotDependOnFileSizes(t *testing.T) {
	files := aclLog(4*aclBatch, 10*aclBatch, 0)
	segment := files[SegmentName(4*aclBatch)]
	last := batchOf(10*aclBatch, 1, topic("last", 1))
	files[SegmentName(10*aclBatch)] = append(last, 0, 0, 0)
	want := []File{{snapshotName(Position{1, 4 * aclBatch}), files[snapshotName(Position{1, 4 * aclBatch})]}, {SegmentName(4 * aclBatch), slices.Concat(segment, last)}}
	for _, factor := range []float64{0, 0.01, 0.5, 1, 3, -1} {
		log, err := files.scanSized(factor)
		if err != nil {
			t.Fatalf("sizes times %v: %v", factor, err)
		}
		if !reflect.DeepEqual(log.Files(), want) || log.Cut == nil || log.Cut.At != int64(len(last)) {
			t.Errorf("sizes times %v: wrong content at %s, cut %v", factor, log.Position, log.Cut)
		}
	}
}

func BenchmarkCompareThreeCopies(b *testing.B) {
	copies := threeCopies(300_000)
	b.ReportAllocs()
	for b.Loop() {
		compareCopies(b, copies)
	}
}
