package zkread

import (
	"fmt"
	"strings"
	"testing"

	"migrator/internal/zkread/zkfake"
)

func TestConnectionsWithoutASessionAreNoClients(t *testing.T) {
	text := " /10.0.0.1:43312[1](queued=0,recved=12,sent=12,sid=0x10000a1b2c3d0001,lop=PING,est=1,to=18000)\n" +
		" /0:0:0:0:0:0:0:1:5000[1](queued=0,recved=1,sent=1,sid=0x2,lop=GETD)\n" +
		" /[0:0:0:0:0:0:0:1]:5001[1](queued=0,recved=1,sent=1,sid=0x3,lop=GETD)\n" +
		" /127.0.0.1:43313[0](queued=0,recved=1,sent=0)\n garbage [sid=0xzz\n /cut off[1](sid="
	got := fmt.Sprint(parseCons("zk1:2181", text))
	if want := "[{zk1:2181 10.0.0.1:43312 1152932616429436929} {zk1:2181 0:0:0:0:0:0:0:1:5000 2} " +
		"{zk1:2181 [0:0:0:0:0:0:0:1]:5001 3}]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// An answer of 64 KiB was once taken for the whole: it shows 313 of 1,000 clients,
// and one that is not shown would be taken for gone.
func TestEveryClientOfABusyMemberIsSeenOrNone(t *testing.T) {
	var list strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&list, " /10.0.%d.%d:43312[1](queued=0,recved=1234567,sent=1234567,sid=0x10000a1b2c3d%04x,lop=PING,est=1734000000000,to=18000,"+
			"lcxid=0x12d687,lzxid=0xffffffffffffffff,lresp=123456789,llat=0,minlat=0,avglat=0,maxlat=120)\n", i/250, i%250, i+1)
	}
	for _, row := range []struct {
		name, text string
		clients    int
		wantErr    string
	}{
		{"a thousand clients", list.String() + "\n", 1000, ""},
		{"a client on the other port", list.String()[strings.Index(list.String(), "\n")+1:] + "\n", 0, "1 connection on another client port"},
		{"a connection that broke", list.String()[:100_000], 0, "was truncated after 100000 bytes"},
		{"more than anybody has", strings.Repeat(list.String(), longAnswer/list.Len()+1) + "\n", 0, "response exceeds"},
		{"a member without a majority", "This ZooKeeper instance is not currently serving requests\n", 0, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			s, err := zkfake.Start()
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(s.Close)
			s.Answer("cons", row.text)
			s.Answer("srvr", "Connections: 1000\nMode: leader\n")
			got, err := Clients(t.Context(), s.Addr(), Login{})
			if len(got) != row.clients || (err == nil) != (row.wantErr == "") || err != nil && !strings.Contains(err.Error(), row.wantErr) {
				t.Errorf("%d clients, %v; want %d, %q", len(got), err, row.clients, row.wantErr)
			}
		})
	}
}
