package configdef

import "testing"

func TestValidate_MatchesKafka(t *testing.T) {
	for _, c := range []struct {
		scope           Scope
		key, value, why string
	}{
		{Topic, "max.message.bytes", "1048588", ""},
		{Topic, "max.message.bytes", " 1048588\t", ""},
		{Topic, "max.message.bytes", "1 MB", "not an integer"},
		{Topic, "max.message.bytes", "3000000000", "too large for Kafka's type int"},
		{Topic, "max.message.bytes", "-1", "less than 0"},
		{Topic, "retention.ms", "-2", "less than -1"},
		{Topic, "retention.ms", "3000000000", ""},
		{Topic, "min.cleanable.dirty.ratio", "1.5", "greater than 1"},
		{Topic, "min.cleanable.dirty.ratio", "0.5f", ""},
		{Topic, "cleanup.policy", "compact, delete", ""},
		{Topic, "cleanup.policy", "compacted", "not one of compact, delete"},
		{Topic, "preallocate", "TRUE", ""},
		{Topic, "preallocate", "yes", "not true or false"},
		{Broker, "num.io.threads", "0", "less than 1"},
		{Broker, "listener.name.external.num.network.threads", "x", "not an integer"},
		{Broker, "listener.name.external.plain.sasl.jaas.config", "any", ""},
	} {
		s, ok := Find(c.scope, c.key)
		if !ok {
			t.Errorf("%s %s is not in the table", c.scope, c.key)
		}
		if why := s.Validate(c.value); why != c.why {
			t.Errorf("%s=%q: %q, want %q", c.key, c.value, why, c.why)
		}
	}
	for _, key := range []string{"retention.ms", "listener.name.a", "confluent.balancer.enable", ""} {
		if s, ok := Find(Broker, key); ok {
			t.Errorf("%q is found as %+v", key, s)
		}
	}
}
