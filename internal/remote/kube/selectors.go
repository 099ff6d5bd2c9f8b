package kube

import (
	"context"
	"encoding/json"
	"slices"
)

// selector is a label selector for pods.
type selector struct {
	owner            string // kind and name
	MatchLabels      map[string]string
	MatchExpressions []requirement
}

type requirement struct {
	Key, Operator string
	Values        []string
}

func (r requirement) rejects(labels map[string]string) bool {
	value, exists := labels[r.Key]
	listed := exists && slices.Contains(r.Values, value)
	return map[string]bool{"In": !listed, "NotIn": listed, "Exists": !exists, "DoesNotExist": exists}[r.Operator]
}

func (s selector) matches(labels map[string]string) bool {
	return hasLabels(labels, s.MatchLabels) && !slices.ContainsFunc(s.MatchExpressions, func(r requirement) bool { return r.rejects(labels) })
}

func (s selector) uses(key string) bool {
	_, ok := s.MatchLabels[key]
	return ok || slices.ContainsFunc(s.MatchExpressions, func(r requirement) bool { return r.Key == key })
}

func hasLabels(labels, wanted map[string]string) bool {
	for key, want := range wanted {
		if value, ok := labels[key]; !ok || value != want {
			return false
		}
	}
	return true
}

// selectingKinds send traffic to a pod, count it, adopt it, or open the network for it. A
// StatefulSet adopts only pods with its own name, and a Job selects by its UID.
var selectingKinds = []struct{ kind, api, resource string }{
	{"Service", coreAPI, "services"},
	{"ReplicationController", coreAPI, "replicationcontrollers"},
	{"ReplicaSet", "/apis/apps/v1", "replicasets"},
	{"DaemonSet", "/apis/apps/v1", "daemonsets"},
	{"PodDisruptionBudget", "/apis/policy/v1", "poddisruptionbudgets"},
	{"NetworkPolicy", "/apis/networking.k8s.io/v1", "networkpolicies"},
}

// selectors returns those of the namespace. The brokers' own is among them, because affinity
// rules and custom resources usually repeat it.
func (n *Node) selectors(ctx context.Context, w workload) ([]selector, error) {
	var out []selector
	for _, k := range selectingKinds {
		var list struct {
			Items []struct {
				Metadata metadata
				Spec     struct {
					Selector, PodSelector object
					Egress                []object
				}
			}
		}
		if err := n.api.get(ctx, n.collection(k.api, k.resource), &list); err != nil {
			return nil, err
		}
		for _, item := range list.Items {
			fields := item.Spec.Selector
			if len(item.Spec.Egress) > 0 {
				fields = item.Spec.PodSelector
			}
			if k.api == coreAPI {
				fields = object{"matchLabels": fields}
			}
			out = append(out, newSelector(k.kind+" "+item.Metadata.Name, fields))
		}
	}
	return append(out, newSelector("StatefulSet "+w.Metadata.Name, w.Spec.Selector)), nil
}

func newSelector(owner string, fields object) selector {
	s := selector{owner: owner}
	text, _ := json.Marshal(fields) // the API server has validated them
	_ = json.Unmarshal(text, &s)
	return s
}
