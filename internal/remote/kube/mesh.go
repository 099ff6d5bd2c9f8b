package kube

import (
	"slices"
	"strings"
)

// meshOptOuts keep a pod out of a service mesh that is enabled for its namespace.
var meshOptOuts = []edit{
	{inLabels, "sidecar.istio.io/inject", "false"},
	{inAnnotations, "sidecar.istio.io/inject", "false"},
	{inLabels, "istio.io/dataplane-mode", "none"},
	{inAnnotations, "linkerd.io/inject", "disabled"},
	{inLabels, "kuma.io/sidecar-injection", "disabled"},
	{inAnnotations, "consul.hashicorp.com/connect-inject", "false"},
}

// optOuts returns the meshOptOuts that the brokers have.
func (w workload) optOuts() []edit {
	return slices.DeleteFunc(slices.Clone(meshOptOuts), func(e edit) bool {
		value := strings.ToLower(w.Spec.Template.Metadata.section(e.section)[e.key])
		return !slices.Contains([]string{"false", "disabled", "none", "no", "off"}, value)
	})
}
