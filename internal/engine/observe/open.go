package observe

import (
	"migrator/internal/config"
	"migrator/internal/remote/connect"
)

// open makes the real readers. None of them connects before it is asked.
func open(m config.Migration) (sources, error) {
	brokers, err := connect.Brokers(m.Kafka)
	if err != nil {
		return sources{}, err
	}
	controllers, err := connect.Controllers(m)
	if err != nil {
		brokers.Close()
		return sources{}, err
	}
	zk, err := connect.Reader(m.ZooKeeper, zkSession)
	if err != nil {
		brokers.Close()
		controllers.Close()
		return sources{}, err
	}
	return sources{
		zk:          openZooKeeper(zk, m.Kafka.Protocol()),
		brokers:     openBrokers(brokers),
		controllers: openControllers(controllers),
		nodes:       openNodes(),
		close: func() error {
			brokers.Close()
			controllers.Close()
			zk.Close()
			return nil
		},
	}, nil
}
