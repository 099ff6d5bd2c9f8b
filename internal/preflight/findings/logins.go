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
		s.l.concerns(caller)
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
	login := JAASLogin{Principal: jaasValue(jaas, "principal"), User: jaasValue(jaas, "username")}
	if !said {
		login, said = s.l.jaasLogin(n, serverSections(listener)...)
	}
	switch {
	case !said || strings.Contains(jaas, "${"):
		return "", "its credentials are not in its properties file"
	case mechanism == "PLAIN" || strings.HasPrefix(mechanism, "SCRAM-"):
		user = login.User
	case mechanism == config.GSSAPI && login.Principal != "":
		rules, _ := s.f.value(n, kerberosRules)
		name, err := shortName(login.Principal, rules)
		if err != nil {
			return "", err.Error()
		}
		user = name
	}
	if user == "" {
		return "", "its JAAS config for " + mechanism + " has no username"
	}
	return user, ""
}

// sharesOAuthClient says that a controller gets its tokens with the credentials of a broker,
// whose requests the other brokers already accept.
func (s *superUsers) sharesOAuthClient(controller config.Node, broker propertiesFile, listener string) bool {
	const key = "oauthbearer.sasl.jaas.config"
	own, said := s.f.on(controller, listener, key)
	return said && broker.value("sasl.mechanism.inter.broker.protocol") == config.OAuthBearer && own == strings.TrimSpace(broker.onListener(listener, key))
}
