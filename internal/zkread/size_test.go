package zkread_test

import (
	"testing"

	"migrator/internal/zkread"
)

func TestCounts_IncludeEveryKindOfEntityAndResource(t *testing.T) {
	s := server(t)
	for _, path := range []string{"/brokers/topics/orders", "/config/users/a", "/config/users/a/clients/x", "/config/users/a/clients/y", "/config/clients/x",
		"/config/ips/10.0.0.1", "/kafka-acl/Topic/orders", "/kafka-acl-extended/prefixed/Group/app"} {
		s.Put("/kafka"+path, []byte("{}"))
	}
	if got, err := open(t, s.Addr()+"/kafka").Counts(t.Context()); err != nil || got != (zkread.Counts{Topics: 1, Users: 5, ACLResources: 2}) {
		t.Errorf("%+v, %v", got, err)
	}
}
