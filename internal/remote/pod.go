package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/remote/kube"
)

// Pod is a pod of a StatefulSet. Commands run in its Kafka container or, while the pod is stopped,
// in migrator's init container. Its properties file is kept in a Secret.
type Pod struct {
	operations[argvFiles]
	exec   podExec
	redact Redactor
}

var _ Disk = (*Pod)(nil)

// NewPod returns a Pod without contacting Kubernetes. redact, if not nil, removes secrets from
// output and errors.
func NewPod(p config.Pod, redact Redactor) *Pod {
	run := func(ctx context.Context, other config.Pod, argv ...string) ([]byte, error) {
		r, err := NewPod(other, redact).on.run(ctx, nil, MaxFile, argv...)
		if err == nil && r.exit != 0 {
			err = failure(argv[0], r)
		}
		return r.stdout, err
	}
	out := &Pod{exec: podExec{kube.NewNode(p, run)}, redact: redact}
	out.on = argvFiles{on: out.exec, redact: redact}
	return out
}

// Kube returns the Kubernetes client for the pod.
func (p *Pod) Kube() *kube.Node { return p.exec.node }

// podExec runs commands with kubectl exec.
type podExec struct{ node *kube.Node }

func (e podExec) prefix(ctx context.Context, stdin bool) ([]string, error) {
	container, err := e.node.ExecContainer(ctx)
	if err != nil {
		return nil, markTransient(err)
	}
	argv := e.node.Kubectl("exec", "--container", container)
	if stdin {
		argv = append(argv, "--stdin")
	}
	// Without a shell, a missing program would look like a broken connection.
	return append(argv, e.node.Name, "--", "sh", "-c", `exec "$@"`, "sh"), nil
}

// commandExit matches the message that kubectl prints only if the exit code is the command's own.
var commandExit = regexp.MustCompile(`command terminated with exit code \d+\s*$`)

func (e podExec) run(ctx context.Context, argv []string, stdin []byte, limit int64) (execResult, error) {
	prefix, err := e.prefix(ctx, len(stdin) > 0)
	if err != nil {
		return execResult{}, &NotStartedError{Argv: argv[:1], Err: err}
	}
	r, err := process{prefix: prefix}.run(ctx, argv, stdin, limit)
	if err != nil || r.exit == 0 {
		return r, err
	}
	if !commandExit.MatchString(r.stderr) {
		return execResult{}, fmt.Errorf("%w: %w", ErrLost, failure("kubectl exec", r))
	}
	r.stderr = commandExit.ReplaceAllString(r.stderr, "")
	return r, nil
}

// markTransient marks the errors that callers retry.
func markTransient(err error) error {
	if errors.Is(err, kube.ErrUnavailable) {
		return fmt.Errorf("%w: %w", ErrNoAnswer, err)
	}
	return err
}

// killJava sends SIGKILL to the pod's Java processes to crash a controller.
const killJava = `for p in /proc/[0-9]*; do read -r name <"$p/comm" && [ "$name" = java ] && kill -KILL "${p#/proc/}" && killed=yes; done 2>/dev/null; [ -n "$killed" ]`

// Run handles the built-in commands, such as config.PodStart, and runs any other command in the
// pod.
func (p *Pod) Run(ctx context.Context, argv []string) (Result, error) {
	ctx, cancel := limited(ctx, runLimit)
	defer cancel()
	if err := startable(ctx, argv); err != nil {
		return Result{}, &NotStartedError{Argv: p.redact.argv(argv), Err: err}
	}
	var res Result
	var err error
	switch node := p.Kube(); argv[0] {
	case config.PodStart:
		err = node.Start(ctx)
	case config.PodStop:
		err = node.Stop(ctx)
	case config.PodKill:
		err = node.Kill(ctx, p.kill)
	case config.PodPrepare:
		err = node.Prepare(ctx)
	case config.PodRelease:
		res.Stdout, err = node.Release(ctx, slices.Contains(argv, config.SkipTrial))
	case config.PodRunning:
		var state kube.State
		if state, err = node.State(ctx); state != kube.Running {
			res.Exit = 3
		}
		res.Stdout = string(state) + "\n"
	default:
		return p.runInPod(ctx, argv)
	}
	if errors.Is(err, kube.ErrStopDelayed) {
		return res, &NotStartedError{Argv: p.redact.argv(argv), Err: err}
	}
	if errors.Is(err, kube.ErrUnavailable) { // the request may have taken effect
		err = fmt.Errorf("%w: %w", ErrLost, err)
	}
	return res, err
}

