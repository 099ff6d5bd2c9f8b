package findings

import (
	"cmp"
	"fmt"
	"strings"

	"migrator/internal/config"
)

// login returns the principal that a controller has when it authenticates to the brokers.
func (s *superUsers) login(caller config.Node, listener string) (principal string, ok bool) {
	mechanism, _ := s.f.value(caller, "sasl.mechanism.inter.broker.protocol")
	user, why := s.saslUser(caller, caller, listener, cmp.Or(mechanism, config.GSSAPI))
	if why != "" {
		s.l.concerns(caller)
		return s.unsure(fmt.Sprintf("the principal that %s uses to connect to the brokers: %s", caller.Name(), why))
	}
	return "User:" + user, true
}

// saslUser returns the user name that a node authenticates as on a listener, or the reason why it
// cannot be determined. mapper is the node whose configs turn a login into a name.
func (s *superUsers) saslUser(n, mapper config.Node, listener, mechanism string) (user, why string) {
	if class, _ := s.f.on(mapper, listener, "principal.builder.class"); isThirdParty(class) {
		return "", "principal.builder.class is " + class
	}
	jaas, isSet := s.f.on(n, listener, strings.ToLower(mechanism)+".sasl.jaas.config")
	login := JAASLogin{Principal: jaasValue(jaas, "principal"), User: jaasValue(jaas, "username")}
	if !isSet {
		login, isSet = s.l.jaasLogin(n, serverSections(listener)...)
	}
	switch {
	case !isSet || strings.Contains(jaas, "${"):
		return "", "its credentials are not in its properties file"
	case mechanism == "PLAIN" || strings.HasPrefix(mechanism, "SCRAM-"):
		user = login.User
	case mechanism == config.GSSAPI && login.Principal != "":
		rules, _ := s.f.on(mapper, listener, kerberosRules)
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

// sharesOAuthClient reports whether a controller gets its tokens with the credentials of a broker,
// whose requests the other brokers already accept.
func (s *superUsers) sharesOAuthClient(controller config.Node, broker propertiesFile, listener string) bool {
	const key = "oauthbearer.sasl.jaas.config"
	jaas, isSet := s.f.on(controller, listener, key)
	return isSet && broker.value("sasl.mechanism.inter.broker.protocol") == config.OAuthBearer && jaas == strings.TrimSpace(broker.onListener(listener, key))
}
