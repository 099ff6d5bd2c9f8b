package noderead

import (
	"fmt"
	"strings"
	"testing"
)

func TestPresenceChecks_AreDerivedFromInstallCommand(t *testing.T) {
	for command, want := range map[string]string{
		"sudo -n ln -sfn /opt/kafka-4.1.1 /opt/kafka":    "[[test -e /opt/kafka-4.1.1]]",
		"/bin/ln -sfn kafka-4.1.1 /opt/kafka":            "[[test -e /opt/kafka-4.1.1]]",
		"env A=b apt-get install -y kafka=4.1.1":         "[[apt-get --simulate install -y kafka=4.1.1]]",
		"dpkg -i /srv/kafka.deb":                         "[[test -e /srv/kafka.deb]]",
		"dnf -y install kafka-4.1.1":                     "[[dnf --quiet --showduplicates list kafka-4.1.1]]",
		"sudo docker tag kafka:4.1.1 kafka:current":      "[[sudo docker image inspect --format=ok kafka:4.1.1]]",
		"sh -c ln -sfn /opt/new /opt/kafka && sync":      "[[test -e /opt/new]]",
		"sh -c tar xf /k.tgz && ln -sfn /opt/new /opt/k": "[]",
		"sh -c ln -sfn /opt/$V /opt/kafka":               "[]",
		"/usr/local/bin/install-kafka ln /a /b":          "[]",
	} {
		argv := strings.Fields(command)
		if script, ok := strings.CutPrefix(command, "sh -c "); ok {
			argv = []string{"sh", "-c", script}
		}
		if got := fmt.Sprint(presenceChecks(argv)); got != want {
			t.Errorf("%s: %s, want %s", command, got, want)
		}
	}
}
