package kube

import (
	"context"
	"slices"
)

// SecretKey is one value in a Secret.
type SecretKey struct{ Secret, Key string }

// Login is a user whose password is in a Secret.
type Login struct {
	User     string
	Password SecretKey
}

// Credentials are those that Bitnami's chart has created. A zero field does not exist.
type Credentials struct {
	InterBroker, Controller                           Login
	KeystorePassword, TruststorePassword, KeyPassword SecretKey
}

// Credentials finds the users and keystore passwords of a broker.
func (n *Node) Credentials(ctx context.Context) (Credentials, error) {
	w, err := n.workload(ctx)
	if err != nil {
		return Credentials{}, err
	}
	out := Credentials{KeystorePassword: w.secretOf("KAFKA_TLS_KEYSTORE_PASSWORD"), TruststorePassword: w.secretOf("KAFKA_TLS_TRUSTSTORE_PASSWORD"),
		KeyPassword: w.secretOf("KAFKA_TLS_PEM_KEY_PASSWORD")}
	user, _ := w.definition("KAFKA_INTER_BROKER_USER")["value"].(string)
	password := w.secretOf("KAFKA_INTER_BROKER_PASSWORD")
	if user == "" || password.Key == "" {
		return out, nil
	}
	out.InterBroker = Login{user, password}
	// The chart generates this password in ZooKeeper mode too, and uses it once kraft.enabled is set.
	password.Key = "controller-password"
	var s secret
	if err := n.api.get(ctx, n.core("secrets", password.Secret), &s); err != nil {
		return out, err
	}
	if len(s.Data[password.Key]) > 0 {
		out.Controller = Login{"controller_user", password}
	}
	return out, nil
}

// definition is a variable of the Kafka container or of an init container, or nil.
func (w workload) definition(name string) object {
	for _, c := range slices.Concat([]container{w.main}, w.spec().InitContainers) {
		if at := c.variable(name); at >= 0 {
			return c.Env[at]
		}
	}
	return nil
}

func (w workload) secretOf(variable string) (out SecretKey) {
	from, _ := w.definition(variable)["valueFrom"].(object)
	ref, _ := from["secretKeyRef"].(object)
	out.Secret, _ = ref["name"].(string)
	out.Key, _ = ref["key"].(string)
	return out
}
