package cluster

// ACL allows a principal one operation from any host.
type ACL struct {
	Principal, Operation string
	Resource             string // its type, as Kafka spells it in ZooKeeper
	Name                 string
	Prefixed             bool
}
