package remote

import (
	"fmt"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// Open gives the node that an access describes.
func Open(access config.Access) (Node, error) {
	open, ok := openers[access.Kind]
	if !ok {
		return nil, fmt.Errorf("unknown access kind %q: use %s", access.Kind, config.AccessKindList())
	}
	return open(access)
}

// openers has one for each of config.Kinds.
var openers = map[string]func(config.Access) (Node, error){
	config.Local:   func(config.Access) (Node, error) { return &Local{Redact: secrets.Redact}, nil },
	config.OverSSH: func(a config.Access) (Node, error) { return NewSSH(a), nil },
	config.Wrapper: func(a config.Access) (Node, error) {
		if len(a.Argv) == 0 {
			return nil, errNoPrefix
		}
		return NewWrapper(a.Argv, secrets.Redact), nil
	},
	config.Kubernetes: func(a config.Access) (Node, error) { return NewPod(a.Pod, secrets.Redact), nil },
	config.Manual:     func(a config.Access) (Node, error) { return NewManual(a.Files), nil },
}
