package sshlink

import "fmt"

// Hop is a host on the way to a node, with what the user's ssh_config adds to migrations.yaml.
type Hop struct {
	Way
	// Section gives another user of this host the same address, user and jump host.
	Section    string
	KnownHosts []string // the files
}

// Route returns the node's host and then its jump hosts.
func Route(w Way) (hops []Hop, err error) {
	for next := &w; next != nil && len(hops) <= maxJumps; {
		l, err := resolve(*next)
		if err != nil {
			return nil, err
		}
		section := fmt.Sprintf("Host %s\n  HostName %s\n  Port %s\n  User %s\n", next.Host, l.host, l.port, l.user)
		if l.alias != "" {
			section += "  HostKeyAlias " + l.alias + "\n"
		}
		if l.jump != nil {
			section += "  ProxyJump " + l.jump.Host + "\n"
		}
		hops, next = append(hops, Hop{*next, section, l.knownHosts}), l.jump
	}
	return hops, nil
}
