package kube

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// Admission policies often require labels or annotations that the brokers have. Copying all of
// them would attract the brokers' traffic, sidecars and deployment tools. Server-side dry runs
// therefore find the ones without which an object is rejected.

// placeholder is the value of a required label whose real value would identify the brokers.
const placeholder = "migrator-placeholder"

// refusedError is a pod that its node does not accept, or that would not be safe to create.
type refusedError struct{ error }

// refused reports whether an error is a decision, as opposed to an outage.
func refused(err error) bool {
	var status *StatusError
	if !errors.As(err, &status) {
		return errors.As(err, new(refusedError))
	}
	switch status.Code {
	case http.StatusBadRequest, http.StatusForbidden, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return true
	}
	// A webhook or a policy may choose another code.
	return strings.Contains(status.Message, "denied the request") || strings.Contains(status.Message, "denied request")
}

// section is a part of a manifest.
type section string

const (
	inLabels      section = "labels"
	inAnnotations section = "annotations"
	inSpec        section = "spec"
	inContainers  section = "containers"
)

// edit sets one field of a manifest, or removes it if the value is nil.
type edit struct {
	section section
	key     string
	value   any
}

// edited returns a copy of the manifest with the edits.
func edited(manifest object, edits []edit) object {
	out := toObject(manifest)
	for _, e := range edits {
		for _, target := range e.section.of(out) {
			if target[e.key] = e.value; e.value == nil {
				delete(target, e.key)
			}
		}
	}
	return out
}

func (s section) of(manifest object) []object {
	switch s {
	case inSpec:
		return []object{child(manifest, "spec")}
	case inContainers:
		var out []object
		for _, c := range child(manifest, "spec")["containers"].([]any) {
			out = append(out, c.(object))
		}
		return out
	}
	return []object{child(child(manifest, "metadata"), string(s))}
}

// child creates the field if it is missing.
func child(parent object, key string) object {
	if parent[key] == nil {
		parent[key] = object{}
	}
	return parent[key].(object)
}

func (m metadata) section(s section) map[string]string {
	if s == inLabels {
		return m.Labels
	}
	return m.Annotations
}

// inheritable excludes keys that request a sidecar, name a container, or let a tool prune the object.
func inheritable(key string) bool {
	return !slices.ContainsFunc([]string{"inject", "container.apparmor.", "container.seccomp.", "argoproj.io/", "fluxcd.io/", "meta.helm.sh/", "kubectl.kubernetes.io/"},
		func(part string) bool { return strings.Contains(key, part) })
}

// metadataOffers returns the labels and annotations that a manifest lacks and may inherit.
func metadataOffers(manifest object, from ...metadata) []edit {
	var out []edit
	for _, s := range []section{inLabels, inAnnotations} {
		own, theirs := s.of(toObject(manifest))[0], map[string]string{}
		for _, m := range from {
			maps.Copy(theirs, m.section(s))
		}
		for _, key := range slices.Sorted(maps.Keys(theirs)) {
			if own[key] == nil && inheritable(key) {
				out = append(out, edit{s, key, theirs[key]})
			}
		}
	}
	return out
}

func (n *Node) dryRun(ctx context.Context, resource string, manifest object, out any) error {
	return n.api.do(ctx, http.MethodPost, n.collection(coreAPI, resource)+"?dryRun=All", plainJSON, manifest, out)
}

// requiredEdits returns the offers without which the namespace rejects the manifest.
func (n *Node) requiredEdits(ctx context.Context, resource string, manifest object, offers []edit) ([]edit, error) {
	if err := n.dryRun(ctx, resource, manifest, nil); !refused(err) {
		return nil, err
	}
	if err := n.dryRun(ctx, resource, edited(manifest, offers), nil); err != nil {
		return nil, err
	}
	for i := len(offers) - 1; i >= 0; i-- {
		fewer := slices.Concat(offers[:i], offers[i+1:])
		if err := n.dryRun(ctx, resource, edited(manifest, fewer), nil); err == nil {
			offers = fewer
		} else if !refused(err) {
			return nil, err
		}
	}
	return offers, nil
}

// admitSecret returns the edits with which the namespace admits a Secret.
func (n *Node) admitSecret(ctx context.Context, w workload, manifest object) ([]edit, error) {
	offers := metadataOffers(manifest, w.Spec.Template.Metadata, w.Metadata)
	for i, offer := range offers {
		if offer.key == "app.kubernetes.io/instance" { // Argo CD prunes unknown objects with its application's name
			offers[i].value = placeholder
		}
	}
	return n.requiredEdits(ctx, "secrets", manifest, offers)
}

// criticalPriority is the lowest priority for which a kubelet evicts other pods.
const criticalPriority = 2_000_000_000

// admitPod returns the edits with which the namespace admits a pod: required labels and
// annotations of the brokers, and required offers. It refuses a pod that would affect others.
func (n *Node) admitPod(ctx context.Context, w workload, manifest object, offers []edit) ([]edit, error) {
	edits, err := n.requiredEdits(ctx, "pods", manifest, append(metadataOffers(manifest, w.Spec.Template.Metadata), offers...))
	if err != nil {
		return nil, err
	}
	var admitted pod // with the changes of mutating webhooks
	if err := n.dryRun(ctx, "pods", edited(manifest, edits), &admitted); err != nil {
		return nil, err
	}
	if own := labelsOf(manifest); !hasLabels(own, admitted.Metadata.Labels) {
		selectors, err := n.selectors(ctx, w)
		if err != nil {
			return nil, fmt.Errorf("the namespace requires more labels, and migrator cannot check what selects them (apply the Role in deploy/kubernetes/migrator.yaml): %w", err)
		}
		// A selector that matches anyway, such as an empty one, is meant for every pod.
		selectors = slices.DeleteFunc(selectors, func(s selector) bool { return s.matches(own) })
		if edits, admitted, err = n.avoidSelectors(ctx, manifest, edits, selectors); err != nil {
			return nil, err
		}
	}
	if admitted.Spec.Priority >= criticalPriority {
		return nil, refusedError{fmt.Errorf("the namespace requires the priority class %s, with which the pod could evict others", admitted.Spec.PriorityClassName)}
	}
	return edits, nil
}

// avoidSelectors gives the placeholder to each inherited label that a selector uses, if the
// namespace allows that. It refuses a pod that would still be selected.
func (n *Node) avoidSelectors(ctx context.Context, manifest object, edits []edit, selectors []selector) (_ []edit, admitted pod, err error) {
	for i, e := range edits {
		if e.section != inLabels || e.value == nil || !slices.ContainsFunc(selectors, func(s selector) bool { return s.uses(e.key) }) {
			continue
		}
		edits[i].value = placeholder
		if err := n.dryRun(ctx, "pods", edited(manifest, edits), nil); refused(err) {
			edits[i] = e
		} else if err != nil {
			return nil, admitted, err
		}
	}
	if err := n.dryRun(ctx, "pods", edited(manifest, edits), &admitted); err != nil {
		return nil, admitted, err
	}
	for _, s := range selectors {
		if s.matches(admitted.Metadata.Labels) {
			return nil, admitted, refusedError{fmt.Errorf("the namespace requires labels with which the %s would select the pod", s.owner)}
		}
	}
	return edits, admitted, nil
}

func labelsOf(manifest object) map[string]string {
	out := map[string]string{}
	for key, value := range inLabels.of(toObject(manifest))[0] {
		out[key] = fmt.Sprint(value)
	}
	return out
}
