package configgen

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
)

// A node discovers the controllers through one of these configs.
const (
	votersKey    = "controller.quorum.voters"
	bootstrapKey = "controller.quorum.bootstrap.servers"
)

var voterPattern = regexp.MustCompile(`^(\d{1,10})@(?:\w+://)?\[?([\w.:%-]+?)\]?:(\d{1,5})$`)

// List returns the entries of a comma-separated config.
func (d *Document) List(key string) []string {
	value, _ := d.Value(key)
	return list(value)
}

// StaticVoters parses controller.quorum.voters. It returns nil if the config is unset.
func StaticVoters(doc *Document) ([]cluster.Node, error) {
	var out []cluster.Node
	for _, entry := range doc.List(votersKey) {
		m := voterPattern.FindStringSubmatch(entry)
		if m == nil {
			return nil, fmt.Errorf("%s has %q: write each voter as id@host:port", votersKey, bounded(entry))
		}
		id, err := strconv.ParseInt(m[1], 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%s has %s, which is not a node ID", votersKey, m[1])
		}
		port, _ := strconv.Atoi(m[3]) // voterPattern matches only digits
		out = append(out, cluster.Node{ID: int32(id), Role: cluster.Controller, Host: m[2], Port: port})
	}
	return out, nil
}

// ListsVoters reports whether doc lists controller n as a voter or as a bootstrap server.
func ListsVoters(doc *Document, n cluster.Node) bool {
	return slices.ContainsFunc(slices.Concat(doc.List(votersKey), doc.List(bootstrapKey)), func(entry string) bool {
		return strings.EqualFold(entry, HostPort(n)) || strings.EqualFold(entry, voters([]cluster.Node{n}))
	})
}

// Bootstraps reports whether file is configured for a dynamic quorum.
func Bootstraps(file []byte) bool {
	doc, err := Parse(file)
	return err == nil && len(doc.List(bootstrapKey)) > 0
}

// WithVoters returns file with its list of controllers replaced by nodes.
func WithVoters(file []byte, nodes []cluster.Node, dynamic bool) ([]byte, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	key, value, other := votersKey, voters(nodes), bootstrapKey
	if dynamic {
		key, value, other = bootstrapKey, bootstrapServers(nodes), votersKey
	}
	if _, err := doc.Remove(other); err != nil {
		return nil, err
	}
	if err := doc.put(key, value); err != nil {
		return nil, err
	}
	return doc.Bytes(), nil
}

func (d *Document) put(key, value string) error {
	if _, present := d.Value(key); present {
		return d.Set(key, value)
	}
	return d.Append(key, value)
}

// Sibling derives a new controller's file from that of an existing controller. It replaces the ID,
// address and directories, and then applies the extra configs.
func Sibling(file []byte, n cluster.Node, dirs []string, extra []Setting) ([]byte, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	listeners := doc.List("listeners")
	if len(listeners) != 1 {
		return nil, errors.New("the other controllers have multiple listeners, so their addresses cannot be derived")
	}
	name, address, _ := strings.Cut(listeners[0], "://")
	bound := HostPort(n)
	if host := address[:max(0, strings.LastIndex(address, ":"))]; slices.Contains([]string{"", "0.0.0.0", "[::]"}, host) {
		bound = fmt.Sprintf("%s:%d", host, n.Port)
	}
	own := []Setting{{"node.id", fmt.Sprint(n.ID)}, {"broker.id", fmt.Sprint(n.ID)}, {"listeners", name + "://" + bound}, {"advertised.listeners", name + "://" + HostPort(n)}}
	if len(dirs) > 0 {
		own = append(own, Setting{"log.dirs", strings.Join(dirs, ",")}, Setting{"log.dir", dirs[0]}, Setting{"metadata.log.dir", dirs[0]})
	}
	own = slices.DeleteFunc(own, func(s Setting) bool { _, present := doc.Value(s.Key); return !present })
	for _, s := range append(own, extra...) {
		if err := doc.put(s.Key, s.Value); err != nil {
			return nil, err
		}
	}
	return doc.Bytes(), nil
}
