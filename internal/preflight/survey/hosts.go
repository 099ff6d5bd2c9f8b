package survey

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote"
	"migrator/internal/remote/sshlink"
)

// InspectTimeout limits the inspection of a namespace. Each host has its own limit, however many there are.
const InspectTimeout = 3 * time.Minute

// hostResult is the result of inspecting one host.
type hostResult struct {
	found []jvm
	ports []int
	place draft.Place
	err   error
}

// localHost is the key of the local host among the results.
const localHost = ""

// InspectHosts finds the cluster's brokers and existing controllers on the local host. If login is
// not nil, it also inspects the hosts of the brokers, controllers and ZooKeeper servers over SSH. It
// changes nothing. It returns an error if login is set and no broker is found.
func InspectHosts(ctx context.Context, c *draft.Cluster, login *config.SSH) error {
	local := inspectHost(ctx, config.Access{Kind: config.Local}, *c)
	results := map[string]hostResult{localHost: local}
	inspectRemoteHosts(ctx, *c, login, results)
	if login != nil {
		useClientHosts(c, func(host string) bool { return results[host].err == nil || len(results[host].found) > 0 })
		inspectRemoteHosts(ctx, *c, login, results)
	}
	if readQuorum(c, results); c.Quorum != nil {
		queryVoters(ctx, c)
		inspectRemoteHosts(ctx, *c, login, results) // the controllers that have just become known
		matchControllers(c, results)
	}
	delete(results, localHost)
	for i := range c.Brokers {
		c.Brokers[i].Unseen = "it is not running on this host"
		if local.err != nil {
			c.Brokers[i].Unseen = "on this host: " + local.err.Error()
		}
	}
	matchBrokers(c, local, localHost)
	if slices.ContainsFunc(c.Brokers, func(b draft.Broker) bool { return b.Node != nil }) {
		c.UsedPorts = local.ports
	}
	if login == nil {
		return nil
	}
	c.Places = map[string]draft.Place{}
	for host, v := range results {
		matchBrokers(c, v, host)
		c.UsedPorts = append(c.UsedPorts, v.ports...)
		if v.err != nil {
			v.place.Why = strings.ReplaceAll(v.err.Error(), "@"+host, "@HOST")
		}
		if slices.Contains(c.Servers, host) {
			c.Places[host] = v.place
		}
	}
	if slices.ContainsFunc(c.Brokers, func(b draft.Broker) bool { return b.Node != nil }) {
		return nil
	}
	if unknown := hostsWithUnknownKeys(results); len(unknown) > 0 {
		return fmt.Errorf("the SSH host keys of %s are unknown, so no command was sent and no file was written. Fetch the keys, compare each with the output of ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub on the host's console, and run init again: %s",
			strings.Join(unknown, ", "), cmdline.New("ssh-keyscan").Args(unknown...).With(">> ~/.ssh/known_hosts"))
	}
	return fmt.Errorf("no file was written, because no broker could be inspected over SSH:\n%sCorrect --ssh and --key, or omit them and complete the file manually", Unseen(*c))
}

// Unseen lists the nodes that could not be inspected, with one line for each role and cause.
func Unseen(c draft.Cluster) string {
	return unseenNodes("broker", c.Brokers) + unseenNodes("controller", c.ExistingControllers())
}

func unseenNodes(role string, list []draft.Broker) string {
	causes := map[string][]string{}
	for _, b := range list {
		name := fmt.Sprint(b.ID)
		if b.ID == draft.UnknownID {
			name = sanitize.Line(b.Host)
		}
		if b.Node == nil {
			causes[b.Unseen] = append(causes[b.Unseen], name)
		}
	}
	var out strings.Builder
	for _, cause := range slices.Sorted(maps.Keys(causes)) {
		fmt.Fprintf(&out, "%s %s could not be inspected: %s\n", role, strings.Join(causes[cause], ", "), sanitize.Cause(cause))
	}
	return out.String()
}

// hostsWithUnknownKeys returns the hosts that have no known SSH host key. It excludes hosts whose
// key does not match the known one.
func hostsWithUnknownKeys(results map[string]hostResult) []string {
	var out []string
	for host, v := range results {
		var key *sshlink.HostKeyError
		if errors.As(v.err, &key) && len(key.Known) == 0 {
			out = append(out, host)
		}
	}
	slices.Sort(out)
	return out
}

