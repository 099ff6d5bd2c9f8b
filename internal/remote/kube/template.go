package kube

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/slashpath"
	"migrator/internal/configgen"
)

// Every pod starts with an init container that reads the pod's own entries in a Secret.
// It waits there while the pod is stopped, and then applies that pod's config changes. So a
// pod that is created again at any moment gets the mode that was last written for it.
const (
	initName = "migrator" // of the init container and of the Secret's volume
	mountDir = "/migrator"
	podEnv   = "MIGRATOR_POD"

	stateRun  = "run"
	stateHold = "hold"
)

// initScript gets the generated properties file as $1, if it is to edit one. Kubernetes expands
// "$(" and "$$" in a command, so the scripts contain neither. A missing entry holds the pod.
const initScript = `trap 'exit 1' TERM
entry=/migrator/$MIGRATOR_POD
until read -r state 2>/dev/null <"$entry.state" && [ "$state" = run ]; do
  [ -n "$told" ] || echo "migrator keeps this pod stopped"
  told=yes
  sleep 1 & wait
done
[ -n "$1" ] && [ -s "$entry.keys" ] || exit 0
set -e
while IFS= read -r line || [ -n "$line" ]; do
  if [ -z "$continued" ]; then
    key=${line#"${line%%[![:space:]]*}"}
    key=${key%%[=:[:space:]]*}
    drop=
    while read -r changed; do [ "$changed" != "$key" ] || drop=yes; done <"$entry.keys"
  fi
  continued=
  rest=${line%[[:cntrl:]]}
  while case $rest in *\\\\) true ;; *) false ;; esac; do rest=${rest%??}; done
  case $rest in *\\) continued=yes ;; esac
  case $key in '#'* | '!'*) continued= ;; esac
  [ -n "$drop" ] || kept="$kept$line
"
done <"$1"
{ printf '%s\n' "$kept"; cat "$entry.lines"; } >"$1"`

// exportScript precedes the command of an image that reads variables.
const exportScript = `. "/migrator/$MIGRATOR_POD.env" && exec "$@"`

// Bitnami's entrypoint reads variables even if an init container has written the file, and its
// chart sets no command that could be extended. Bash reads the file in BASH_ENV before a script.
const (
	bashEnv     = "BASH_ENV"
	bashEnvFile = mountDir + "/$(" + podEnv + ").env"
	bitnamiDir  = "/opt/bitnami"
)

// Layout is how the properties file of a pod is made.
type Layout string

// The layouts.
const (
	InitFile  Layout = "file"      // an init container writes it to an emptyDir, as in Bitnami's chart
	Variables Layout = "variables" // the image generates it, as in cp-helm-charts
	OwnFile   Layout = "own"       // it is in migrator's Secret, as for the generated controllers
)

// workload is a StatefulSet with the container that runs Kafka.
type workload struct {
	statefulSet
	index      int
	main       container
	properties string
}

func (w workload) spec() podSpec { return w.Spec.Template.Spec }

// mountOf is the innermost mount that has the path.
func (w workload) mountOf(path string) (found mount, ok bool) {
	return slashpath.Innermost(path, w.main.VolumeMounts, func(m mount) string { return m.MountPath })
}

func (w workload) layout() (Layout, error) {
	if slashpath.Within(w.properties, mountDir) {
		return OwnFile, nil
	}
	m, mounted := w.mountOf(w.properties)
	written := mounted && slices.ContainsFunc(w.spec().InitContainers, func(c container) bool {
		return c.Name != initName && slices.ContainsFunc(c.VolumeMounts, func(its mount) bool { return its.Name == m.Name })
	})
	switch v := w.spec().volume(m.Name); {
	case v.is("configMap", "secret", "projected"):
		return "", fmt.Errorf("%s is mounted from an object that all pods share: copy it to an emptyDir in an init container", w.properties)
	case written && v.is("emptyDir"):
		if w.bitnami() && w.main.variable(bashEnv) != w.bashEnvIndex() {
			return "", fmt.Errorf("the container %s sets %s, which migrator needs: remove that variable", w.main.Name, bashEnv)
		}
		return InitFile, nil
	case !w.hasVariable(configgen.ConfluentPrefix):
		return "", fmt.Errorf("%s is neither written to an emptyDir by an init container nor generated from KAFKA_ variables", w.properties)
	case len(w.main.Command) == 0:
		return "", fmt.Errorf("the container %s has no `command`, which migrator must extend: set it to the image's entrypoint", w.main.Name)
	}
	return Variables, nil
}

func (w workload) hasVariable(prefix string) bool {
	return slices.ContainsFunc(w.main.Env, func(e object) bool { return strings.HasPrefix(fmt.Sprint(e["name"]), prefix) })
}

func (w workload) bitnami() bool {
	return slashpath.Within(w.properties, bitnamiDir) || w.hasVariable(configgen.BitnamiPrefix)
}

func (w workload) prefix() string {
	if w.bitnami() {
		return configgen.BitnamiPrefix
	}
	return configgen.ConfluentPrefix
}

func (w workload) hasInit() bool { return named(w.spec().InitContainers, initName) >= 0 }

func exporting() []string { return []string{"sh", "-c", exportScript, "migrator"} }

