package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
)

// logStream is the output of the Kafka container and of its successors.
type logStream struct {
	*io.PipeReader
	cancel context.CancelFunc
}

func (s logStream) Close() error {
	s.cancel()
	return s.PipeReader.Close()
}

// Logs follows the output of the Kafka container from its end, across restarts of the pod.
// Reading ends with an error if lines may be missing. ctx bounds only the start.
func (n *Node) Logs(ctx context.Context) (io.ReadCloser, error) {
	p, err := n.pod(ctx)
	if err != nil {
		return nil, err
	}
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, cancel)()
	current := p.status(n.Container)
	var body io.ReadCloser
	if current.running() {
		if body, err = n.openLog(life, "&tailLines=0"); err != nil {
			cancel()
			return nil, err
		}
	}
	from, to := io.Pipe()
	go func() { _ = to.CloseWithError(n.follow(life, current.ContainerID, body, to)) }()
	return logStream{from, cancel}, nil
}

func (n *Node) openLog(ctx context.Context, options string) (io.ReadCloser, error) {
	return n.api.open(ctx, http.MethodGet, n.core("pods", n.Name)+"/log?follow=true&container="+n.Container+options, plainJSON, nil)
}

// follow copies body, which may be nil, and then the whole log of each later container.
func (n *Node) follow(ctx context.Context, id string, body io.ReadCloser, to io.Writer) error {
	for {
		if body != nil {
			_, err := io.Copy(to, body)
			if err = errors.Join(err, body.Close()); err == nil {
				err = n.awaitExit(ctx, id)
			}
			if err != nil {
				return err
			}
		}
		err := n.await(ctx, "the next container", func(p pod) (bool, error) {
			next := p.status(n.Container).ContainerID
			if next == "" || next == id {
				return false, nil
			}
			id = next
			return true, nil
		})
		if err == nil {
			body, err = n.openLog(ctx, "")
		}
		if err != nil {
			return err
		}
	}
}

// statusLag is how long the kubelet may take to report that a container has exited.
const statusLag = 15 * time.Second

// awaitExit distinguishes the end of a container from a stream that something else has closed.
func (n *Node) awaitExit(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(ctx, statusLag)
	defer cancel()
	err := n.await(ctx, "the container to exit", func(p pod) (bool, error) {
		s := p.status(n.Container)
		return s.ContainerID != id || !s.running(), nil
	})
	if err != nil {
		return errors.New("the log stream of the pod " + n.Name + " was closed while Kafka was running")
	}
	return nil
}

// LastOutput is the end of the Kafka container's output, with a description of its source. Unless
// only the last minute of a running container is wanted, it is that of the last run that has
// ended, and the source names the exit code.
func (n *Node) LastOutput(ctx context.Context, running bool) (source, text string, err error) {
	p, err := n.pod(ctx)
	if err != nil {
		return "", "", err
	}
	hidden := n.secretsOf(ctx, p.Spec, nil)
	if running {
		text, err = n.lastLines(ctx, n.Container, "&sinceSeconds=60")
		return cmdline.New("kubectl logs %v -c %v", n.Name, n.Container).Code(), hidden.Redact(text), err
	}
	// An init container that fails keeps the Kafka container from running at all.
	s := p.status(n.Container)
	for _, first := range p.Status.InitContainerStatuses {
		if end := cmp.Or(first.State.Terminated, first.LastState.Terminated); end != nil && end.ExitCode != 0 {
			s = first
		}
	}
	command := cmdline.New("kubectl logs %v -c %v", n.Name, cmp.Or(s.Name, n.Container))
	end := s.State.Terminated
	// A container in a crash loop is waiting, or has only just been started again.
	previous := end == nil && s.LastState.Terminated != nil
	if previous {
		command, end = command.With("--previous"), s.LastState.Terminated
	}
	if source = command.Code(); end != nil {
		source += fmt.Sprintf(" (exit code %d)", end.ExitCode)
	}
	text, err = n.lastLines(ctx, cmp.Or(s.Name, n.Container), fmt.Sprint("&previous=", previous))
	return source, hidden.Redact(text), err
}

func (n *Node) lastLines(ctx context.Context, container, options string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	body, err := n.api.open(ctx, http.MethodGet, n.core("pods", n.Name)+"/log?tailLines=2000&container="+container+options, plainJSON, nil)
	if err != nil {
		return "", err
	}
	defer body.Close()
	data, err := limit.Kubernetes.ReadAll(body)
	return sanitize.WithoutColors(string(data)), err
}
