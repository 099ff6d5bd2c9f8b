package deliver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// object is JSON that is passed on without being understood.
type object = map[string]any

// project is the output of `docker compose config`. It is itself a Compose file, so $ is escaped.
type project struct {
	Name     string
	Services map[string]service
	Volumes  map[string]struct {
		Name     string
		External any
	}
	Secrets, Configs object
}

// service has the fields that decide what an entrypoint does.
type service struct {
	Image       string             `json:"image"`
	Platform    string             `json:"platform,omitempty"`
	Entrypoint  *[]string          `json:"entrypoint,omitempty"` // an empty list differs from none
	Command     *[]string          `json:"command,omitempty"`
	Environment map[string]*string `json:"environment,omitempty"`
	User        string             `json:"user,omitempty"`
	GroupAdd    []any              `json:"group_add,omitempty"`
	Hostname    string             `json:"hostname,omitempty"`
	Domainname  string             `json:"domainname,omitempty"`
	WorkingDir  string             `json:"working_dir,omitempty"`
	Volumes     []mount            `json:"volumes,omitempty"`
	Secrets     []any              `json:"secrets,omitempty"`
	Configs     []any              `json:"configs,omitempty"`
	restrictions
}

type mount struct {
	Type     string `json:"type"`
	Source   string `json:"source,omitempty"`
	Target   string `json:"target"`
	ReadOnly bool   `json:"read_only,omitempty"`
	Volume   object `json:"volume,omitempty"`
	Bind     object `json:"bind,omitempty"`
}

// readProject asks Compose for the node's service, with an override if there is one.
func readProject(ctx context.Context, host remote.Node, d *config.Deliver, override []byte) (p project, s service, err error) {
	arguments := []string{"config", "--format=json", d.Service}
	if override != nil {
		arguments = append([]string{"-f", "-"}, arguments...)
	}
	out, err := docker(ctx, host, "docker compose config", override, d.ComposeCommand(arguments...)...)
	if err != nil {
		return p, s, err
	}
	if json.Unmarshal([]byte(out), &p) != nil { // the error could quote a secret
		return p, s, errors.New("docker compose config did not print the expected JSON")
	}
	s, ok := p.Services[d.Service]
	if !ok {
		return p, s, fmt.Errorf("the Compose project has no service %s", d.Service)
	}
	return p, s, nil
}

// variables are the service's environment as its container gets it.
func (s service) variables() map[string]string {
	env := map[string]string{}
	for name, value := range s.Environment {
		if value != nil {
			env[name] = strings.ReplaceAll(*value, "$$", "$")
		}
	}
	return env
}

// rejectedError is a failure that a repetition would not cure, as opposed to an unreachable host.
type rejectedError struct {
	error
	stderr string // of docker, if that has failed
}

// docker runs a command that must succeed. name identifies the command in errors.
func docker(ctx context.Context, host remote.Node, name string, input []byte, argv ...string) (string, error) {
	res, err := remote.Pipe(ctx, host, argv, input, remote.MaxFile)
	if err == nil && res.Exit != 0 {
		err = rejectedError{fmt.Errorf("%s exited with code %d: %s", name, res.Exit, complaint(res, nil)), res.Stderr}
	}
	return res.Output(), err
}
