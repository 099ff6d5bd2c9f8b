package hosts_test

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// kubeLab is a real Kubernetes cluster with the namespace kafka. migrator runs in its pod migrator-0.
type kubeLab struct {
	*hostCluster
	dir, bin string
	netns    string // the cluster's network namespace
}

func startKubernetes(t *testing.T) *kubeLab {
	t.Helper()
	e := newEngine(t)
	k := &kubeLab{hostCluster: &hostCluster{engine: e}, dir: t.TempDir(), bin: filepath.Dir(tool(t, "kubectl"))}
	k.cli = func(args ...string) (string, error) {
		return k.attempt("", "kubectl", append([]string{"exec", "migrator-0", "--", "migrator"}, args...)...)
	}
	k.saveImages(e.archive(packages))
	if images := os.Getenv("MIGRATOR_IMAGES"); images != "" {
		must(t, os.Symlink(images, filepath.Join(k.dir, "named.tar")))
	}
	cmd := exec.Command("bash", "kubernetes.sh", k.dir)
	cmd.Env, cmd.Stderr = append(os.Environ(), "PATH="+k.bin+":"+os.Getenv("PATH")), os.Stderr
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		if t.Failed() && k.netns != "" {
			out, _ := k.attempt("", "sh", "-c", `kubectl -n kafka get pods -o wide; kubectl -n kafka get events | tail -15
				for pod in $(kubectl -n kafka get pods -o name); do kubectl -n kafka logs $pod --all-containers --prefix --tail=10; done 2>&1`)
			t.Log(out)
		}
		must(t, errors.Join(stdin.Close(), cmd.Wait()))
	})
	if line, _ := bufio.NewReader(stdout).ReadString('\n'); line != "ready\n" {
		t.Fatal("kubernetes.sh did not start the cluster")
	}
	pid, err := os.ReadFile(filepath.Join(k.dir, "namespaces.pid"))
	must(t, err)
	k.netns = "/proc/" + strings.TrimSpace(string(pid)) + "/ns/net"
	k.kubectl("create", "namespace", "kafka")
	for i := range 8 { // six nodes, the journal, and a replacement
		dir := filepath.Join(k.dir, fmt.Sprint("volume-", i))
		must(t, errors.Join(os.Mkdir(dir, 0o777), os.Chmod(dir, 0o777)))
		k.apply(fmt.Sprintf("{apiVersion: v1, kind: PersistentVolume, metadata: {name: volume-%d}, spec: {capacity: {storage: 10Gi}, accessModes: [ReadWriteOnce], hostPath: {path: %q}}}", i, dir))
	}
	return k
}

// saveImages writes the images as one archive in the format of `docker save`.
func (k *kubeLab) saveImages(system string) {
	k.t.Helper()
	dir, service := k.t.TempDir(), k.t.TempDir()
	run := func(argv ...string) {
		if said, err := exec.CommandContext(k.t.Context(), argv[0], argv[1:]...).CombinedOutput(); err != nil {
			k.t.Fatalf("%v: %v: %s", argv, err, said)
		}
	}
	run("install", "-D", "-t", service+"/usr/local/bin", buildMigrator(k.t.(*testing.T)), filepath.Join(k.bin, "kubectl"), filepath.Join(k.bin, "helm"))
	must(k.t, os.Symlink(system, filepath.Join(dir, "system.tar")))
	run("tar", "-cf", dir+"/kafka.tar", "-C", imageRoot(k.t, k.libs), "etc", "opt", "usr")
	run("tar", "-cf", dir+"/service.tar", "-C", service, "usr")
	digests := map[string]string{}
	var manifest []map[string]any
	for name, layers := range map[string][]string{"pause": {"system.tar"}, "kafka": {"system.tar", "kafka.tar"},
		"kafka-mounted": {"system.tar", "kafka.tar"}, "migrator-kubectl": {"system.tar", "service.tar"}} {
		var ids []string
		for _, layer := range layers {
			if digests[layer] == "" {
				digests[layer] = fileDigest(k.t, filepath.Join(dir, layer))
			}
			ids = append(ids, digests[layer])
		}
		command := []string{"sh", "-c", "trap exit TERM; sleep infinity & wait"}
		if name == "kafka-mounted" {
			command = []string{"/opt/bitnami/entrypoint"}
		}
		writeJSON(k.t, filepath.Join(dir, name+".json"), map[string]any{"architecture": runtime.GOARCH, "os": "linux", "rootfs": map[string]any{"type": "layers", "diff_ids": ids},
			"config": map[string]any{"Env": []string{"PATH=/usr/local/bin:/usr/bin:/bin"}, "Cmd": command}})
		manifest = append(manifest, map[string]any{"Config": name + ".json", "RepoTags": []string{name + ":1"}, "Layers": layers})
	}
	writeJSON(k.t, filepath.Join(dir, "manifest.json"), manifest)
	run("tar", "-chf", filepath.Join(k.dir, "images.tar"), "-C", dir, ".")
}