func (p *Pod) kill(ctx context.Context) error {
	res, err := p.runInPod(ctx, []string{"sh", "-c", killJava})
	if err == nil && res.Exit != 0 && res.Exit != Killed {
		err = errors.New("no Java process could be killed in the pod")
	}
	if err != nil && !errors.Is(err, ErrLost) { // the container's exit may cut the connection
		return err
	}
	return nil
}

func (p *Pod) runInPod(ctx context.Context, argv []string) (Result, error) {
	r, err := p.exec.run(ctx, argv, nil, MaxFile)
	if err != nil {
		return Result{}, err
	}
	if r.exit == 127 && strings.Contains(r.stderr, argv[0]+": not found") {
		return Result{}, &NotStartedError{Argv: p.redact.argv(argv), Err: fmt.Errorf("%s in the pod: %w", argv[0], exec.ErrNotFound)}
	}
	out := rear{limit: MaxOutput}
	_, _ = out.Write(r.stdout) // never fails
	return Result{Exit: r.exit, Stdout: out.text(), Stderr: r.stderr, Truncated: out.cut}.covered(p.redact), nil
}

// ReadFile implements Node.
func (p *Pod) ReadFile(ctx context.Context, path string) ([]byte, error) {
	if !p.Kube().Keeps(path) {
		return p.operations.ReadFile(ctx, path)
	}
	data, err := p.Kube().ReadFile(ctx, path)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, markTransient(err))
	}
	secrets.Learn(data)
	return data, nil
}

// Stat implements Node.
func (p *Pod) Stat(ctx context.Context, path string) (Info, error) {
	if !p.Kube().Keeps(path) {
		return p.operations.Stat(ctx, path)
	}
	data, err := p.ReadFile(ctx, path)
	if errors.Is(err, fs.ErrNotExist) {
		return Info{}, nil
	}
	return Info{Exists: err == nil, Size: int64(len(data)), Mode: 0o600}, err
}

// WriteFile implements Node. A new properties file takes effect only after DeliverToPod.
func (p *Pod) WriteFile(ctx context.Context, path string, data []byte, options WriteOptions) error {
	if path != p.Kube().Properties {
		return p.operations.WriteFile(ctx, path, data, options)
	}
	if options.Trial { // the file is in a Secret, which CheckDelivery tries
		return nil
	}
	return markTransient(p.Kube().Replace(ctx, data, func(old []byte) (string, error) {
		got := ""
		if old != nil {
			got = Sum(old)
		}
		if got != options.Expect.SHA256 {
			return "", &ChangedError{Path: path, Want: options.Expect.SHA256, Got: got}
		}
		return BackupPath(path, got), options.Confirmed(ctx)
	}))
}

// Follow is like Local.Follow. config.PodLogs follows the output of the Kafka container.
func (p *Pod) Follow(ctx context.Context, argv []string) (io.ReadCloser, error) {
	if len(argv) == 0 || argv[0] != config.PodLogs {
		from, _, err := p.follow(ctx, followScript, argv)
		return from, err
	}
	from, err := p.Kube().Logs(ctx)
	if err != nil {
		return nil, &NotStartedError{Argv: argv, Err: markTransient(err)}
	}
	return from, nil
}

func (p *Pod) follow(ctx context.Context, script string, argv []string) (io.ReadCloser, io.Writer, error) {
	prefix, err := p.exec.prefix(ctx, true)
	if err != nil {
		return nil, nil, &NotStartedError{Argv: p.redact.argv(argv), Err: err}
	}
	return process{prefix: prefix}.follow(ctx, script, argv, p.redact)
}

func (p *Pod) watch(ctx context.Context) (io.ReadWriteCloser, error) {
	from, to, err := p.follow(ctx, watchScript, []string{"sh"})
	if err != nil {
		return nil, err
	}
	return shellSession{from, to}, nil
}

// KubeOf returns the Kubernetes side of a node, or nil if it is not a pod.
func KubeOf(node any) *kube.Node {
	if w, ok := node.(*Watched); ok {
		node = w.Node
	}
	if p, ok := node.(*Pod); ok {
		return p.Kube()
	}
	return nil
}

// DeliverToPod makes the next start of a pod use the configs of file.
func DeliverToPod(ctx context.Context, node Node, clusterID string, file []byte) error {
	return markTransient(KubeOf(node).Deliver(ctx, clusterID, file))
}
