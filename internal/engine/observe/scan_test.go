package observe

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
	"migrator/internal/zkread/zkfake"
)

const (
	onePartition = `{"version":3,"partitions":{"0":[1,2]}}`
	stateOf1     = `{"leader":1,"leader_epoch":4,"controller_epoch":1,"isr":[1,2]}`
	stateOf2     = `{"leader":2,"leader_epoch":5,"controller_epoch":1,"isr":[2]}`
	someQuota    = `{"version":1,"config":{"producer_byte_rate":"5"}}`
	someACL      = `{"version":1,"acls":[{"principal":"User:a","permissionType":"Allow","operation":"Read","host":"*"}]}`
)

// followedTree serves two topics below a chroot.
func followedTree(t *testing.T) (*zkfake.Server, *scanner) {
	t.Helper()
	s, err := zkfake.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	for _, topic := range []string{"orders", "refunds"} {
		s.Put("/kafka/brokers/topics/"+topic, []byte(onePartition))
		s.Put("/kafka"+zkread.StatePath(topic, 0), []byte(stateOf1))
		s.Put("/kafka/config/topics/"+topic, []byte(`{"version":1,"config":{"retention.ms":"5"}}`))
	}
	s.Put("/kafka/config/users/ann", []byte(someQuota))
	r, err := zkread.Open(s.Addr()+"/kafka", 6*time.Second, zkread.Login{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return s, &scanner{r: r}
}

func mustScan(t *testing.T, s *scanner, complete bool) facts.ZKTopics {
	t.Helper()
	scan, err := s.scan(t.Context(), complete)
	if err != nil {
		t.Fatal(err)
	}
	return scan
}

func contentOf(scan facts.ZKTopics) []any {
	settings, known := scan.Settings.Get()
	return []any{scan.Topics, settings, known, scan.ClientQuotas}
}

func TestScanner_FindsEveryKindOfWriteInTheNextScan(t *testing.T) {
	put := func(path, data string) func(*zkfake.Server) {
		return func(s *zkfake.Server) { s.Put("/kafka"+path, []byte(data)) }
	}
	remove := func(path string) func(*zkfake.Server) { return func(s *zkfake.Server) { s.Remove("/kafka" + path) } }
	for name, write := range map[string]func(*zkfake.Server){
		"a partition state":       put(zkread.StatePath("orders", 0), stateOf2),
		"a deleted state":         remove(zkread.StatePath("orders", 0)),
		"an assignment":           put("/brokers/topics/orders", `{"version":3,"partitions":{"0":[2,1]}}`),
		"a new topic":             put("/brokers/topics/new", onePartition),
		"a deleted topic":         remove("/brokers/topics/orders"),
		"a topic config":          put("/config/topics/orders", `{"version":1,"config":{"retention.ms":"6"}}`),
		"a deleted topic config":  remove("/config/topics/orders"),
		"a broker config":         put("/config/brokers/1", `{"version":1,"config":{"log.cleaner.threads":"2"}}`),
		"a deleted user":          remove("/config/users/ann"),
		"a user's client":         put("/config/users/ann/clients/c", someQuota),
		"a client":                put("/config/clients/c", someQuota),
		"an IP address":           put("/config/ips/127.0.0.1", `{"version":1,"config":{"connection_creation_rate":"8"}}`),
		"an ACL":                  put("/kafka-acl/Topic/orders", someACL),
		"a prefixed ACL":          put("/kafka-acl-extended/prefixed/Topic/o", someACL),
		"a config that is broken": put("/config/topics/orders", "{"),
	} {
		t.Run(name, func(t *testing.T) {
			server, s := followedTree(t)
			before := mustScan(t, s, false)
			write(server)
			followed, complete := mustScan(t, s, false), mustScan(t, s, true)
			if before.Followed() || !followed.Followed() || complete.Followed() {
				t.Errorf("followed: %t, %t, %t", before.Followed(), followed.Followed(), complete.Followed())
			}
			if !reflect.DeepEqual(contentOf(followed), contentOf(complete)) || reflect.DeepEqual(contentOf(followed), contentOf(before)) {
				t.Errorf("before: %v\nfollowed: %v\ncomplete: %v", contentOf(before), contentOf(followed), contentOf(complete))
			}
		})
	}
}

func TestScanner_ReadsEverythingIfChangesMayBeMissing(t *testing.T) {
	for name, disturb := range map[string]func(*zkfake.Server, *scanner){
		"a lost connection": func(server *zkfake.Server, _ *scanner) { server.Drop() },
		"ZooKeeper 3.5":     func(server *zkfake.Server, s *scanner) { server.Old(); server.Drop(); mustScan(t, s, false) },
		"a failed scan": func(server *zkfake.Server, s *scanner) {
			server.Put("/kafka"+zkread.StatePath("orders", 0), []byte("{"))
			if _, err := s.scan(t.Context(), false); err == nil {
				t.Error("a broken state was accepted")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			server, s := followedTree(t)
			mustScan(t, s, false)
			disturb(server, s)
			server.Put("/kafka"+zkread.StatePath("orders", 0), []byte(stateOf2))
			if scan := mustScan(t, s, false); scan.Followed() || scan.Topics["orders"].Partitions[0].Leader != 2 {
				t.Errorf("%+v", scan)
			}
		})
	}
}

// ZooKeeper sends no event for a changed ACL.
func TestScanner_ReadsAnUnreportedChangeInItsTurn(t *testing.T) {
	for _, path := range []string{zkread.StatePath("orders", 0), "/config/topics/orders", "/config/users/ann"} {
		server, s := followedTree(t)
		mustScan(t, s, false)
		server.Hide("/kafka" + path)
		s.last.begun = s.last.begun.Add(-rereadEvery)
		if scan, err := s.scan(t.Context(), false); err == nil && scan.Settings.Known() {
			t.Errorf("%s was not read again", path)
		}
	}
}

func TestIsDue_GivesEachNameOneTurnAndSpreadsThem(t *testing.T) {
	const names, steps = 2000, 40
	start, step, turns := time.Unix(1_700_000_000, 0), rereadEvery/steps, map[string]int{}
	for i := range time.Duration(steps) {
		due := 0
		for n := range names {
			if name := fmt.Sprintf("topic-%05d", n); isDue(name, rereadEvery, start.Add(i*step), start.Add((i+1)*step)) {
				turns[name]++
				due++
			}
		}
		if due > 2*names/steps {
			t.Errorf("%d names are due in step %d", due, i)
		}
	}
	for name, n := range turns {
		if n != 1 || len(turns) != names {
			t.Fatalf("%s had %d turns, and %d names had any", name, n, len(turns))
		}
	}
}
