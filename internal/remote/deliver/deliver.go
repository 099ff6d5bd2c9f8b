// Package deliver takes the configs of a node's properties file to the place from which its
// real file is generated: an env file, a Compose override, a pod, or the operator's own command.
package deliver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

// Change is a properties file that has replaced another.
type Change struct {
	Migration     string
	ClusterID     string
	Before, After []byte // Before is empty for a new file
}

// To delivers a change. It is safe to repeat, and does nothing for a node without `deliver`.
func To(ctx context.Context, host remote.Node, n config.Node, c Change) error {
	var err error
	switch d := n.Deliver; {
	case d == nil:
	case d.EnvFile != "":
		err = toEnvFile(ctx, host, d, c)
	case n.Composed():
		err = toCompose(ctx, host, n, c)
	case d.Pod:
		err = remote.DeliverToPod(ctx, host, c.ClusterID, c.After)
	default:
		err = toCommand(ctx, n, c)
	}
	if err != nil {
		return fmt.Errorf("deliver the configs of %s: %w", n.Name(), err)
	}
	return nil
}

// Check tries the delivery of each file that a node has or will get, and changes nothing. It
// returns the variables that the first file lacks, which its delivery would remove. existing is
// true if the node already has the first file.
func Check(ctx context.Context, host remote.Node, n config.Node, existing bool, files [][]byte) (dropped []string, err error) {
	d := n.Deliver
	var env map[string]string
	var last func(Change) error
	switch {
	case d.EnvFile != "":
		file, err := host.ReadFile(ctx, d.EnvFile)
		if err != nil && (n.Role == cluster.Broker || !errors.Is(err, fs.ErrNotExist)) {
			return nil, err
		}
		env = parseEnvFile(file).values()
	case n.Composed():
		_, s, err := readProject(ctx, host, d, nil)
		if err != nil {
			return nil, err
		}
		env = s.variables()
		last = func(c Change) error {
			_, err := planOverride(ctx, host, d, c)
			return err
		}
	case d.Pod:
		return nil, remote.KubeOf(host).CheckDelivery(ctx, files)
	default:
		res, err := remote.NewLocal().Run(ctx, []string{"sh", "-c", `test -x "$(command -v "$1")"`, "sh", d.Command[0]})
		if err == nil && res.Exit != 0 {
			err = fmt.Errorf("%s is not an executable program on the service's host", d.Command[0])
		}
		return nil, err
	}
	for i, c := range changes("", existing, files) {
		delta, err := configgen.VariablesFor(env, d.Prefix, "", c.Before, c.After)
		if err == nil && last != nil && i == len(files)-1 {
			err = last(c)
		}
		if err != nil {
			return nil, err
		}
		if i == 0 {
			dropped = delta.Removed
		}
	}
	return dropped, nil
}

// changes lead through the files. If the node has the first one, it replaces itself.
func changes(clusterID string, existing bool, files [][]byte) []Change {
	var out []Change
	for i, file := range files {
		c := Change{ClusterID: clusterID, After: file}
		if i > 0 || existing {
			c.Before = files[max(0, i-1)]
		}
		out = append(out, c)
	}
	return out
}

// Input is the data that the operator's command reads from standard input.
type Input struct {
	Migration string            `json:"migration"`
	ClusterID string            `json:"cluster_id"`
	Node      int32             `json:"node"`
	Role      cluster.Role      `json:"role"`
	Host      string            `json:"host"`
	File      string            `json:"file"`
	Configs   map[string]string `json:"configs"`
	Set       map[string]string `json:"set"`
	Removed   []string          `json:"removed"`
}

func toCommand(ctx context.Context, n config.Node, c Change) error {
	delta, err := configgen.DeltaOf(c.Before, c.After)
	if err != nil {
		return err
	}
	configs, _ := configgen.Values(c.After) // DeltaOf has parsed it
	input, err := json.Marshal(Input{c.Migration, c.ClusterID, n.ID, n.Role, n.Host, string(c.After), configs, delta.Set, delta.Removed})
	if err != nil {
		return err
	}
	res, err := remote.Pipe(ctx, &remote.Local{Redact: secrets.Redact}, n.Deliver.Command, append(input, '\n'), remote.MaxFile)
	if err == nil && res.Exit != 0 {
		err = fmt.Errorf("%s exited with code %d: %s", n.Deliver.Command[0], res.Exit, complaint(res, configs))
	}
	return err
}

// complaint is the last line of standard error. A command may quote its input there.
func complaint(res remote.Result, configs map[string]string) string {
	text := strings.TrimSpace(configgen.RedactValues(res.Stderr, configs))
	if text == "" {
		return "it printed no error"
	}
	return configgen.RedactText(text[strings.LastIndexByte(text, '\n')+1:])
}

// replace writes a file unless it has the content already. old is nil if it does not exist.
func replace(ctx context.Context, host remote.Node, path string, old, data []byte) error {
	expect := remote.Expect{Absent: true}
	if old != nil {
		expect = remote.Expect{SHA256: remote.Sum(old)}
	}
	if expect.SHA256 == remote.Sum(data) {
		return nil
	}
	return host.WriteFile(ctx, path, data, remote.WriteOptions{Expect: expect})
}

// readIfExists returns nil only for a file that does not exist.
func readIfExists(ctx context.Context, host remote.Node, path string) ([]byte, error) {
	data, err := host.ReadFile(ctx, path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return append([]byte{}, data...), err
}
