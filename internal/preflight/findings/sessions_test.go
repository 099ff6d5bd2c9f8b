package findings

import (
	"testing"

	"migrator/internal/kafka/facts"
)

func TestForeignClients_EachAuthorizerHasOneSession(t *testing.T) {
	second, third := ZKClient{Address: "10.0.0.1:2", Session: 8}, ZKClient{Address: "10.0.0.1:3", Session: 9}
	authorized := func(clients ...ZKClient) Survey {
		s := registered(clients...)
		s.Snapshot.Files[1] = known(facts.File{Exists: true, Content: []byte(brokerText(1) + authorizerKey + "=" + aclAuthorizer + "\n")})
		return s
	}
	judgeAll(t, []seen{
		{"the authorizer", authorized(second), "MIG403", Clear, ""},
		{"no authorizer", registered(second), "MIG403", Found, "10.0.0.1:2"},
		{"a tool on the broker's host", authorized(second, third), "MIG403", Found, "10.0.0.1:2"},
		{"another host", authorized(ZKClient{Address: "10.1.1.1:2", Session: 8}), "MIG403", Found, "10.1.1.1:2"},
	})
}
