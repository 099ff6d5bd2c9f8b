package kube

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/slashpath"
	"migrator/internal/remote/trial"
)

// A trial pod runs a broker's init containers and entrypoint, and cannot affect the cluster:
//   - Its data volumes are empty directories, with at most a copy of meta.properties.
//   - A script replaces java, so neither Kafka nor any of Kafka's tools can run. Containers of other
//     images, whose programs are unknown, are left out. No container is privileged.
//   - It has no DNS, no service account token and no mesh proxy. The NetworkPolicy in
//     deploy/kubernetes denies all its traffic.
//   - It has only those labels of the broker that admitPod allows. It is never ready, so even a
//     PodDisruptionBudget for all pods does not count it as healthy.
//   - It bypasses the scheduler, and so preempts no pod.
const (
	trialLabel  = "migrator/trial"
	trialTools  = "/migrator-trial-tools"
	trialReader = "migrator-reader" // the container in which the results are read
	trialSeed   = "migrator-seed"
	trialLife   = 300 // seconds
)

// seedScript gets the log directories as its arguments.
const seedScript = `for dir; do mkdir -p "$dir" && cat /migrator-trial-tools/meta.properties >"$dir/meta.properties" || exit; done`

// source is a ConfigMap or a Secret.
type source struct{ kind, name string }

// sources are contents that a trial pod gets in place of those in the cluster.
type sources map[source]map[string][]byte

// trialPod describes the copy of one pod.
type trialPod struct {
	name     string
	w        workload
	of       pod      // the running broker
	programs []string // the paths that trial.FakeJava replaces
	meta     []byte   // the broker's meta.properties
	logDirs  []string // get a copy of meta; none for an empty volume
	replaced sources

	// admitTrial sets these.
	resources             object
	podEdits, secretEdits []edit
}

// objects returns the pod and the Secrets that it needs. The broker's pod owns them all, so
// Kubernetes deletes any that an interrupted run has left behind.
func (t trialPod) objects() (pod object, secrets []object) {
	secret := func(name string, data map[string][]byte) {
		secrets = append(secrets, edited(object{"metadata": t.metadata(name), "data": data}, t.secretEdits))
	}
	secret(t.name, map[string][]byte{"java": []byte(trial.FakeJava), "meta.properties": t.meta})
	spec := toObject(t.spec())
	copies := map[source]string{}
	t.redirect(spec, func(s source) (string, bool) {
		data, replaced := t.replaced[s]
		if replaced && copies[s] == "" {
			copies[s] = t.name + "-" + strconv.Itoa(len(copies))
			secret(copies[s], data)
		}
		return copies[s], replaced
	})
	return edited(object{"metadata": t.metadata(t.name), "spec": spec}, slices.Concat(meshOptOuts, t.podEdits)), secrets
}

func (t trialPod) metadata(name string) object {
	owner := object{"apiVersion": "v1", "kind": "Pod", "name": t.of.Metadata.Name, "uid": t.of.Metadata.UID}
	return object{"name": name, "labels": object{trialLabel: "true"}, "ownerReferences": []object{owner}}
}

func (t trialPod) spec() object {
	results, tools := mount{Name: "migrator-trial", MountPath: trial.Dir}, mount{Name: "migrator-trial-tools", MountPath: trialTools}
	volumes := append(t.volumes(), volume{"name": results.Name, "emptyDir": object{}},
		volume{"name": tools.Name, "secret": object{"secretName": t.name, "defaultMode": 0o555}})
	contain := func(c container) container {
		c.VolumeMounts = append(slices.Clone(c.VolumeMounts), results, tools)
		for _, program := range t.programs {
			c.VolumeMounts = append(c.VolumeMounts, mount{Name: tools.Name, MountPath: program, SubPath: "java"})
		}
		c.SecurityContext = maps.Clone(c.SecurityContext)
		delete(c.SecurityContext, "privileged")
		if capabilities, ok := c.SecurityContext["capabilities"].(object); ok {
			c.SecurityContext["capabilities"] = object{"drop": capabilities["drop"]}
		}
		c.ImagePullPolicy = "IfNotPresent" // the broker's node has the image
		c.Resources = t.resources
		return c
	}
	helper := func(name string, command ...string) container {
		c := t.w.main
		c.Name, c.Command, c.Args = name, command, nil
		// The kubelet would create a directory for a subPath that an init container has not written yet.
		c.VolumeMounts = slices.DeleteFunc(slices.Clone(c.VolumeMounts), func(m mount) bool {
			return !slices.ContainsFunc(t.logDirs, func(dir string) bool { return slashpath.Within(dir, m.MountPath) })
		})
		return contain(c)
	}
	var first []container
	if len(t.logDirs) > 0 {
		first = append(first, helper(trialSeed, append([]string{"sh", "-c", seedScript, "sh"}, t.logDirs...)...))
	}
	for _, c := range t.w.spec().InitContainers {
		if c.RestartPolicy == "" && c.Image == t.w.main.Image {
			first = append(first, contain(c))
		}
	}
	brokers := t.w.spec()
	return object{"initContainers": first, "volumes": volumes,
		"containers":    []container{contain(t.w.main), helper(trialReader, "sh", "-c", "trap exit TERM; sleep "+strconv.Itoa(trialLife)+" & wait")},
		"restartPolicy": "Never", "activeDeadlineSeconds": trialLife, "terminationGracePeriodSeconds": 1,
		"nodeName": t.of.Spec.NodeName, "hostname": t.of.Metadata.Name, "subdomain": t.w.Spec.ServiceName,
		"dnsPolicy": "None", "dnsConfig": object{"nameservers": []string{"127.0.0.1"}}, "automountServiceAccountToken": false,
		"readinessGates": []object{{"conditionType": "migrator/never-ready"}}, "runtimeClassName": brokers.RuntimeClassName, "hostUsers": brokers.HostUsers,
		"serviceAccountName": brokers.ServiceAccountName, "enableServiceLinks": brokers.EnableServiceLinks,
		"securityContext": brokers.SecurityContext, "imagePullSecrets": brokers.ImagePullSecrets, "tolerations": brokers.Tolerations}
}

