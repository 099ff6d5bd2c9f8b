package findings

import (
	"fmt"
	"strings"

	"migrator/internal/config"
)

// login is the name by which brokers know a controller that logs in to them.
func (s *superUsers) login(caller config.Node, listener string) (principal string, ok bool) {
	user, why := s.loginOf(caller, listener)
	if why != "" {
		return s.unsure(fmt.Sprintf("the principal that %s uses to connect to the brokers: %s", caller.Name(), why))
	}
	return "User:" + user, true
}

// loginOf is the name by which brokers know a node that logs in on their listener,
// or why it cannot be told.
func (s *superUsers) loginOf(n config.Node, listener string) (user, why string) {
	if class, _ := s.f.on(n, listener, "principal.builder.class"); class != "" && !strings.HasPrefix(class, "org.apache.kafka.") {
		return "", "principal.builder.class is " + class
	}
	mechanism, said := s.f.value(n, "sasl.mechanism.inter.broker.protocol")
	if !said {
		mechanism = "GSSAPI"
	}
	jaas, said := s.f.on(n, listener, strings.ToLower(mechanism)+".sasl.jaas.config")
	switch {
	case !said || strings.Contains(jaas, "${"):
		return "", "its credentials are not in its properties file"
	case mechanism == "PLAIN" || strings.HasPrefix(mechanism, "SCRAM-"):
		user = jaasValue(jaas, "username")
	case mechanism == "GSSAPI":
		if rules, own := s.f.value(n, "sasl.kerberos.principal.to.local.rules"); own && rules != "DEFAULT" {
			return "", "sasl.kerberos.principal.to.local.rules determines the name"
		}
		user, _, _ = strings.Cut(jaasValue(jaas, "principal"), "@")
		user, _, _ = strings.Cut(user, "/")
	}
	if user == "" {
		return "", "its JAAS config for " + mechanism + " has no username"
	}
	return user, ""
}
