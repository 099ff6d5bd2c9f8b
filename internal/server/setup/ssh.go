package setup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/remote"
	"migrator/internal/remote/sshlink"
)

const (
	sshDir         = homeDir + "/.ssh"
	keyFile        = sshDir + "/id_ed25519"
	knownHostsFile = sshDir + "/known_hosts"

	keyScript = `umask 077; mkdir -p "${1%/*}" && { [ -f "$1" ] || ssh-keygen -q -t ed25519 -N '' -C migrator -f "$1"; }`
	// Both scripts begin with a line break, which the last line of a file may lack.
	mergeScript     = `umask 077; touch "$1" && { echo; grep -vxFf "$1"; } >> "$1" || [ $? = 1 ]`
	authorizeScript = `umask 077; mkdir -p ~/.ssh && { grep -qsF "$1" ~/.ssh/authorized_keys || printf '\n%s\n' "$1" >> ~/.ssh/authorized_keys; }`
	// sectionScript keeps an existing section, which an operator may have edited.
	sectionScript = `umask 077; file=$1; shift
for section; do grep -qsxF "$(echo "$section" | head -n 1)" "$file" || printf '\n%s' "$section" >> "$file" || exit; done`
)

// sshHops returns each login on the way to a node or a ZooKeeper server once.
func sshHops(file config.File) (hops []sshlink.Hop, err error) {
	seen := map[string]bool{}
	for _, m := range slices.Concat(file.Migrations, file.Quorums) {
		for _, n := range slices.Concat(m.Nodes, m.ZooKeeper.Retire.Servers) {
			if !n.Access.IsSSH() {
				continue
			}
			route, err := sshlink.Route(sshlink.NewWay(n.Access))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", n.Name(), err)
			}
			for _, hop := range route {
				if !seen[hop.Section] {
					seen[hop.Section], hops = true, append(hops, hop)
				}
			}
		}
	}
	return hops, nil
}

func sshSteps(hops []sshlink.Hop) []Step {
	if len(hops) == 0 {
		return nil
	}
	var hosts, sections, files []string
	for _, hop := range hops {
		hosts, sections, files = append(hosts, hop.Host), append(sections, hop.Section), append(files, hop.KnownHosts...)
	}
	var known []byte
	for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
		keys, _ := limit.SSHFile.ReadFile(file) // preflight names a host whose key is unknown
		known = append(append(known, keys...), '\n')
	}
	return []Step{
		rootStep("create the service's SSH key, unless it has one", nil, asAccount("sh", "-c", keyScript, "sh", keyFile)...),
		rootStep("add your known hosts to the service's", known, asAccount("sh", "-c", mergeScript, "sh", knownHostsFile)...),
		rootStep("give the service your SSH addresses, users and jump hosts", nil,
			append(asAccount("sh", "-c", sectionScript, "sh", sshDir+"/config"), sections...)...),
		{"authorize the service's key on " + humanize.List(hosts, 8), func(ctx context.Context) error { return authorize(ctx, hops) }},
	}
}

func authorize(ctx context.Context, hops []sshlink.Hop) error {
	key, err := asRoot(ctx, nil, asAccount("cat", keyFile+".pub")...)
	if err != nil {
		return err
	}
	return runOnHops(ctx, hops, "sh", "-c", authorizeScript, "sh", strings.TrimSpace(string(key)))
}

func runOnHops(ctx context.Context, hops []sshlink.Hop, argv ...string) error {
	for _, hop := range hops {
		hop.Become = nil // the key belongs to the login user
		host := remote.NewSSH(config.Access{Kind: config.OverSSH, Host: hop.Host, SSH: hop.SSH})
		r, err := host.Run(ctx, argv)
		if err == nil && r.Exit != 0 {
			err = fmt.Errorf("exit code %d: %s", r.Exit, sanitize.Line(r.Stderr))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", hop.Host, err)
		}
	}
	return nil
}
