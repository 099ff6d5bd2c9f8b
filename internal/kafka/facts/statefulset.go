package facts

// StatefulSet contains the facts that preflight needs about a pod's StatefulSet.
type StatefulSet struct {
	Pods         []string
	Generation   int64    // changes with its spec
	GraceSeconds int64    // that an evicted pod has to shut down
	Ordered      bool     // a pod is created only when all pods before it are ready
	Unsupported  string   // why migrator cannot change its configs; empty if it can
	Ephemeral    []string // log directories that are deleted with the pod
	Owners       []Owner
}

// Owner is a tool that applies its own version of a StatefulSet.
type Owner struct {
	Kind      OwnerKind
	Name      string
	Automatic bool // it is known to do so without an operator's command
}

// OwnerKind names the tool.
type OwnerKind string

// The kinds of owners.
const (
	Helm     OwnerKind = "the Helm release"
	ArgoCD   OwnerKind = "the Argo CD Application"
	Flux     OwnerKind = "the Flux resource"
	Operator OwnerKind = "an operator, through"
)
