package quorumread

import (
	"context"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote/connect"
)

// BootstrapLists returns the controller addresses that each running broker was started
// with. Its file may be newer. A broker that does not answer is left out.
func (r *Reader) BootstrapLists(ctx context.Context) map[int32][]string {
	brokers, err := connect.Brokers(r.cluster.Kafka)
	if err != nil {
		return nil
	}
	defer brokers.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	metadata, err := brokers.Metadata(ctx)
	if err != nil {
		return nil
	}
	found := make([][]string, len(metadata.Brokers))
	forEachParallel(metadata.Brokers, func(i int, b facts.MetadataBroker) {
		settings, _ := brokers.Settings(ctx, b.Host, b.Port, b.ID) // none after an error
		found[i] = configgen.BootstrapAddresses(func(key string) (string, bool) {
			for _, s := range settings {
				if s.Name == key {
					return s.Value, true
				}
			}
			return "", false
		})
	})
	lists := map[int32][]string{}
	for i, b := range metadata.Brokers {
		if len(found[i]) > 0 {
			lists[b.ID] = found[i]
		}
	}
	return lists
}
