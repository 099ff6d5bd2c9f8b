package phases

import (
	"errors"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/planner"
)

// A vault that did not answer kept the service from starting, with a broker
// stopped in the middle of a batch. Only a plan that writes the secret may wait.
func TestASecretThatCannotBeReadHoldsNewPlansAndNotTheRunningOne(t *testing.T) {
	secret := &config.LateSecret{From: &config.SecretSource{Env: "KEY"}}
	m := migration()
	m.Nodes[0].Settings = []config.Setting{{Key: "ssl.key.password", Secret: secret}}
	snap := provisioned()
	with := func(in *planner.Inputs) { in.Migration = m }

	secret.Read(config.Secret{}, errors.New("the vault is sealed"))
	if _, err := planner.Build(inputs(cluster.Load, snap, with)); err == nil || !strings.Contains(err.Error(), "config ssl.key.password of broker 1: the vault is sealed") {
		t.Errorf("a plan without its secret: %v", err)
	}
	secret.Read(config.NewSecret("hush"), nil)
	b := begin(t).at(cluster.Load).approved(built(t, cluster.Load, snap, with).Plan)
	secret.Read(config.Secret{}, errors.New("the vault is sealed"))
	if got, sure := planner.Rerendered(b.s, m, snap, nil, nil); len(got) != 0 || sure {
		t.Errorf("conflicts %q, sure %t, want none, to be asked again", got, sure)
	}
	secret.Read(config.NewSecret("hush"), nil)
	if got, sure := planner.Rerendered(b.s, m, snap, nil, nil); len(got) != 0 || !sure {
		t.Errorf("conflicts %q, sure %t, want none for sure", got, sure)
	}
}
