package kube

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/slashpath"
	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/monitoring"
)

// Agent is a metrics endpoint in a broker's JVM. A controller gets all of its options or none,
// because a part of them could open the port without its authentication.
type Agent struct {
	Kind      string // of facts.MetricsEndpoint
	Port      int
	Options   []string // with {host} for the pod's address
	Files     []string
	HasSecret bool
}

// monitoringScript precedes Kafka's start script. If the container had KAFKA_JMX_OPTS itself, each
// of Kafka's tools in it would fail on the ports. An agent that the image loads must not load twice.
const monitoringScript = `set -f
loaded="$KAFKA_JMX_OPTS $KAFKA_OPTS $EXTRA_ARGS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS"
for option in $MONITORING_OPTS; do
  case "${option%%:*} $loaded" in
    -javaagent*"${option%%=*}"*) ;;
    *) export KAFKA_JMX_OPTS="$KAFKA_JMX_OPTS $option" ;;
  esac
done
exec "$@"`

// podMonitoring is what the controllers' pods inherit. They have their own addresses, so they keep the brokers' ports.
type podMonitoring struct {
	options     []string
	mounts      []mount         // of the controller's container
	agentPorts  []containerPort // likewise
	installers  []container     // init containers that provide an agent's files
	sidecars    []any
	volumes     []volume
	scraped     []int
	annotations map[string]string
	notes       []string
}

func inheritMonitoring(w workload, brokers monitoredPod, agents []Agent) podMonitoring {
	var m podMonitoring
	for _, a := range agents {
		m.try(fmt.Sprintf("%s port %d", a.Kind, a.Port), func() error { return m.addAgent(w, a) })
	}
	for _, c := range brokers.exporters(w.main.Name) {
		m.try("sidecar "+c.Name, func() error { return m.addSidecar(w, c) })
	}
	if len(m.scraped) == 0 {
		return m
	}
	m.notes = append(m.notes, "the NetworkPolicy admits all pods to the JMX exporter. Narrow that rule to your Prometheus",
		"once the controllers are scraped, the sum of ActiveControllerCount is 2 until the plan load. Update that alert first: see "+monitoring.Page)
	if port := brokers.annotatedPort(); port == 0 || slices.Contains(m.scraped, port) {
		m.annotations = maps.Clone(brokers.Metadata.Annotations)
		maps.DeleteFunc(m.annotations, func(key, _ string) bool { return !strings.HasPrefix(key, scrapeAnnotations) })
	}
	return m
}

// try replaces a failed addition with a note. An addition only appends, so a copy undoes it.
func (m *podMonitoring) try(what string, add func() error) {
	before := *m
	if err := add(); err != nil {
		*m = before
		m.notes = append(m.notes, fmt.Sprintf("add the brokers' %s yourself, because %v", what, err))
	}
}

var errSecret = errors.New("it may contain a secret")

func (m *podMonitoring) addAgent(w workload, a Agent) error {
	if a.HasSecret {
		return errSecret
	}
	for _, file := range a.Files {
		if err := m.addFile(w, file); err != nil {
			return err
		}
	}
	m.options = append(m.options, a.Options...)
	if a.Kind == facts.JMXExporter {
		m.agentPorts = append(m.agentPorts, containerPort{metricsPortName(len(m.scraped)), a.Port})
		m.scraped = append(m.scraped, a.Port)
	} else {
		m.notes = append(m.notes, fmt.Sprintf("%s port %d can control the JVM, so the NetworkPolicy does not open it. Admit any collector outside the pod", a.Kind, a.Port))
	}
	return nil
}

func (m *podMonitoring) addFile(w workload, file string) error {
	from, mounted := w.mountOf(file)
	if !mounted && !slashpath.Within(file, scratchDir) {
		return nil // it is in the image
	}
	writtenAtRuntime := w.spec().volume(from.Name).is("emptyDir") && len(w.installersOf(from.Name)) == 0
	if !mounted || from.MountPath == scratchDir || writtenAtRuntime {
		return fmt.Errorf("the controllers would not have %s", file)
	}
	mounts, err := m.addVolumes(w, []mount{from})
	m.mounts = append(m.mounts, mounts...)
	if err != nil {
		return err
	}
	return m.addInstallers(w, from.Name)
}

// installersOf returns the init containers that may fill an emptyDir.
func (w workload) installersOf(name string) []container {
	return slices.DeleteFunc(slices.Clone(w.spec().InitContainers), func(c container) bool {
		writes := slices.ContainsFunc(c.VolumeMounts, func(m mount) bool { return m.Name == name && !m.ReadOnly })
		return !writes || c.Name == initName || c.RestartPolicy != "" || !w.spec().volume(name).is("emptyDir")
	})
}

