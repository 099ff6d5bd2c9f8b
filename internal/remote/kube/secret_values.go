package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"migrator/internal/remote/trial"
)

// secretsOf returns the secrets that the containers of a pod can read.
func (n *Node) secretsOf(ctx context.Context, spec podSpec, replaced sources) (out trial.Secrets) {
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, variable := range c.Env {
			if value, ok := variable["value"].(string); ok {
				out = out.With(map[string]string{fmt.Sprint(variable["name"]): value})
			}
		}
	}
	if slices.ContainsFunc(spec.Volumes, volume.fromSecretStore) {
		out.Unread = errors.New("migrator cannot read the pod's Secrets Store volume")
	}
	for _, name := range secretNames(spec) {
		if name == secretName(n.StatefulSet()) {
			continue // it has only states and configs
		}
		data, ok := replaced[source{"Secret", name}]
		if !ok {
			var s secret
			if err := n.api.get(ctx, n.core("secrets", name), &s); err != nil && !notFound(err) {
				out.Unread = err
			}
			data = s.Data
		}
		for _, value := range data {
			out.Values = append(out.Values, string(value))
		}
	}
	return out
}

// secretNames lists the Secrets in a pod's variables and volumes.
func secretNames(spec podSpec) []string {
	var names []string
	trialPod{}.redirect(toObject(spec), func(s source) (string, bool) {
		if s.kind == "Secret" && s.name != "" {
			names = append(names, s.name)
		}
		return "", false
	})
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func (v volume) fromSecretStore() bool {
	driver, _ := v["csi"].(object)
	return driver["driver"] == "secrets-store.csi.k8s.io"
}