func (w workload) exports() bool { return slices.Contains(w.main.Command, exportScript) }

// applies reports whether a new pod would apply its entries.
func (w workload) applies(layout Layout) bool {
	return w.hasInit() && (layout != Variables || w.exports())
}

// patchOp is one operation of a JSON patch.
type patchOp struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

const templatePath = "/spec/template/spec"

func appendOp(path string, length int, value any) patchOp {
	if length == 0 {
		return patchOp{"add", path, []any{value}}
	}
	return patchOp{"add", path + "/-", value}
}

func (w workload) mainPath() string { return fmt.Sprintf("%s/containers/%d", templatePath, w.index) }

func podName() object {
	return object{"name": podEnv, "valueFrom": object{"fieldRef": object{"fieldPath": "metadata.name"}}}
}

func secretMount() mount { return mount{Name: initName, MountPath: mountDir, ReadOnly: true} }

func secretVolume(set string) volume {
	return volume{"name": initName, "secret": object{"secretName": secretName(set), "optional": true}}
}

func secretName(setOrPod string) string { return "migrator-" + setOrPod }

// initContainer sees the same volumes as Kafka, so that commands can run in it while the pod is stopped.
func initContainer(main container, edits string) container {
	c := main
	c.Name, c.Command, c.Args, c.EnvFrom, c.Env = initName, []string{"sh", "-c", initScript, "migrator", edits}, nil, nil, []object{podName()}
	c.VolumeMounts = []mount{secretMount()}
	for _, m := range main.VolumeMounts {
		if m.SubPathExpr != "" { // it refers to the container's variables
			c.Env = append(slices.DeleteFunc(slices.Clone(main.Env), func(e object) bool { return e["name"] == podEnv }), podName())
		}
		if m.Name != initName {
			m.ReadOnly = m.ReadOnly && !slashpath.Within(edits, m.MountPath)
			c.VolumeMounts = append(c.VolumeMounts, m)
		}
	}
	return c
}

// additions returns the patch operations that add the StatefulSet's missing parts. With OnDelete,
// the changed template restarts no pod.
func (w workload) additions(layout Layout) []patchOp {
	var ops []patchOp
	if w.Spec.UpdateStrategy.Type != "OnDelete" {
		ops = append(ops, patchOp{"replace", "/spec/updateStrategy", object{"type": "OnDelete"}})
	}
	if w.spec().volume(initName) == nil {
		ops = append(ops, appendOp(templatePath+"/volumes", len(w.spec().Volumes), secretVolume(w.Metadata.Name)))
	}
	if !w.hasInit() {
		edits := ""
		if layout == InitFile {
			edits = w.properties
		}
		ops = append(ops, appendOp(templatePath+"/initContainers", len(w.spec().InitContainers), initContainer(w.main, edits)))
	}
	if layout != Variables && !w.bitnami() {
		return ops
	}
	variables := len(w.main.Env)
	if w.main.variable(podEnv) < 0 {
		ops = append(ops, appendOp(w.mainPath()+"/env", variables, podName()))
		variables++
	}
	if layout == InitFile && w.bashEnvIndex() < 0 {
		ops = append(ops, appendOp(w.mainPath()+"/env", variables, object{"name": bashEnv, "value": bashEnvFile}))
	}
	if w.mountIndex() < 0 {
		ops = append(ops, appendOp(w.mainPath()+"/volumeMounts", len(w.main.VolumeMounts), secretMount()))
	}
	if layout == Variables && !w.exports() {
		ops = append(ops, patchOp{"replace", w.mainPath() + "/command", append(exporting(), w.main.Command...)})
	}
	return ops
}

func (w workload) bashEnvIndex() int {
	return slices.IndexFunc(w.main.Env, func(e object) bool { return e["name"] == bashEnv && e["value"] == bashEnvFile })
}

func (w workload) mountIndex() int {
	return slices.IndexFunc(w.main.VolumeMounts, func(m mount) bool { return m.Name == initName })
}

// removals undo the additions. They leave OnDelete, so that they restart no pod either.
func (w workload) removals() []patchOp {
	var ops []patchOp
	remove := func(path string, index int) {
		if index >= 0 {
			ops = append(ops, patchOp{Op: "remove", Path: fmt.Sprintf("%s/%d", path, index)})
		}
	}
	remove(templatePath+"/volumes", slices.IndexFunc(w.spec().Volumes, func(v volume) bool { return v["name"] == initName }))
	remove(templatePath+"/initContainers", named(w.spec().InitContainers, initName))
	// The later variable goes first, because a removal shifts the indexes after it.
	remove(w.mainPath()+"/env", max(w.main.variable(podEnv), w.bashEnvIndex()))
	remove(w.mainPath()+"/env", min(w.main.variable(podEnv), w.bashEnvIndex()))
	remove(w.mainPath()+"/volumeMounts", w.mountIndex())
	if w.exports() {
		ops = append(ops, patchOp{"replace", w.mainPath() + "/command", w.main.Command[len(exporting()):]})
	}
	if len(ops) > 0 {
		ops = append(ops, patchOp{"replace", "/spec/updateStrategy", object{"type": "OnDelete"}})
	}
	return ops
}