// inspectRemoteHosts adds the cluster's hosts that are not yet in results.
func inspectRemoteHosts(ctx context.Context, c draft.Cluster, login *config.SSH, results map[string]hostResult) {
	if login == nil {
		return
	}
	hosts := slices.DeleteFunc(clusterHosts(c), func(host string) bool { _, done := results[host]; return done })
	found := mapAtOnce(ctx, hosts, machinesAtOnce, func(host string) hostResult {
		return inspectHost(ctx, config.Access{Kind: config.OverSSH, Host: host, SSH: *login}, c)
	})
	for i, host := range hosts {
		results[host] = found[i]
	}
}

// clusterHosts returns the hosts of the brokers, controllers and ZooKeeper servers.
func clusterHosts(c draft.Cluster) []string {
	out := slices.Clone(c.Servers)
	for _, b := range slices.Concat(c.Brokers, c.ExistingControllers()) {
		out = append(out, b.Host)
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(h string) bool { return !config.ValidHost(h) })
}

// matchBrokers assigns the discovered processes to brokers. It also compares the cluster ID,
// because two clusters on one host may use the same broker ID.
func matchBrokers(c *draft.Cluster, v hostResult, host string) {
	for i, b := range c.Brokers {
		at := slices.IndexFunc(v.found, func(k jvm) bool { return !k.node.Controller && k.id == b.ID && k.clusterID == c.ID })
		if at < 0 {
			at = slices.IndexFunc(v.found, func(k jvm) bool { return !k.node.Controller && k.id == b.ID && k.clusterID == "" })
		}
		switch {
		case at >= 0 && (host == "" || b.Host == host):
			n := v.found[at].node
			c.Brokers[i].Node = &n
		case host == "" || b.Host != host || b.Node != nil:
		case v.err != nil:
			// Mask the hostname so that identical errors are reported once.
			c.Brokers[i].Unseen = strings.ReplaceAll(v.err.Error(), "@"+host, "@HOST")
		default:
			c.Brokers[i].Unseen = "no broker with this ID is running on that host"
		}
	}
}

// inspectHost finds the Kafka nodes and any controller unit on one host.
func inspectHost(ctx context.Context, access config.Access, c draft.Cluster) hostResult {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	access, sudo, err := detectSudo(ctx, access)
	if err != nil {
		return hostResult{err: err}
	}
	conn, err := remote.Open(access)
	if err != nil {
		return hostResult{err: err}
	}
	l := looker{machine: conn}
	found, err := findNodes(ctx, l)
	found = append(found, l.findStoppedControllers(ctx, c, found)...)
	for i := range found {
		found[i].node.Access, found[i].node.Sudo = access, sudo
		if found[i].pid != "" {
			l.inspectNode(ctx, &found[i])
			l.readCredentials(ctx, &found[i])
		}
	}
	pathCounts := map[string]int{}
	for _, k := range found {
		pathCounts[k.node.Typed]++
	}
	for i, k := range found {
		if pathCounts[k.node.Typed] > 1 && !path.IsAbs(k.node.Typed) {
			found[i].node.Typed = "" // a signal for one broker would also stop the other
		}
	}
	v := hostResult{found: found, ports: l.listeningPorts(ctx, ""), err: err}
	if slices.Contains(c.Servers, access.Host) {
		v.place.Unit, v.place.ZooKeeper, v.place.Access = l.findControllerUnit(ctx), l.findZooKeeperUnit(ctx), access
	}
	return v
}

// detectSudo checks whether the login user is root or can use sudo, which the files and units of
// other users require. Over SSH, it adds sudo to the access method, so that every command uses it.
func detectSudo(ctx context.Context, access config.Access) (config.Access, bool, error) {
	conn, err := remote.Open(access)
	if err != nil {
		return access, false, err
	}
	l := looker{machine: conn}
	id, _, err := l.output(ctx, []string{"id", "-u"}, 0)
	var notStarted *remote.NotStartedError
	if errors.As(err, &notStarted) {
		err = notStarted.Err
	}
	if err != nil || strings.TrimSpace(id) == "0" {
		return access, false, err
	}
	if r, err := conn.Run(ctx, []string{"sudo", "-n", "true"}); err != nil || r.Exit != 0 {
		return access, false, nil // unprivileged access may be enough
	}
	if !access.IsLocal() {
		access.SSH.Become = []string{"sudo", "-n"}
		return access, false, nil
	}
	return access, true, nil
}

// findControllerUnit returns an installed unit that is intended for a controller.
func (l looker) findControllerUnit(ctx context.Context) draft.Unit {
	for _, name := range l.listUnits(ctx, "list-unit-files") {
		if strings.Contains(name, "@") {
			continue
		}
		if u := l.readUnit(ctx, name); strings.Contains(strings.ToLower(name), "controller") || strings.Contains(u.Text, "controller.properties") {
			return u
		}
	}
	return draft.Unit{}
}
