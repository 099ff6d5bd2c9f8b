package survey

import "testing"

func TestContainerInfo_MapsPathsThroughTheDeepestMount(t *testing.T) {
	c := containerInfo{Mounts: []mount{
		{Source: "/disk1", Destination: "/kafka/data"},
		{Source: "/srv/kafka", Destination: "/kafka/"},
		{Source: "/disk2", Destination: "/data"},
		{Source: "/etc/broker.properties", Destination: "/kafka/single.properties"},
	}}
	for inside, want := range map[string]string{
		"/data":        "/disk2",
		"/data/":       "/disk2",
		"/data/logs":   "/disk2/logs",
		"/data2":       "",
		"/kafka/data":  "/disk1",
		"/kafka/data2": "/srv/kafka/data2",
	} {
		if got := c.hostPath(inside); got != want {
			t.Errorf("hostPath(%q) = %q, want %q", inside, got, want)
		}
	}
	for inside, want := range map[string]string{
		"/kafka/server.properties": "/srv/kafka/server.properties",
		"/kafka/single.properties": "",
		"/opt/server.properties":   "",
	} {
		if got := c.hostProperties(inside); got != want {
			t.Errorf("hostProperties(%q) = %q, want %q", inside, got, want)
		}
	}
}
