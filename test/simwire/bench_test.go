package simwire

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/phases/gates"
)

var thousandBrokers = size{Brokers: 1000, Topics: 2000, Partitions: 100}

// usage is the cumulative resource usage of this process.
type usage struct {
	at        time.Time
	cpu       time.Duration
	read      int64  // bytes, mostly from sockets
	allocated uint64 // bytes
}

func currentUsage(t testing.TB) usage {
	t.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	out := usage{at: time.Now(), cpu: time.Duration(u.Utime.Nano() + u.Stime.Nano()), allocated: m.TotalAlloc}
	if data, err := os.ReadFile("/proc/self/io"); err == nil {
		_, _ = fmt.Fscanf(bytes.NewReader(data), "rchar: %d", &out.read)
	}
	return out
}

// peakRSS returns the peak resident set size since the last reset, in MiB.
func peakRSS(t testing.TB) float64 {
	t.Helper()
	data, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := bytes.Cut(data, []byte("VmHWM:"))
	var kib float64
	_, _ = fmt.Fscan(bytes.NewReader(rest), &kib)
	return kib / 1024
}

func resetPeak() {
	debug.FreeOSMemory()
	_ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) // if this fails, the peak covers the entire run
}

func report(b *testing.B, name string, n int, since, now usage) {
	b.Helper()
	each := float64(n)
	b.ReportMetric(now.at.Sub(since.at).Seconds()/each, name+"-s")
	b.ReportMetric((now.cpu-since.cpu).Seconds()/each, name+"-cpu-s")
	b.ReportMetric(float64(now.read-since.read)/each/(1<<20), name+"-wire-MiB")
	b.ReportMetric(float64(now.allocated-since.allocated)/each/(1<<20), name+"-alloc-MiB")
}

// BenchmarkRound measures one poll of an idle service in dual-write.
func BenchmarkRound(b *testing.B) {
	m, _ := startChild(b, thousandBrokers)
	o := newObserver(b, m)
	want := observe.Want{MinISR: true, Quorum: true, Log: true, WayBack: true, Rest: true, Machines: []int32{}}
	resetPeak()
	since := currentUsage(b)
	for s := o.Round(b.Context(), want); !s.MinISR.Known() || !s.Log.Known() || !s.Metadata.Known(); s = o.Round(b.Context(), want) {
		if time.Since(since.at) > time.Minute {
			b.Fatalf("some facts are still unknown: %s; %s; %s", s.MinISR.Cause(), s.Log.Cause(), s.Metadata.Cause())
		}
	}
	first := currentUsage(b)
	b.ResetTimer()
	late := 0 // polls that missed a fact because the host was busy
	for range b.N {
		s := o.Round(b.Context(), want)
		causes := []string{s.Log.Cause(), s.Metadata.Cause(), s.Registered.Cause()}
		for _, n := range m.Nodes {
			causes = append(causes, s.API[n.ID].Cause())
		}
		if cause := strings.Join(slices.Compact(causes), "; "); cause != "" {
			b.Log(cause)
			late++
		}
	}
	b.ReportMetric(float64(late), "late-rounds")
	report(b, "first", 1, since, first)
	report(b, "round", b.N, first, currentUsage(b))
	b.ReportMetric(peakRSS(b), "peak-MiB")
}

// BenchmarkParity reads every topic from ZooKeeper and compares it with the metadata log while
// regular polls continue.
func BenchmarkParity(b *testing.B) {
	m, _ := startChild(b, thousandBrokers)
	for range b.N {
		measureAudit(b, m)
	}
}

// measureAudit closes its observer, whose memory would otherwise count toward the next audit's peak.
func measureAudit(b *testing.B, m config.Migration) {
	b.Helper()
	o, closeObserver := openObserver(b, m)
	defer closeObserver()
	want := observe.Want{Quorum: true, Log: true, Machines: []int32{}}
	for s := o.Round(b.Context(), want); !s.Log.Known(); s = o.Round(b.Context(), want) {
	}
	resetPeak()
	begun := currentUsage(b) // no scan has begun yet
	want.TopicsSoon = true
	audit, audited := gates.Audit{}, false
	for !audited {
		audit, audited = audit.Look(o.Round(b.Context(), want), begun.at, m.Canary.Topic)
		if audit.Reason != "" && time.Since(begun.at) < time.Minute {
			audited = false // a read was late
		}
		time.Sleep(250 * time.Millisecond) // the poll interval: polling without a pause would inflate the CPU time
	}
	if len(audit.Differences) > 0 || !audit.Agree {
		b.Fatalf("%+v", audit)
	}
	report(b, "audit", 1, begun, currentUsage(b))
	b.Log(audit.Counted())
	b.ReportMetric(peakRSS(b), "peak-MiB")
}
