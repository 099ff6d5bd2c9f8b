package survey

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote"
	"migrator/internal/remote/kube"
)

// Namespace is the brokers that were found in a StatefulSet.
type Namespace struct {
	Connect string // their zookeeper.connect
	set     kube.Set
	login   chartLogin
	stores  []kube.Store
	brokers []podBroker
}

type podBroker struct {
	jvm
	access config.Pod
}

// InspectNamespace finds the StatefulSet whose pods run brokers in ZooKeeper mode. only names it if there are several.
func InspectNamespace(ctx context.Context, where config.Pod, only string) (Namespace, error) {
	sets, err := remote.NewPod(where, nil).Kube().Sets(ctx)
	if err != nil {
		return Namespace{}, fmt.Errorf("list the StatefulSets of the namespace %s: %w", where.Namespace, err)
	}
	var found []Namespace
	var names []string
	var causes error
	for _, set := range sets {
		if len(set.Pods) == 0 || only != "" && set.Name != only {
			continue
		}
		for _, container := range set.Containers {
			where.Name, where.Container = set.Pods[0], container
			b, err := brokerIn(ctx, where)
			if err == nil {
				found, names = append(found, Namespace{set: set, brokers: []podBroker{b}}), append(names, set.Name)
				break
			}
			causes = errors.Join(causes, err)
		}
	}
	switch len(found) {
	case 0:
		return Namespace{}, errors.Join(fmt.Errorf("no StatefulSet with a running ZooKeeper-mode broker was found in the namespace %s: check --namespace and --statefulset", where.Namespace), causes)
	case 1:
		return found[0].complete(ctx)
	}
	return Namespace{}, fmt.Errorf("several StatefulSets run brokers (%s): choose one with --statefulset", strings.Join(names, ", "))
}

func brokerIn(ctx context.Context, p config.Pod) (podBroker, error) {
	pod := remote.NewPod(p, nil)
	if runs, err := pod.Kube().Runs(ctx); err != nil || !runs {
		return podBroker{}, errors.Join(err, fmt.Errorf("%s/%s: the container is not running", p.Name, p.Container))
	}
	found, err := findNodes(ctx, looker{machine: pod})
	found = slices.DeleteFunc(found, func(k jvm) bool { return k.configs["process.roles"] != "" })
	if len(found) == 0 {
		return podBroker{}, errors.Join(err, fmt.Errorf("%s/%s: no broker in ZooKeeper mode is running", p.Name, p.Container))
	}
	p.Properties = found[0].node.Properties
	return podBroker{found[0], p}, nil
}

// complete inspects the other pods of the set.
func (n Namespace) complete(ctx context.Context) (Namespace, error) {
	first := n.brokers[0]
	n.brokers = append(n.brokers, make([]podBroker, len(n.set.Pods)-1)...)
	var group errgroup.Group
	group.SetLimit(machinesAtOnce)
	for i, name := range n.set.Pods[1:] {
		p := first.access
		p.Name, p.Properties = name, ""
		group.Go(func() (err error) {
			defer panics.Contain(ctx)
			n.brokers[i+1], err = brokerIn(ctx, p)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return n, fmt.Errorf("every pod of %s must be running: %w", n.set.Name, err)
	}
	pod := remote.NewPod(first.access, nil)
	n.brokers[0].cgroups = nil // the paths are those inside the container
	looker{machine: pod}.inspectNode(ctx, &n.brokers[0].jvm)
	file, err := pod.ReadFile(ctx, first.access.Properties)
	if err != nil {
		return n, err
	}
	configs, err := configgen.Values(file)
	if err != nil {
		return n, err
	}
	n.Connect = strings.TrimSpace(configs["zookeeper.connect"])
	return n, n.findLogin(ctx, pod.Kube(), configs)
}

// Describe adds the pods and the controllers' manifest to a cluster that was discovered through
// ZooKeeper. ownLogin is true if the discovery used the chart's credentials.
func (n Namespace) Describe(ctx context.Context, c *draft.Cluster, ownLogin bool) error {
	first := n.brokers[0]
	if c.Quorum != nil {
		return fmt.Errorf("a migration has already begun (%s), and init cannot describe existing controllers in Kubernetes: write migrations.yaml manually. See adopt.md and kubernetes.md in the manual", c.Quorum.Evidence)
	}
	if first.node.Starter == "" || first.node.Storage == "" {
		return fmt.Errorf("kafka-server-start and kafka-storage were not found next to Kafka's JARs in %s, and the controllers need both", first.access.Name)
	}
	pods := &draft.Pods{Access: first.access, Names: map[int32]string{}, Storage: first.node.Storage}
	n.describeLogin(c, pods, ownLogin)
	for i, b := range c.Brokers {
		at := slices.IndexFunc(n.brokers, func(p podBroker) bool { return p.id == b.ID && (p.clusterID == "" || p.clusterID == c.ID) })
		if at < 0 {
			return fmt.Errorf("broker %d is registered in ZooKeeper, but it is not a pod of %s: write migrations.yaml manually", b.ID, n.set.Name)
		}
		pods.Names[b.ID], c.Brokers[i].Node = n.brokers[at].access.Name, &first.node
		// A pod's address changes at each restart, but its name does not.
		if name := fmt.Sprintf("%s.%s.%s.svc", pods.Names[b.ID], n.set.Service, first.access.Namespace); net.ParseIP(b.Host) != nil {
			c.Brokers[i].Host = name
			for j, address := range c.Bootstrap {
				if host, port, _ := net.SplitHostPort(address); host == b.Host {
					c.Bootstrap[j] = net.JoinHostPort(name, port)
				}
			}
		}
	}
	const replicas = 3
	set := draft.ControllerSet{Name: strings.TrimSuffix(n.set.Name, "-broker") + "-kraft", Container: kube.ControllerContainer, LogDir: kube.ControllerLogDir}
	set.StoresSecret = kube.StoresSecret(set.Name)
	for i := range replicas {
		set.Files = append(set.Files, kube.ControllerFile(fmt.Sprintf("%s-%d", set.Name, i)))
	}
	_, port := draft.FreeListener(*c)
	var err error
	set.Manifest, err = remote.NewPod(first.access, nil).Kube().ControllerManifest(ctx, kube.Controllers{Name: set.Name, Replicas: replicas, Port: port, StartScript: first.node.Starter, Stores: n.stores,
		Agents: podAgents(first.node.Process.Options)})
	pods.Controllers, c.Pods = set, pods
	return err
}
