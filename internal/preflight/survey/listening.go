package survey

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"migrator/internal/remote/startcheck"
)

// listPortsScript prints the local address of each listening TCP socket of the process $1, or of
// the whole host if $1 is empty.
const listPortsScript = `{ [ -z "$1" ] || ls -l "/proc/$1/fd"; cat "/proc/${1:-self}/net/tcp" "/proc/${1:-self}/net/tcp6"; } 2>/dev/null |
awk -v pid="$1" '$NF ~ /^socket:/ { own[$NF] = 1 } $4 == "0A" && (pid == "" || ("socket:[" $10 "]") in own) { print $2 }'`

// listeners returns the addresses of a process, or of the host if pid is empty. It returns nothing
// if they cannot be read.
func (l looker) listeners(ctx context.Context, pid string) []netip.AddrPort {
	text, _, _ := l.output(ctx, []string{"sh", "-c", listPortsScript, "sh", pid}, 0)
	var out []netip.AddrPort
	for field := range strings.FieldsSeq(text) {
		if address, ok := startcheck.ParseListener(field); ok {
			out = append(out, address)
		}
	}
	return out
}

// listeningPorts returns the distinct ports of listeners.
func (l looker) listeningPorts(ctx context.Context, pid string) []int {
	var out []int
	for _, address := range l.listeners(ctx, pid) {
		out = append(out, int(address.Port()))
	}
	slices.Sort(out)
	return slices.Compact(out)
}
