package zkconnect

import (
	"net/netip"
	"strings"
	"testing"
)

func TestMembers_AreTheAddressesOfOneFamily(t *testing.T) {
	for resolved, want := range map[string]string{
		"":                                "zk:2181",
		"127.0.0.1 ::1 ::ffff:127.0.0.1":  "zk:2181",
		"192.0.2.2 2001:db8::1 192.0.2.1": "192.0.2.1:2181 192.0.2.2:2181",
		"2001:db8::2 2001:db8::1":         "[2001:db8::1]:2181 [2001:db8::2]:2181",
	} {
		var addresses []netip.Addr
		for text := range strings.FieldsSeq(resolved) {
			addresses = append(addresses, netip.MustParseAddr(text))
		}
		if got := strings.Join(membersAt("zk:2181", addresses), " "); got != want {
			t.Errorf("%s: %s, want %s", resolved, got, want)
		}
	}
}
