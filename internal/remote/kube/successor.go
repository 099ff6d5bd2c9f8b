package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// CheckSuccessor fails unless the namespace would admit the pod that replaces this one. Admission
// rules apply only to new pods, so a running pod may violate a rule that was added after its start.
func (n *Node) CheckSuccessor(ctx context.Context) error {
	w, err := n.workload(ctx)
	if err != nil {
		return err
	}
	var ops []patchOp
	if layout, err := w.layout(); err == nil && layout != OwnFile {
		ops = w.additions(layout)
	}
	var set object // workload has only some fields of the template
	if err := n.sendPatch(ctx, w, "?dryRun=All", ops, &set); err != nil {
		return err
	}
	err = n.dryRun(ctx, "pods", n.successor(w, set), nil)
	// The API server finds the name in use only after admission, whose last rule is the quota.
	if err == nil || hasCode(err, http.StatusConflict) && !refused(err) || fitsQuotaAsReplacement(err) {
		return nil
	}
	cause := n.secretsOf(ctx, w.spec(), nil).Redact(err.Error())
	return fmt.Errorf("the namespace may not admit a new pod %s, because its dry run failed: %s", n.Name, cause)
}

// successor is the pod that the StatefulSet controller would create.
func (n *Node) successor(w workload, set object) object {
	manifest := child(child(set, "spec"), "template")
	meta, spec := child(manifest, "metadata"), child(manifest, "spec")
	manifest["apiVersion"], manifest["kind"] = "v1", "Pod"
	meta["name"], spec["hostname"], spec["subdomain"] = n.Name, n.Name, w.Spec.ServiceName
	meta["ownerReferences"] = []object{{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": w.Metadata.Name, "uid": w.Metadata.UID, "controller": true}}
	labels := child(meta, "labels")
	labels["statefulset.kubernetes.io/pod-name"] = n.Name
	labels["apps.kubernetes.io/pod-index"] = strings.TrimPrefix(n.Name, w.Metadata.Name+"-")
	volumes, _ := spec["volumes"].([]any)
	for _, claim := range w.Spec.VolumeClaimTemplates {
		name := claim.Metadata.Name
		volumes = slices.DeleteFunc(volumes, func(v any) bool { return v.(object)["name"] == name })
		volumes = append(volumes, object{"name": name, "persistentVolumeClaim": object{"claimName": name + "-" + n.Name}})
	}
	spec["volumes"] = volumes
	return manifest
}

// exceededQuota matches the API server's message. Both lists have the same resources in the same order.
var exceededQuota = regexp.MustCompile(`exceeded quota: .*, used: (\S+), limited: (\S+)$`)

// fitsQuotaAsReplacement reports whether a quota is exceeded only because the dry run counts the pod twice.
func fitsQuotaAsReplacement(err error) bool {
	var status *StatusError
	if !errors.As(err, &status) {
		return false
	}
	match := exceededQuota.FindStringSubmatch(status.Message)
	return match != nil && slices.EqualFunc(strings.Split(match[1], ","), strings.Split(match[2], ","), withinLimit)
}

// withinLimit compares two items of the form resource=quantity.
func withinLimit(usage, limit string) bool {
	_, usage, _ = strings.Cut(usage, "=")
	_, limit, _ = strings.Cut(limit, "=")
	used, usageKnown := parseQuantity(usage)
	allowed, limitKnown := parseQuantity(limit)
	return usageKnown && limitKnown && used <= allowed
}
