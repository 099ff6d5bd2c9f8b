package kube

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"migrator/internal/base/childenv"
	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
	"migrator/internal/config/secrets"
)

// Upgrade is a `helm upgrade` of the brokers' release.
type Upgrade struct {
	Chart  string   // as helm takes it
	Files  []string // applied on top of the release's own values
	Values string   // applied last
}

// TryUpgrade renders the chart, applies its StatefulSet as a server-side dry run, and returns the
// faults with which it would start the broker instead of with file. It changes nothing. An error
// means that a step was rejected or could not run.
func (n *Node) TryUpgrade(ctx context.Context, u Upgrade, file []byte) ([]string, error) {
	live, err := n.workload(ctx)
	if err != nil {
		return nil, err
	}
	manifest, err := n.render(ctx, live.Metadata, u)
	if err != nil {
		return nil, err
	}
	// kubectl converts YAML as Helm does.
	converted, err := run(ctx, manifest, n.Kubectl("create", "--dry-run=client", "--validate=false", "--output=json", "--filename=-")...)
	if err != nil {
		return nil, err
	}
	set, replaced, err := parseRendered(converted, n.StatefulSet())
	if err != nil {
		return nil, err
	}
	if err := n.api.do(ctx, http.MethodPatch, n.setPath()+"?dryRun=All&force=true&fieldManager=helm", applyPatch, set, nil); err != nil {
		return nil, fmt.Errorf("dry run of the StatefulSet %s: %w", n.StatefulSet(), err)
	}
	var rendered statefulSet
	if err := json.Unmarshal(set, &rendered); err != nil {
		return nil, err
	}
	w, err := n.workloadOf(rendered)
	if err != nil {
		return nil, err
	}
	switch {
	case w.Spec.Replicas != live.Spec.Replicas:
		return []string{fmt.Sprintf("the upgrade would change the number of brokers from %d to %d", live.Spec.Replicas, w.Spec.Replicas)}, nil
	case w.Spec.UpdateStrategy.Type != "OnDelete":
		return []string{"the update strategy is not OnDelete, so the upgrade would restart the brokers without any check"}, nil
	}
	if file, err = n.onRunningFile(ctx, file); err != nil {
		return nil, err
	}
	return n.tryChart(ctx, w, file, replaced)
}

// render returns the release's manifest. It contains secrets.
func (n *Node) render(ctx context.Context, m metadata, u Upgrade) ([]byte, error) {
	helm := func(args ...string) ([]byte, error) {
		return run(ctx, nil, append([]string{"helm", "--namespace", n.Namespace, "--kubeconfig", n.Kubeconfig, "--kube-context", n.Context}, args...)...)
	}
	dir, err := os.MkdirTemp("", "migrator-helm-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	var present []byte
	// Argo CD renders charts without a release, so its values must be among the files. It also
	// renders them without the cluster, so a chart does not find the passwords that it has generated.
	dryRun := "--dry-run=client"
	if m.Annotations[releaseAnnotation] != "" {
		dryRun = "--dry-run=server"
		if present, err = helm("get", "values", "--output=yaml", "--", releaseOf(m)); err != nil {
			return nil, err
		}
	}
	own, exported, merged := filepath.Join(dir, "release.yaml"), filepath.Join(dir, "exported.yaml"), filepath.Join(dir, "merged.yaml")
	if err := errors.Join(os.WriteFile(own, present, 0o600), os.WriteFile(exported, []byte(u.Values), 0o600)); err != nil {
		return nil, err
	}
	files := slices.Concat([]string{own}, u.Files)
	variables, err := mergedVariables(files, u.Values)
	if err == nil {
		err = os.WriteFile(merged, variables, 0o600)
	}
	if err != nil {
		return nil, err
	}
	args := []string{"template", "--is-upgrade", dryRun, "--no-hooks"}
	for _, file := range append(files, exported, merged) {
		args = append(args, "--values", file)
	}
	return helm(append(args, "--", releaseOf(m), u.Chart)...)
}

const releaseAnnotation = "meta.helm.sh/release-name"

func releaseOf(m metadata) string {
	return cmp.Or(m.Annotations[releaseAnnotation], m.Labels["app.kubernetes.io/instance"], m.Labels["release"])
}

// run returns the output of a program on this host.
func run(ctx context.Context, stdin []byte, argv ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Env = childenv.Environ()
	var out, complaint boundedOutput
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(stdin), &out, &complaint
	err := cmd.Run()
	switch {
	case out.err != nil:
		return nil, fmt.Errorf("the output of %s %w", argv[0], out.err)
	case errors.Is(err, exec.ErrNotFound):
		return nil, fmt.Errorf("%s was not found: install it where migrator runs", argv[0])
	case err != nil:
		return nil, fmt.Errorf("%s failed (%w): %s", argv[0], err, sanitize.Cause(strings.Join(strings.Fields(secrets.Redact(string(complaint.data))), " ")))
	}
	return out.data, nil
}

type boundedOutput struct {
	data []byte
	err  error
}

func (b *boundedOutput) Write(p []byte) (int, error) {
	if b.err = limit.Kubernetes.Check(len(b.data) + len(p)); b.err != nil {
		return 0, b.err
	}
	b.data = append(b.data, p...)
	return len(p), nil
}

// parseRendered finds the StatefulSet, the ConfigMaps and the Secrets in a sequence of JSON objects.
func parseRendered(objects []byte, setName string) (set json.RawMessage, replaced sources, err error) {
	replaced = sources{}
	for decoder := json.NewDecoder(bytes.NewReader(objects)); ; {
		var raw json.RawMessage
		var o struct {
			Kind     string
			Metadata metadata
		}
		if err = decoder.Decode(&raw); errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = json.Unmarshal(raw, &o)
		}
		switch {
		case err != nil:
		case o.Kind == "StatefulSet" && o.Metadata.Name == setName:
			set = raw
		case o.Kind == "ConfigMap" || o.Kind == "Secret":
			replaced[source{o.Kind, o.Metadata.Name}], err = contentOf(o.Kind, raw)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("read the rendered chart: %w", err)
		}
	}
	if set == nil {
		return nil, nil, fmt.Errorf("the chart does not render the StatefulSet %s: specify the chart that the release was installed from", setName)
	}
	return set, replaced, nil
}

func contentOf(kind string, raw []byte) (map[string][]byte, error) {
	var fields map[string]json.RawMessage
	encoded, plain := "data", "stringData"
	if kind == "ConfigMap" {
		encoded, plain = "binaryData", "data"
	}
	var content map[string][]byte
	var texts map[string]string
	err := json.Unmarshal(raw, &fields)
	for field, into := range map[string]any{encoded: &content, plain: &texts} {
		if err == nil && fields[field] != nil {
			err = json.Unmarshal(fields[field], into)
		}
	}
	if content == nil {
		content = map[string][]byte{}
	}
	for key, text := range texts {
		content[key] = []byte(text)
	}
	return content, err
}