func (m *podMonitoring) addInstallers(w workload, name string) error {
	for _, c := range w.installersOf(name) {
		if w.preparesBroker(c) {
			return fmt.Errorf("its files come from the init container %s, which also prepares the broker", c.Name)
		}
		c, err := m.copyContainer(w, c)
		if err != nil {
			return err
		}
		if named(m.installers, c.Name) < 0 {
			m.installers = append(m.installers, c)
		}
	}
	return nil
}

// preparesBroker reports whether a container has the volume with the broker's properties file.
func (w workload) preparesBroker(c container) bool {
	configs, ok := w.mountOf(w.properties)
	return ok && slices.ContainsFunc(c.VolumeMounts, func(m mount) bool { return m.Name == configs.Name })
}

func (m *podMonitoring) addSidecar(w workload, c portedContainer) (err error) {
	for _, from := range c.VolumeMounts {
		if from.MountPath == scratchDir { // charts share that volume among all containers
			continue
		}
		if err := m.addInstallers(w, from.Name); err != nil {
			return err
		}
	}
	c.container, err = m.copyContainer(w, c.container)
	c.RestartPolicy = "" // as an init container, its failure would keep the controller from starting
	m.sidecars = append(m.sidecars, c)
	if len(c.Ports) == 0 {
		m.notes = append(m.notes, "the sidecar "+c.Name+" declares no port. Add it there and to the NetworkPolicy")
	} else {
		m.scraped = append(m.scraped, c.Ports[0].Port)
	}
	return err
}

func (m *podMonitoring) copyContainer(w workload, c container) (_ container, err error) {
	words := slices.Concat(c.Command, c.Args)
	for _, e := range c.Env {
		if e["value"] != nil {
			words = append(words, fmt.Sprintf("%v=%v", e["name"], e["value"]))
		}
	}
	if slices.ContainsFunc(words, configgen.LooksSecret) {
		return c, errSecret
	}
	c.VolumeMounts, err = m.addVolumes(w, c.VolumeMounts)
	return c, err
}

// addVolumes copies the volumes of mounts, under names that the controller's own volumes do not have.
func (m *podMonitoring) addVolumes(w workload, mounts []mount) ([]mount, error) {
	var out []mount
	for _, from := range mounts {
		v := maps.Clone(w.spec().volume(from.Name))
		if !v.is("configMap", "secret", "projected", "downwardAPI", "image", "emptyDir") || from.SubPathExpr != "" {
			return nil, fmt.Errorf("the volume %s belongs to the broker", from.Name)
		}
		if source, ok := v["configMap"].(object); ok { // the chart may delete it, which must not keep the whole pod from starting
			source = maps.Clone(source)
			source["optional"], v["configMap"] = true, source
		}
		from.Name = "jmx-" + from.Name
		v["name"] = from.Name
		if (podSpec{Volumes: m.volumes}).volume(from.Name) == nil {
			m.volumes = append(m.volumes, v)
		}
		out = append(out, from)
	}
	return out, nil
}

// addTo returns the controller's container with the agents.
func (m podMonitoring) addTo(main container) portedContainer {
	if len(m.options) > 0 {
		main.Command = append([]string{"sh", "-c", monitoringScript, "sh"}, main.Command...)
		main.Env = append(slices.Clip(main.Env), object{"name": "POD_IP", "valueFrom": object{"fieldRef": object{"fieldPath": "status.podIP"}}},
			object{"name": "MONITORING_OPTS", "value": strings.ReplaceAll(strings.Join(m.options, " "), "{host}", "$(POD_IP)")})
	}
	for _, added := range m.mounts {
		if !slices.ContainsFunc(main.VolumeMounts, func(own mount) bool { return own.MountPath == added.MountPath }) {
			main.VolumeMounts = append(main.VolumeMounts, added)
		}
	}
	return portedContainer{main, m.agentPorts}
}

func (m podMonitoring) podMetadata(labels object) object {
	if len(m.annotations) == 0 {
		return object{"labels": labels}
	}
	return object{"labels": labels, "annotations": m.annotations}
}

func metricsPortName(index int) string {
	return strings.TrimSuffix(fmt.Sprint("metrics-", index), "-0")
}

func (m podMonitoring) servicePorts() (out []object) {
	for i, port := range m.scraped {
		out = append(out, object{"name": metricsPortName(i), "port": port})
	}
	return out
}

func (m podMonitoring) ingress() (out []object) {
	for _, port := range m.scraped {
		out = append(out, object{"ports": []object{{"port": port}}, "from": []object{{"namespaceSelector": object{}}}})
	}
	return out
}

func (m podMonitoring) comments() (text string) {
	for _, note := range m.notes {
		text += "# CHECK: " + sanitize.Cause(note) + ".\n"
	}
	return text
}
