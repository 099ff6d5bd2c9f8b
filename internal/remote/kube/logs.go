package kube

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"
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
