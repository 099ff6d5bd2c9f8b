package kube

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/base/slashpath"
	"migrator/internal/configgen"
)

// entries are the keys of the set's Secret with which the pod starts with the configs of file.
// They have only the changes, so that the chart still fills in addresses and passwords.
func (n *Node) entries(w workload, clusterID string, original, file []byte) (map[string][]byte, error) {
	if own := ControllerFile(n.Name); slices.Contains(w.main.Command, startedFile()) && n.Properties != own {
		return nil, fmt.Errorf("the pod %s starts with %s: set `properties` to that path", n.Name, own)
	}
	layout, err := w.layout()
	if err != nil {
		return nil, err
	}
	if layout == OwnFile {
		return map[string][]byte{path.Base(n.Properties): file}, nil
	}
	delta, err := configgen.DeltaOf(original, file)
	if err != nil {
		return nil, err
	}
	for _, key := range delta.Keys() {
		if strings.Contains(delta.Set[key], "://"+configgen.PodIP+":") || strings.Contains(delta.Set[key], "://"+configgen.HostIP+":") {
			return nil, fmt.Errorf("%s contains the pod's address, so only the chart can change it", key)
		}
	}
	if layout == InitFile {
		keys := ""
		for _, key := range delta.Keys() {
			keys += key + "\n"
		}
		return map[string][]byte{n.Name + ".keys": []byte(keys), n.Name + ".lines": append([]byte{}, delta.Lines()...),
			n.Name + ".env": exportLines(entrypointVariables(w, delta, clusterID))}, nil
	}
	variables, err := delta.Variables(w.prefix(), clusterID)
	if id, set := delta.Set["node.id"]; set && err == nil && w.bitnami() {
		// Charts 22 and 23 replace KAFKA_CFG_NODE_ID with the node.id of meta.properties, which a
		// migrated broker lacks. The image prefers this alias.
		variables.Set["KAFKA_NODE_ID"] = id
	}
	return map[string][]byte{n.Name + ".env": exportLines(variables)}, err
}

// entrypointVariables returns the variables that Bitnami's entrypoint needs in addition to the
// changed file.
func entrypointVariables(w workload, delta configgen.Delta, clusterID string) configgen.Delta {
	if !w.bitnami() || len(delta.Keys()) == 0 {
		return configgen.Delta{}
	}
	return configgen.Delta{Set: map[string]string{
		// Without it, a KRaft broker formats an empty volume with a random ID.
		configgen.ClusterIDVariable(configgen.BitnamiPrefix): clusterID,
		// If it is true, each start writes to ZooKeeper without the controller, or exits in KRaft mode.
		"KAFKA_ZOOKEEPER_BOOTSTRAP_SCRAM_USERS": "false",
	}}
}

func exportLines(variables configgen.Delta) []byte {
	script := "\n"
	for _, name := range variables.Keys() {
		if value, set := variables.Set[name]; set {
			script += "export " + name + "=" + shellquote.Strict([]string{value}) + "\n"
		} else {
			script += "unset " + name + "\n"
		}
	}
	return []byte(script)
}

// CheckDelivery tries Deliver for each version of the file, and changes nothing.
func (n *Node) CheckDelivery(ctx context.Context, files [][]byte) error {
	w, err := n.workload(ctx)
	if err != nil {
		return err
	}
	for _, file := range files {
		entries, err := n.entries(w, strings.Repeat("x", clusterIDLength), files[0], file)
		if err == nil {
			err = checkSecretSize(entries, w.Spec.Replicas)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

const (
	clusterIDLength = 22
	maxSecretSize   = 1 << 20 // of all values together, as Kubernetes counts it
)

// checkSecretSize fails if the set's Secret cannot hold such entries for every pod.
func checkSecretSize(entries map[string][]byte, pods int) error {
	size := len(stateHold + "\n")
	for _, value := range entries {
		size += len(value)
	}
	if size*pods > maxSecretSize {
		return fmt.Errorf("the config changes take %d bytes for each of %d pods, but their Secret can hold only 1 MiB: move large values in `settings`, such as certificates, to mounted files", size, pods)
	}
	return nil
}

// Deliver makes the next start of the pod use the configs of file.
func (n *Node) Deliver(ctx context.Context, clusterID string, file []byte) error {
	if err := n.Prepare(ctx); err != nil {
		return err
	}
	w, err := n.workload(ctx)
	if err != nil {
		return err
	}
	s, err := n.secret(ctx, n.Name)
	if err != nil {
		return err
	}
	entries, err := n.entries(w, clusterID, s.Data[originalKey], file)
	if err == nil {
		err = n.store(ctx, n.StatefulSet(), entries)
	}
	if err != nil || !slashpath.Within(n.Properties, mountDir) {
		return err
	}
	// The format command reads the mounted file next.
	return n.await(ctx, "the kubelet to update "+n.Properties, func(pod) (bool, error) {
		if mounted, err := n.read(ctx, ""); err == nil && slices.Equal(mounted, file) {
			return true, nil
		}
		return false, n.Refresh(ctx)
	})
}