func fileDigest(t testing.TB, path string) string {
	t.Helper()
	f, err := os.Open(path)
	must(t, err)
	defer func() { _ = f.Close() }()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	must(t, err)
	return fmt.Sprintf("sha256:%x", sum.Sum(nil))
}

func writeJSON(t testing.TB, path string, v any) {
	t.Helper()
	data, err := json.Marshal(v)
	must(t, errors.Join(err, os.WriteFile(path, data, 0o644)))
}

// attempt runs a program in the cluster's network, as its administrator.
func (k *kubeLab) attempt(stdin, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(k.t.Context()), 10*time.Minute)
	defer cancel()
	if program != "sh" {
		args = append([]string{"--namespace", "kafka"}, args...)
	}
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--net=" + k.netns, program}, args...)...)
	cmd.Env = []string{"KUBECONFIG=" + filepath.Join(k.dir, "kubeconfig"), "HOME=" + k.dir, "PATH=" + k.bin + ":" + os.Getenv("PATH")}
	var complaint strings.Builder
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &complaint
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s %s: %w: %s%s", program, strings.Join(args, " "), err, out, complaint.String())
	}
	return string(out), err
}

func (k *kubeLab) feed(stdin, program string, args ...string) string {
	k.t.Helper()
	out, err := k.attempt(stdin, program, args...)
	must(k.t, err)
	return out
}

func (k *kubeLab) kubectl(args ...string) string {
	k.t.Helper()
	return k.feed("", "kubectl", args...)
}

func (k *kubeLab) apply(manifest string) {
	k.t.Helper()
	k.feed("---\n"+manifest, "kubectl", "apply", "-f", "-")
}

// field is empty while the pod does not exist.
func (k *kubeLab) field(pod, path string) string {
	out, _ := k.attempt("", "kubectl", "get", "pod", pod, "-o", "jsonpath={"+path+"}")
	return out
}

func (k *kubeLab) awaitReady(pod, formerUID string) {
	k.t.Helper()
	k.until(pod+" is ready", 5*time.Minute, func() bool {
		uid, ready, _ := strings.Cut(k.field(pod, `.metadata.uid} {.status.conditions[?(@.type=="Ready")].status`), " ")
		return uid != formerUID && ready == "True"
	})
}

// dialPod connects from the cluster's network, and resolves names with its DNS.
func (k *kubeLab) dialPod(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, _ := strings.Cut(address, ":")
	if net.ParseIP(host) == nil {
		resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return k.dialPod(ctx, network, "10.244.0.1:53")
		}}
		// Charts may advertise names that rely on a pod's search domains.
		short := strings.TrimSuffix(strings.TrimSuffix(host, ".cluster.local"), ".svc")
		ips, err := resolver.LookupIP(ctx, "ip4", short+".svc.cluster.local.")
		if err != nil {
			return nil, &net.OpError{Op: "dial", Err: err}
		}
		host = ips[0].String()
	}
	var conn net.Conn
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with the goroutine
		ns, err := os.Open(k.netns)
		if err == nil {
			err = errors.Join(unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET), ns.Close())
		}
		if err == nil {
			conn, err = (&net.Dialer{Timeout: 2 * time.Second}).DialContext(ctx, network, net.JoinHostPort(host, port))
		}
		done <- err
	}()
	err := <-done
	return conn, err
}
