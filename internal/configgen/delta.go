package configgen

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Delta is how the configs of one file differ from those of another. It contains secrets.
type Delta struct {
	Set     map[string]string // new keys, and keys with a new value
	Removed []string          // sorted
}

// Values are the configs of a file, as Kafka reads them.
func Values(file []byte) (map[string]string, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	out := map[string]string{}
	for _, key := range doc.Keys() {
		out[key], _ = doc.Value(key)
	}
	return out, nil
}

// DeltaOf compares two files. A file that does not exist is empty.
func DeltaOf(before, after []byte) (Delta, error) {
	was, err := Values(before)
	if err != nil {
		return Delta{}, err
	}
	now, err := Values(after)
	if err != nil {
		return Delta{}, err
	}
	d := Delta{Set: map[string]string{}, Removed: []string{}}
	for key, value := range now {
		if old, there := was[key]; !there || old != value {
			d.Set[key] = value
		}
	}
	for _, key := range slices.Sorted(maps.Keys(was)) {
		if _, there := now[key]; !there {
			d.Removed = append(d.Removed, key)
		}
	}
	return d, nil
}

// Keys are all that the delta sets or removes, sorted.
func (d Delta) Keys() []string {
	return slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(d.Removed), maps.Keys(d.Set))))
}

// StandardKeys are the keys that Kafka defines. Only these may be shown, because a stray line can be
// part of a password.
func (d Delta) StandardKeys() []string {
	return slices.DeleteFunc(d.Keys(), func(key string) bool { _, known := Standard(key, ""); return !known })
}

// Lines are the configs that the delta sets, as lines of a properties file.
func (d Delta) Lines() string {
	var b strings.Builder
	for _, key := range slices.Sorted(maps.Keys(d.Set)) {
		b.WriteString(escapeKey(key) + "=" + escapeValue(d.Set[key], false) + "\n")
	}
	return b.String()
}

// Apply edits a file in place, so that its other lines and comments stay.
func (d Delta) Apply(file []byte) ([]byte, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	for _, key := range d.Keys() {
		if value, set := d.Set[key]; set {
			err = doc.put(key, value)
		} else {
			_, err = doc.Remove(key)
		}
		if err != nil {
			return nil, err
		}
	}
	return doc.Bytes(), nil
}

// ModeKey reports whether a key is one that a change of mode adds or removes.
func ModeKey(key string) bool {
	return strings.HasPrefix(key, "zookeeper.") || slices.Contains([]string{"process.roles", "controller.quorum.voters",
		"controller.quorum.bootstrap.servers", "controller.listener.names", "inter.broker.protocol.version", "control.plane.listener.name"}, key)
}

// These names stand for the addresses of a pod and of its host in the listeners of its file.
const (
	PodIP  = "pod-ip"
	HostIP = "host-ip"
)

var addressInListener = regexp.MustCompile(`://(\d{1,3}(\.\d{1,3}){3}|\[[0-9A-Fa-f:.]+\]|` + PodIP + `|` + HostIP + `):`)

// Moved reports whether two values of a listener config differ only in IP addresses,
// as they do after a pod has been created again.
func Moved(key, a, b string) bool {
	mask := func(value string) string { return addressInListener.ReplaceAllString(value, "://IP:") }
	return (key == "listeners" || key == "advertised.listeners") && Alike(mask(a), mask(b))
}
