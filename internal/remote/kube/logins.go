package kube

import (
	"context"
	"slices"
)

// Login is a user whose password is in a Secret.
type Login struct{ User, Secret, Key string }

// Logins are the users that Bitnami's chart has created. A zero Login does not exist.
type Logins struct{ InterBroker, Controller Login }

// Logins finds the credentials of a broker that uses SASL.
func (n *Node) Logins(ctx context.Context) (Logins, error) {
	w, err := n.workload(ctx)
	if err != nil {
		return Logins{}, err
	}
	var out Logins
	for _, c := range slices.Concat(w.spec().InitContainers, []container{w.main}) {
		user, password := c.variable("KAFKA_INTER_BROKER_USER"), c.variable("KAFKA_INTER_BROKER_PASSWORD")
		if user < 0 || password < 0 {
			continue
		}
		from, _ := c.Env[password]["valueFrom"].(object)
		ref, _ := from["secretKeyRef"].(object)
		var l Login
		l.User, _ = c.Env[user]["value"].(string)
		l.Secret, _ = ref["name"].(string)
		if l.Key, _ = ref["key"].(string); l.User != "" && l.Key != "" {
			out.InterBroker = l
		}
	}
	if out.InterBroker.Secret == "" {
		return out, nil
	}
	// The chart generates this password in ZooKeeper mode too, and uses it once kraft.enabled is set.
	controller := Login{"controller_user", out.InterBroker.Secret, "controller-password"}
	var s secret
	if err := n.api.get(ctx, n.core("secrets", controller.Secret), &s); err != nil {
		return out, err
	}
	if len(s.Data[controller.Key]) > 0 {
		out.Controller = controller
	}
	return out, nil
}
