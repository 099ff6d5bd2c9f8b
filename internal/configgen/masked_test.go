package configgen

import "testing"

func TestCovered_MasksSecrets(t *testing.T) {
	const file = `# password=old
broker.id=1
broker.id=2
ssl.keystore.password=hunter2
listener.name.a.plain.sasl.jaas.config=o.a.k.PlainLoginModule required password="hunter2";
ssl.key.password=${vault:kafka:key}
config.providers=vault
config.providers.vault.param.token=hunter2
auto.create.topics.enable=true # no
listeners=A://:9092,\
  B://:9093
`
	want := `broker.id=2
ssl.keystore.password=covered
listener.name.a.plain.sasl.jaas.config=covered
ssl.key.password=covered
auto.create.topics.enable=true # no
listeners=A://:9092,B://:9093
`
	if got, ok := Covered([]byte(file)); !ok || string(got) != want {
		t.Errorf("%v, %s", ok, got)
	}
	for _, unsupported := range []string{"port=${env:PORT}\n", "a=\\u00\n"} {
		if got, ok := Covered([]byte(unsupported)); ok {
			t.Errorf("unsupported input %q was accepted and masked as %s", unsupported, got)
		}
	}
}
