package remote

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"migrator/internal/remote/sshtest"
)

func TestJava_ListsProcessesWithControlGroups(t *testing.T) {
	type javaLister interface {
		Java(context.Context) (Java, error)
	}
	nodes := map[string]javaLister{"local": NewLocal()}
	for name, node := range shells(t) {
		nodes[name], _ = watchedNode(t, node)
	}
	for name, w := range nodes {
		t.Run(name, func(t *testing.T) {
			list := func() (j Java) {
				t.Helper()
				eventually(t, func() bool { // a slow shell is closed and replaced
					var err error
					j, err = w.Java(t.Context())
					return err == nil
				})
				return j
			}
			earlier := list()
			cmd := sshtest.Kafka(t, "relative.properties")
			p := Process{PID: strconv.Itoa(cmd.Process.Pid), Born: localStartTime(strconv.Itoa(cmd.Process.Pid))}
			var now Java
			eventually(t, func() (ok bool) { // the process name changes only after exec
				now = list()
				_, ok = now.Groups[p]
				return ok
			})
			if now.NoneSince(earlier) {
				t.Error("a new process was not detected")
			}
			groups, err := os.ReadFile("/proc/" + p.PID + "/cgroup")
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(string(groups)) {
				if _, group, _ := strings.Cut(strings.TrimSpace(line), ":"); !slices.ContainsFunc(now.Groups[p], func(g string) bool { return strings.HasSuffix(g, group) }) {
					t.Errorf("groups %q, want %s among them", now.Groups[p], group)
				}
			}
			_ = cmd.Process.Kill()
			eventually(t, func() bool { _, exists := list().Groups[p]; return !exists }) // a zombie counts as exited
		})
	}
}

func TestJava_ComparesSnapshots(t *testing.T) {
	a, b := Process{PID: "1", Born: "10"}, Process{PID: "2", Born: "20"}
	earlier := Java{Life: 1, Groups: map[Process][]string{a: {":/system.slice/kafka.service/x"}, b: {"name=systemd:/a-kafka.service"}}}
	for _, tt := range []struct {
		name string
		now  Java
		none bool
	}{
		{"unchanged", earlier, true},
		{"process exited", Java{Life: 1, Groups: map[Process][]string{a: nil}}, true},
		{"process started", Java{Life: 1, Groups: map[Process][]string{a: nil, {PID: "3", Born: "30"}: nil}}, false},
		{"PID reused", Java{Life: 1, Groups: map[Process][]string{{PID: "1", Born: "30"}: nil}}, false},
		{"listed by a different shell", Java{Life: 2, Groups: earlier.Groups}, false},
	} {
		if got := tt.now.NoneSince(earlier); got != tt.none {
			t.Errorf("%s: NoneSince = %v, want %v", tt.name, got, tt.none)
		}
	}
	if got := earlier.Under(func(name string) bool { return name == "kafka.service" }); !slices.Equal(got, []Process{a}) {
		t.Errorf("processes in the unit are %v, want %v", got, a)
	}
}

// With hidepid, the shell cannot see other users' processes. It must not report an empty list.
func TestJava_FailsWhenProcessesAreHidden(t *testing.T) {
	hide := []string{"unshare", "-m", "sh", "-c", `mount -t tmpfs none /proc/1 && exec "$@"`, "sh"}
	if out, err := exec.Command(hide[0], append(slices.Clone(hide[1:]), "true")...).CombinedOutput(); err != nil {
		t.Skipf("requires permission to mount: %s", out)
	}
	for name, node := range shells(t) {
		w, _ := watchedNode(t, NewWrapper(append(slices.Clone(hide), node.prefix...), nil))
		eventually(t, func() bool {
			j, err := w.Java(t.Context())
			if err == nil {
				t.Fatalf("%s: %+v", name, j)
			}
			return errors.Is(err, errHidden) // retry if the shell did not respond
		})
	}
}
