// Package kube controls the pods of a StatefulSet one at a time. It reaches the API server
// through `kubectl proxy`, so that every kubeconfig and login plug-in of kubectl works, and
// a poll does not cost a process.
package kube

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"migrator/internal/base/childenv"
	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
)

const (
	requestTimeout = 30 * time.Second
)

// ErrUnavailable is an API server or a container that cannot be reached now. A later attempt may work.
var ErrUnavailable = errors.New("unavailable")

// StatusError is a request that the API server has rejected.
type StatusError struct {
	Code    int
	Message string
}

func (e *StatusError) Error() string {
	return fmt.Sprintf("the Kubernetes API returned %d: %s", e.Code, e.Message)
}

// Is makes the server's own failures ErrUnavailable.
func (e *StatusError) Is(target error) bool {
	return target == ErrUnavailable && (e.Code >= http.StatusInternalServerError || e.Code == http.StatusTooManyRequests)
}

func hasCode(err error, code int) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Code == code
}

func notFound(err error) bool { return hasCode(err, http.StatusNotFound) }

// client is the connection to one cluster.
type client struct {
	kubectl []string
	http    *http.Client

	mu     sync.Mutex
	socket string
	stdin  io.Closer // the proxy ends when this is closed, which the exit of migrator does too
	exited chan struct{}
}

// clients has one client for each kubeconfig and context.
var clients sync.Map

func clientFor(p config.Pod) *client {
	key := [2]string{p.Kubeconfig, p.Context}
	if c, ok := clients.Load(key); ok {
		return c.(*client)
	}
	c := &client{kubectl: p.Kubectl()}
	c.http = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 32, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		socket, err := c.proxy(ctx)
		if err != nil {
			return nil, err
		}
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}}}
	shared, _ := clients.LoadOrStore(key, c)
	return shared.(*client)
}

// proxyScript runs the proxy until standard input is closed, and then removes the socket's directory.
const proxyScript = `dir=$1; shift
exec 3<&0
"$@" </dev/null & proxy=$!
(cat <&3; kill $proxy) >/dev/null 2>&1 &
wait $proxy
rm -rf "$dir"`

// proxy returns the socket of a running proxy. Only this user can enter its directory.
func (c *client) proxy(ctx context.Context) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stdin != nil {
		select {
		case <-c.exited:
			c.stdin = nil
		default:
			return c.socket, nil
		}
	}
	if _, err := exec.LookPath(c.kubectl[0]); err != nil {
		return "", errors.New("kubectl was not found: install it where migrator runs")
	}
	dir, err := os.MkdirTemp("", "migrator-kube-")
	if err != nil {
		return "", err
	}
	socket := filepath.Join(dir, "api")
	argv := append(append([]string{"-c", proxyScript, "sh", dir}, c.kubectl...), "proxy", "--append-server-path", "--unix-socket="+socket)
	cmd := exec.Command("sh", argv...) // it outlives ctx
	cmd.Env = childenv.Environ()
	// An interrupt at the terminal must not end it while a stopped pod still has to be started.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	output, into := io.Pipe()
	cmd.Stdout, cmd.Stderr = into, into
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return "", errors.Join(err, os.Remove(dir))
	}
	exited, started := make(chan struct{}), make(chan error, 1)
	go func() {
		_ = cmd.Wait() // the last line of output contains the cause
		_ = into.Close()
		close(exited)
	}()
	go func() {
		started <- awaitServing(output)
		_, _ = io.Copy(io.Discard, output)
	}()
	select {
	case err = <-started:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		_ = stdin.Close()
		return "", err
	}
	c.socket, c.stdin, c.exited = socket, stdin, exited
	return socket, nil
}

func awaitServing(output io.Reader) error {
	last := "no output"
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if last = lines.Text(); strings.HasPrefix(last, "Starting to serve") {
			return nil
		}
	}
	return errors.New("kubectl proxy exited: " + sanitize.Line(last))
}

// open sends a request and returns the body of a successful response.
func (c *client) open(ctx context.Context, method, path, contentType string, body any) (io.ReadCloser, error) {
	var payload io.Reader
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		payload = bytes.NewReader(data)
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://localhost"+path, payload)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", contentType)
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, fmt.Errorf("the Kubernetes API is %w: %w", ErrUnavailable, errors.Unwrap(err))
	}
	if resp.StatusCode < http.StatusMultipleChoices {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10)) // the code alone will do
	var status struct{ Message string }
	if json.Unmarshal(text, &status) != nil {
		status.Message = string(text)
	}
	if strings.TrimSpace(status.Message) == "" {
		status.Message = "kubectl cannot reach the API server; check `kubectl get pods` as the service's user"
	}
	return nil, &StatusError{resp.StatusCode, sanitize.Cause(strings.TrimSpace(status.Message))}
}

const (
	plainJSON  = "application/json"
	mergePatch = "application/merge-patch+json"
	jsonPatch  = "application/json-patch+json"
	applyPatch = "application/apply-patch+yaml"
)

// do sends a request and decodes its response into out, unless that is nil.
func (c *client) do(ctx context.Context, method, path, contentType string, body, out any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := c.open(ctx, method, path, contentType, body)
	if err != nil {
		return err
	}
	defer response.Close()
	data, err := limit.Kubernetes.ReadAll(response)
	if err != nil {
		return fmt.Errorf("the Kubernetes API is %w: %w", ErrUnavailable, err)
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(data, out)
}

func (c *client) get(ctx context.Context, path string, out any) error {
	return c.do(ctx, http.MethodGet, path, plainJSON, nil, out)
}
