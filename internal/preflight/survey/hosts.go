package survey

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote"
	"migrator/internal/remote/sshlink"
)

// InspectTimeout is how long looking at all machines may take.
const InspectTimeout = 3 * time.Minute

// visit is what was found on one machine.
type visit struct {
	found []jvm
	place draft.Place
	err   error
}

// InspectHosts looks for the cluster's brokers on this machine and, where login is not nil,
// by ssh on theirs; there also for units of controllers where ZooKeeper runs. It
// changes nothing anywhere. A login that leads to no broker is an error.
func InspectHosts(ctx context.Context, c *draft.Cluster, login *config.SSH) error {
	here := visitTo(ctx, config.Access{Kind: config.Local}, nil)
	for i := range c.Brokers {
		c.Brokers[i].Unseen = "it is not running on this host"
		if here.err != nil {
			c.Brokers[i].Unseen = "on this host: " + here.err.Error()
		}
	}
	meet(c, here, "")
	if login == nil {
		return nil
	}
	visits := visitAll(ctx, *c, *login)
	c.Places = map[string]draft.Place{}
	for host, v := range visits {
		meet(c, v, host)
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
	if strange := strangers(visits); len(strange) > 0 {
		return fmt.Errorf("the SSH host keys of %s are unknown, so no command was sent and no file was written. Fetch the keys, compare each with the output of ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub on the host's console, and run init again: ssh-keyscan %s >> ~/.ssh/known_hosts",
			strings.Join(strange, ", "), strings.Join(strange, " "))
	}
	return fmt.Errorf("no file was written, because no broker could be inspected over SSH:\n%sCorrect --ssh and --key, or omit them and complete the file manually", Unseen(*c))
}

// Unseen says of which brokers nobody saw the process, a line for each cause.
func Unseen(c draft.Cluster) string {
	causes := map[string][]string{}
	for _, b := range c.Brokers {
		if b.Node == nil {
			causes[b.Unseen] = append(causes[b.Unseen], fmt.Sprint(b.ID))
		}
	}
	var out strings.Builder
	for _, cause := range slices.Sorted(maps.Keys(causes)) {
		fmt.Fprintf(&out, "broker %s could not be inspected: %s\n", strings.Join(causes[cause], ", "), sanitize.Cause(cause))
	}
	return out.String()
}

// strangers are hosts whose key is known to nobody here; one that has another key than
// it should is none.
func strangers(visits map[string]visit) []string {
	var out []string
	for host, v := range visits {
		var key *sshlink.HostKeyError
		if errors.As(v.err, &key) && len(key.Known) == 0 {
			out = append(out, host)
		}
	}
	slices.Sort(out)
	return out
}

func visitAll(ctx context.Context, c draft.Cluster, login config.SSH) map[string]visit {
	visits := map[string]visit{}
	turns := make(chan struct{}, machinesAtOnce)
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, host := range hosts(c) {
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(turns, func() {
				v := visitTo(ctx, config.Access{Kind: config.OverSSH, Host: host, SSH: login}, c.Servers)
				mu.Lock()
				defer mu.Unlock()
				visits[host] = v
			})
		})
	}
	wg.Wait()
	return visits
}

// hosts are the machines of the brokers and of ZooKeeper.
func hosts(c draft.Cluster) []string {
	out := slices.Clone(c.Servers)
	for _, b := range c.Brokers {
		out = append(out, b.Host)
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(h string) bool { return !config.ValidHost(h) })
}

// meet gives each broker the process that is its own. Two clusters on one machine may
// both have a broker 1.
func meet(c *draft.Cluster, v visit, host string) {
	for i, b := range c.Brokers {
		at := slices.IndexFunc(v.found, func(k jvm) bool { return k.id == b.ID && k.cluster == c.ID })
		if at < 0 {
			at = slices.IndexFunc(v.found, func(k jvm) bool { return k.id == b.ID && k.cluster == "" })
		}
		switch {
		case at >= 0 && (host == "" || b.Host == host):
			n := v.found[at].node
			c.Brokers[i].Node = &n
		case host == "" || b.Host != host || b.Node != nil:
		case v.err != nil:
			// One cause for many hosts is told once.
			c.Brokers[i].Unseen = strings.ReplaceAll(v.err.Error(), "@"+host, "@HOST")
		default:
			c.Brokers[i].Unseen = "no broker with this ID is running on that host"
		}
	}
}

// visitTo looks around on one machine.
func visitTo(ctx context.Context, access config.Access, servers []string) visit {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	access, sudo, err := asRoot(ctx, access)
	if err != nil {
		return visit{err: err}
	}
	machine, err := remote.Open(access)
	if err != nil {
		return visit{err: err}
	}
	l := looker{machine: machine}
	found, err := brokersOn(ctx, l)
	for i := range found {
		found[i].node.Access, found[i].node.Sudo = access, sudo
		l.detail(ctx, &found[i])
	}
	typed := map[string]int{}
	for _, k := range found {
		typed[k.node.Typed]++
	}
	for i, k := range found {
		if typed[k.node.Typed] > 1 && !path.IsAbs(k.node.Typed) {
			found[i].node.Typed = "" // a signal to one would end the other
		}
	}
	v := visit{found: found, err: err}
	if slices.Contains(servers, access.Host) {
		v.place.Unit = l.controllerUnit(ctx)
	}
	return v
}

// asRoot finds out whether whoever asks is root or may be, which files and units of
// others need. Over ssh everything then goes through sudo, as migrations.yaml says.
func asRoot(ctx context.Context, access config.Access) (config.Access, bool, error) {
	machine, err := remote.Open(access)
	if err != nil {
		return access, false, err
	}
	l := looker{machine: machine}
	id, _, err := l.output(ctx, []string{"id", "-u"}, 0)
	var absent *remote.NotStartedError
	if errors.As(err, &absent) {
		err = absent.Err
	}
	if err != nil || strings.TrimSpace(id) == "0" {
		return access, false, err
	}
	if r, err := machine.Run(ctx, []string{"sudo", "-n", "true"}); err != nil || r.Exit != 0 {
		return access, false, nil // what it sees without may be enough
	}
	if !access.IsLocal() {
		access.SSH.Become = []string{"sudo", "-n"}
		return access, false, nil
	}
	return access, true, nil
}

// controllerUnit is a unit that is made for a controller and does not run yet.
func (l looker) controllerUnit(ctx context.Context) draft.Unit {
	text, _, err := l.output(ctx, []string{"systemctl", "list-unit-files", "--no-legend", "--no-pager", "--type=service", "*kafka*", "*kraft*", "*controller*"}, 1)
	if err != nil {
		return draft.Unit{}
	}
	for line := range strings.Lines(text) {
		name, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name == "" || strings.Contains(name, "@") {
			continue
		}
		if u := l.unit(ctx, name); strings.Contains(strings.ToLower(name), "controller") || strings.Contains(u.Text, "controller.properties") {
			return u
		}
	}
	return draft.Unit{}
}
