package deliver

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestTrialContainer_CannotReachDataOrServices(t *testing.T) {
	c := trialContainer{name: "kafka", logDirs: []string{"/var/lib/kafka/data", "/logs/two"}}
	err := json.Unmarshal([]byte(`{"name": "shop", "volumes": {"segments": {"name": "shop_segments"}, "certs": {"name": "shop_certs"}},
		"services": {"kafka": {"build": {}, "privileged": true, "pid": "host", "network_mode": "host", "ports": [{"published": "9092"}], "devices": ["/dev/sda"],
			"cap_drop": ["ALL"], "cap_add": ["SYS_ADMIN", "CAP_CHOWN"], "security_opt": ["seccomp:unconfined", "no-new-privileges"], "read_only": true,
			"labels": {"discovered": "yes"}, "volumes_from": ["other"], "entrypoint": [], "environment": {"A": "$$1", "UNSET": null}, "volumes": [
			{"type": "bind", "source": "/srv/kafka/data", "target": "/var/lib/kafka"}, {"type": "volume", "source": "segments", "target": "/logs/two"},
			{"type": "bind", "source": "/srv", "target": "/project"}, {"type": "volume", "source": "segments", "target": "/again"},
			{"type": "bind", "source": "/var/run/docker.sock", "target": "/var/run/docker.sock"}, {"type": "bind", "source": "/run", "target": "/host"},
			{"type": "bind", "source": "/run/containerd", "target": "/c"}, {"type": "bind", "source": "/dev/log", "target": "/l"},
			{"type": "bind", "source": "/srv/secrets", "target": "/etc/kafka/secrets"}, {"type": "volume", "source": "certs", "target": "/certs"}]}}}`), &c.project)
	if err != nil {
		t.Fatal(err)
	}
	c.service = c.project.Services["kafka"]
	text, err := c.definition(c.contained("t"))
	if err != nil {
		t.Fatal(err)
	}
	for _, absent := range []string{"privileged", `host"`, "SYS_ADMIN", "unconfined", "9092", "/dev", "discovered", "other", "UNSET", "/srv/kafka", "segments", "/project", ".sock", "containerd"} {
		if strings.Contains(string(text), absent) {
			t.Errorf("the container has %s: %s", absent, text)
		}
	}
	for _, present := range []string{`"network_mode":"none"`, `"image":"shop-kafka"`, `"entrypoint":[]`, `"A":"$$1"`, `"target":"/etc/kafka/secrets","read_only":true`,
		`"cap_drop":["ALL"],"cap_add":["CAP_CHOWN"],"security_opt":["no-new-privileges"],"read_only":true`,
		`"certs":{"external":true,"name":"shop_certs"}`, `"target":"/certs","read_only":true`} {
		if !strings.Contains(string(text), present) {
			t.Errorf("the container lacks %s: %s", present, text)
		}
	}
}

func TestAbsentSource_OnlyOneThatComposeWouldCreate(t *testing.T) {
	c := trialContainer{absent: []string{"/known"}}
	err := json.Unmarshal([]byte(`{"volumes": {"own": {"name": "p_own"}, "foreign": {"name": "foreign", "external": true}}, "services": {"kafka": {"volumes": [
		{"type": "volume", "source": "own"}, {"type": "volume", "source": "foreign"}, {"type": "bind", "source": "/a", "bind": {}},
		{"type": "bind", "source": "/a/strict"}, {"type": "bind", "source": "/known", "bind": {}}]}}}`), &c.project)
	if err != nil {
		t.Fatal(err)
	}
	c.service = c.project.Services["kafka"]
	for stderr, want := range map[string]string{`external volume "p_own" not found`: "own", `external volume "foreign" not found`: "",
		"bind source path does not exist: /a": "/a", "bind source path does not exist: /a/strict": "", "bind source path does not exist: /known": ""} {
		if got, _ := c.absentSource(rejectedError{stderr: stderr}); got != want {
			t.Errorf("%s: %q, want %q", stderr, got, want)
		}
	}
}

func TestPassedOn_OnlyAnAnonymousVolumeThatNothingReplaces(t *testing.T) {
	anonymous := mount{Type: "volume", Source: strings.Repeat("a", 64), Target: "/kafka/data"}
	for name, tt := range map[string]struct {
		present, planned mount
		want             bool
	}{
		"the image's volume":  {anonymous, mount{}, true},
		"inside a bind mount": {anonymous, mount{Type: "bind", Source: "/srv", Target: "/kafka"}, true},
		"in the Compose file": {anonymous, mount{Type: "volume", Target: "/kafka/data"}, true},
		"replaced":            {anonymous, mount{Type: "volume", Source: "new", Target: "/kafka/data"}, false},
		"a named volume":      {mount{Type: "volume", Source: "data", Target: "/kafka/data"}, mount{}, false},
	} {
		if got := passedOn(tt.present, tt.planned); got != tt.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestStorageLoss(t *testing.T) {
	bind := func(source, target string) []mount { return []mount{{Type: "bind", Source: source, Target: target}} }
	anonymous := []mount{{Type: "volume", Source: strings.Repeat("a", 64), Target: "/kafka/data"}}
	for name, tt := range map[string]struct {
		planned, present []mount
		exists           bool
		want             string
	}{
		"the same directory":               {bind("/srv/1/", "/kafka"), bind("/srv/1", "/kafka"), true, ""},
		"in the container":                 {nil, nil, true, "not on a volume of the present container"},
		"mounted only in the file":         {bind("/srv/1", "/kafka"), nil, true, "not on a volume of the present container"},
		"a similar path":                   {bind("/srv/1", "/kafka/dat"), bind("/srv/1", "/kafka/dat"), true, "not on a volume"},
		"removed from the file":            {nil, bind("/srv/1", "/kafka"), true, "does not mount that"},
		"another source":                   {bind("/srv/2", "/kafka"), bind("/srv/1", "/kafka"), true, "mounts /srv/2"},
		"another target":                   {bind("/srv/1", "/kafka/data"), bind("/srv/1", "/kafka"), true, "mounts /srv/1 at /kafka/data"},
		"the image's volume":               {bind("/srv/1", "/kafka"), anonymous, true, "on an anonymous volume"},
		"the same, declared":               {anonymous, anonymous, true, ""},
		"a new node":                       {bind("/srv/1", "/kafka"), nil, false, ""},
		"a new node with anonymous volume": {[]mount{{Type: "volume", Target: "/kafka"}}, nil, false, "not on a bind mount or a named volume"},
	} {
		if got := storageLoss(mountOf("/kafka/data", tt.planned), mountOf("/kafka/data", tt.present), tt.exists); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}
