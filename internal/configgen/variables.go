package configgen

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/kafka/configdef"
)

// The prefixes of the variables that container images turn into configs.
const (
	ConfluentPrefix = "KAFKA_" // also that of Apache Kafka's image
	BitnamiPrefix   = "KAFKA_CFG_"
)

// clientSocket is Kafka's only key with capital letters. Each image has a special case for it.
const clientSocket = "zookeeper.clientCnxnSocket"

var (
	// Separators are single, because two in a row would be read as another separator.
	confluentKey = regexp.MustCompile(`^[a-z0-9]+([._-][a-z0-9]+)*$`)
	bitnamiKey   = regexp.MustCompile(`^[a-z0-9]+(\.[a-z0-9]+)*$`)

	bitnamiDots        = strings.NewReplacer("sasl_ssl", "sasl.ssl", "sasl_plaintext", "sasl.plaintext")
	bitnamiUnderscores = strings.NewReplacer("sasl.ssl", "sasl_ssl", "sasl.plaintext", "sasl_plaintext")
)

// VariableName is the variable that an image turns into the key. Bitnami's image can spell only dots,
// and the listener names SASL_SSL and SASL_PLAINTEXT.
func VariableName(prefix, key string) (string, error) {
	spelled, spellable := key, confluentKey.MatchString(key)
	if prefix == BitnamiPrefix {
		spelled = bitnamiDots.Replace(key)
		spellable = bitnamiKey.MatchString(spelled) && bitnamiUnderscores.Replace(spelled) == key
	}
	switch {
	case key == clientSocket && prefix == BitnamiPrefix:
		return prefix + "ZOOKEEPER_CLIENTCNXNSOCKET", nil
	case key == clientSocket:
		return prefix + "ZOOKEEPER_CLIENT_CNXN_SOCKET", nil
	case !spellable:
		return "", fmt.Errorf("the config %s cannot be written as a %s variable", bounded(key), prefix)
	}
	return prefix + strings.ToUpper(strings.NewReplacer(".", "_", "_", "__", "-", "___").Replace(spelled)), nil
}

// variableKey is the inverse of VariableName. ok is false for a variable that is not a config.
func variableKey(prefix, name string) (key string, ok bool) {
	if special, _ := VariableName(prefix, clientSocket); name == special {
		return clientSocket, true
	}
	rest, ok := strings.CutPrefix(name, prefix)
	key = strings.ToLower(strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(rest))
	if prefix == BitnamiPrefix {
		key = bitnamiUnderscores.Replace(key)
	}
	return key, ok && !slices.Contains(variablesOfImages(), key)
}

// ClusterIDVariable returns the name of the variable with the cluster ID that an image uses to
// format its storage. The image does not start in KRaft mode without it.
func ClusterIDVariable(prefix string) string {
	if prefix == BitnamiPrefix {
		return "KAFKA_KRAFT_CLUSTER_ID"
	}
	return "CLUSTER_ID"
}

// Variables is the delta as variables. Images copy a value into the file as it is, so it
// keeps the escapes of a properties file.
func (d Delta) Variables(prefix, clusterID string) (Delta, error) {
	out := Delta{Set: map[string]string{}}
	for _, key := range d.Keys() {
		if slices.Contains(variablesOfImages(), key) {
			continue // an option of the JVM that the image has copied into the file
		}
		name, err := VariableName(prefix, key)
		if err != nil {
			return Delta{}, err
		}
		if value, set := d.Set[key]; set {
			out.Set[name] = escapeValue(value, false)
		} else {
			out.Removed = append(out.Removed, name)
		}
	}
	if d.Set["process.roles"] != "" {
		out.Set[ClusterIDVariable(prefix)] = clusterID
	}
	return out, nil
}

// VariablesFor returns the changes to env that an image needs to generate the configs of after. A
// variable is removed only if it is a Kafka config or was in before: others with the same prefix
// configure the image itself.
func VariablesFor(env map[string]string, prefix, clusterID string, before, after []byte) (Delta, error) {
	was, err := Values(before)
	if err != nil {
		return Delta{}, err
	}
	wanted, err := Values(after)
	if err != nil {
		return Delta{}, err
	}
	configs := Delta{Set: maps.Clone(wanted)}
	// A key that cannot be a variable is one that the image generates. That is enough unless it must change.
	maps.DeleteFunc(configs.Set, func(key, value string) bool {
		_, unspellable := VariableName(prefix, key)
		old, wasSet := was[key]
		return unspellable != nil && (wasSet && old == value || len(was) == 0 && prefix == BitnamiPrefix && strings.HasSuffix(key, ".sasl.jaas.config"))
	})
	var removed []string
	for _, name := range slices.Sorted(maps.Keys(env)) {
		key, isConfig := variableKey(prefix, name)
		isAlias := false
		if !isConfig && prefix == BitnamiPrefix {
			key, isAlias = bitnamiAlias(name)
		}
		value, stays := wanted[key]
		_, wasSet := was[key]
		switch {
		case !isConfig && !isAlias:
		case !stays && (wasSet || kafkaKey(key)), isAlias && !readsAs(env[name], value):
			removed = append(removed, name)
		case stays && key != "process.roles" && readsAs(env[name], value):
			delete(configs.Set, key)
		}
	}
	out, err := configs.Variables(prefix, clusterID)
	if err != nil {
		return Delta{}, err
	}
	out.Removed = removed
	maps.DeleteFunc(out.Set, func(name, value string) bool { old, there := env[name]; return there && old == value })
	return out, nil
}

func kafkaKey(key string) bool {
	_, known := configdef.Find(configdef.Broker, key)
	return known || ModeKey(key) || strings.HasPrefix(key, "listener.name.")
}

// readsAs reports whether Kafka reads the text of a variable as the value.
func readsAs(text, value string) bool {
	read, err := Values([]byte("key=" + text))
	return err == nil && read["key"] == value
}
