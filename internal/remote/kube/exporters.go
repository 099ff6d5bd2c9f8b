package kube

import (
	"context"
	"slices"
	"strconv"
	"strings"
)

// portedContainer is separate from container, because other copies of a container must not have its ports.
type portedContainer struct {
	container
	Ports []containerPort `json:"ports,omitempty"`
}

type containerPort struct {
	Name string `json:"name,omitempty"`
	Port int    `json:"containerPort"`
}

// monitoredPod is the part of a pod, or of a pod template, that shows how Prometheus scrapes it.
type monitoredPod struct {
	Metadata metadata
	Spec     struct{ Containers, InitContainers []portedContainer }
}

const scrapeAnnotations = "prometheus.io/"

// annotatedPort is 0 if the annotations name no port.
func (p monitoredPod) annotatedPort() int {
	port, _ := strconv.Atoi(p.Metadata.Annotations[scrapeAnnotations+"port"])
	return port
}

// exporters returns the JMX exporter sidecars, each with at most one port. Other exporters, such
// as those for consumer lag, need a broker.
func (p monitoredPod) exporters(kafka string) []portedContainer {
	native := slices.DeleteFunc(slices.Clone(p.Spec.InitContainers), func(c portedContainer) bool { return c.RestartPolicy == "" })
	var out []portedContainer
	for _, c := range slices.Concat(p.Spec.Containers, native) {
		text := strings.ToLower(strings.Join(slices.Concat([]string{c.Name, c.Image}, c.Command, c.Args), " "))
		isExporter := strings.Contains(text, "jmx") && (strings.Contains(text, "exporter") || strings.Contains(text, "prometheus"))
		if c.Name == kafka || !isExporter {
			continue
		}
		if port := p.annotatedPort(); port > 0 {
			c.Ports = append(slices.Clip(c.Ports), containerPort{Port: port})
		}
		c.Ports = c.Ports[:min(1, len(c.Ports))]
		out = append(out, c)
	}
	return out
}

// ExporterPorts returns the ports of the pod's JMX exporter sidecars.
func (n *Node) ExporterPorts(ctx context.Context) ([]int, error) {
	var p monitoredPod
	if err := n.api.get(ctx, n.core("pods", n.Name), &p); err != nil {
		return nil, err
	}
	var out []int
	for _, c := range p.exporters(n.Container) {
		for _, port := range c.Ports {
			out = append(out, port.Port)
		}
	}
	return out, nil
}
