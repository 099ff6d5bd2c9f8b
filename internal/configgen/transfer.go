package configgen

import (
	"fmt"
	"regexp"

	"migrator/internal/kafka/cluster"
)

// Transfer applies the change between two files of one broker to the file of another. The changed
// values get the ID, the host and the rack of that broker.
func Transfer(from cluster.Node, before, after []byte, to cluster.Node, file []byte) ([]byte, error) {
	d, err := DeltaOf(before, after)
	if err != nil {
		return nil, err
	}
	host := regexp.MustCompile(`\b` + regexp.QuoteMeta(from.Host) + `\b`)
	for key, value := range d.Set {
		switch {
		case key == "broker.id" || key == "node.id":
			d.Set[key] = fmt.Sprint(to.ID)
		case key == "broker.rack" && to.Rack != "":
			d.Set[key] = to.Rack
		case key == "listeners" || key == "advertised.listeners": // elsewhere, the host may be that of a ZooKeeper server
			d.Set[key] = host.ReplaceAllLiteralString(value, to.Host)
		}
	}
	return d.Apply(file)
}