// volumes keeps those that can only be read, and makes every other one an empty directory.
func (t trialPod) volumes() []volume {
	var out []volume
	for _, v := range t.w.spec().Volumes {
		if !v.is("configMap", "secret", "projected", "downwardAPI", "image") && !v.fromSecretStore() {
			v = volume{"name": v["name"], "emptyDir": object{}}
		}
		if projected, ok := v["projected"].(object); ok {
			parts, _ := projected["sources"].([]any)
			parts = slices.DeleteFunc(slices.Clone(parts), func(part any) bool { o, _ := part.(object); return o["serviceAccountToken"] != nil })
			v = volume{"name": v["name"], "projected": object{"sources": parts, "defaultMode": projected["defaultMode"]}}
		}
		out = append(out, v)
	}
	for _, claim := range t.w.Spec.VolumeClaimTemplates {
		if t.w.spec().volume(claim.Metadata.Name) == nil {
			out = append(out, volume{"name": claim.Metadata.Name, "emptyDir": object{}})
		}
	}
	return out
}

// references are the fields of a pod spec that name a ConfigMap, with their counterparts for a Secret.
var references = map[string]string{"configMap": "secret", "configMapRef": "secretRef", "configMapKeyRef": "secretKeyRef"}

// redirect points the references in a part of a pod spec to the Secrets that copyOf names, and
// gives variables the broker's name and labels instead of the trial pod's.
func (t trialPod) redirect(part any, copyOf func(source) (string, bool)) {
	if list, ok := part.([]any); ok {
		for _, item := range list {
			t.redirect(item, copyOf)
		}
	}
	o, ok := part.(object)
	if !ok {
		return
	}
	if value, ok := t.brokerField(o); ok {
		delete(o, "valueFrom")
		o["value"] = value
	}
	for _, field := range slices.Sorted(maps.Keys(o)) {
		ref, _ := o[field].(object)
		kind, secretField := "ConfigMap", references[field]
		if secretField == "" && strings.HasPrefix(field, "secret") {
			kind, secretField = "Secret", field
		}
		if ref == nil || secretField == "" {
			t.redirect(o[field], copyOf)
			continue
		}
		name, _ := ref["name"].(string)
		if volumeName, ok := ref["secretName"].(string); ok {
			name = volumeName
		}
		copied, replaced := copyOf(source{kind, name})
		if !replaced {
			continue
		}
		delete(o, field)
		delete(ref, "name")
		if o[secretField] = ref; secretField == "secret" && o["name"] != nil { // a volume, not a part of a projected one
			ref["secretName"] = copied
		} else {
			ref["name"] = copied
		}
	}
}

var keyedField = regexp.MustCompile(`^metadata\.(labels|annotations)\['(.+)'\]$`)

// brokerField is the value that a variable with a fieldRef to the metadata has in the broker's pod.
func (t trialPod) brokerField(variable object) (string, bool) {
	from, _ := variable["valueFrom"].(object)
	ref, _ := from["fieldRef"].(object)
	path, m := fmt.Sprint(ref["fieldPath"]), t.of.Metadata
	if keyed := keyedField.FindStringSubmatch(path); keyed != nil {
		return map[string]map[string]string{"labels": m.Labels, "annotations": m.Annotations}[keyed[1]][keyed[2]], true
	}
	return m.Name, path == "metadata.name"
}
