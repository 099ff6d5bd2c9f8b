package observe

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
)

// scanSettings reads what the copy carries besides topics and their configs, in the
// words of the metadata log, so that both can be compared. No secret leaves it:
// credentials become digests, and what may be a secret is hidden.
func scanSettings(ctx context.Context, r *zkread.Reader) (out kraftlog.Settings, clientQuotas map[kraftlog.Entity]string, err error) {
	out, clientQuotas = kraftlog.Settings{}, map[kraftlog.Entity]string{}
	for _, kind := range []string{zkread.BrokerConfigs, zkread.UserConfigs, zkread.ClientConfigs, zkread.IPConfigs} {
		configs, err := r.Configs(ctx, kind)
		if err != nil {
			return nil, nil, err
		}
		for name, config := range configs {
			if err := takeConfig(out, kind, name, config); err != nil {
				return nil, nil, fmt.Errorf("/config/%s/%s: %w", kind, name, err)
			}
			if kind == zkread.ClientConfigs || kind == zkread.IPConfigs || strings.Contains(name, "/clients/") {
				if of, err := quotaOf(kind, name); err == nil && len(config) > 0 {
					clientQuotas[of] = "/config/" + kind + "/" + name
				}
			}
		}
	}
	rules, err := r.Rules(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, a := range rules {
		add(out, kraftlog.RulesOf(a.Resource, a.Name, a.Prefixed), kraftlog.Rule(a.Principal, a.Permission, a.Operation, a.Host), "")
	}
	return out, clientQuotas, nil
}

// scanDynamic reads the brokers' dynamic settings, without what may be secret.
// A znode that cannot be understood has none, for Kafka too.
func scanDynamic(ctx context.Context, r *zkread.Reader) (map[string]map[string]*string, error) {
	configs, err := r.Configs(ctx, zkread.BrokerConfigs)
	var partial *zkread.PartialError
	if err != nil && (!errors.As(err, &partial) || zkread.NotAllowed(err)) {
		return nil, err
	}
	out := make(map[string]map[string]*string, len(configs))
	for name, config := range configs {
		out[name] = make(map[string]*string, len(config))
		for key, value := range config {
			out[name][key] = configgen.Told(key, value)
		}
	}
	return out, nil
}

// add: an entity without settings is none, as a znode without any says nothing.
func add(s kraftlog.Settings, of kraftlog.Entity, key, value string) {
	if s[of] == nil {
		s[of] = map[string]string{}
	}
	s[of][key] = value
}

func takeConfig(out kraftlog.Settings, kind, name string, config map[string]string) error {
	for key, value := range config {
		switch {
		case kind == zkread.BrokerConfigs:
			add(out, kraftlog.Entity{Kind: kraftlog.BrokerConfig, Name: name}, key, kraftlog.Conceal(key, value))
		case kind == zkread.UserConfigs && strings.HasPrefix(key, "SCRAM-"):
			user, ok := zkread.EntityName(name)
			credential, fault := credentialOf(value)
			if !ok || fault != nil {
				return fmt.Errorf("%s is not a valid SCRAM credential", key) // never its content
			}
			add(out, kraftlog.Entity{Kind: kraftlog.Scram, Name: user}, key, credential)
		default:
			of, err := quotaOf(kind, name)
			if err != nil {
				return err
			}
			number, err := kraftlog.ParseQuota(value)
			if err != nil {
				return fmt.Errorf("quota %.80q is not a number", key)
			}
			add(out, of, key, kraftlog.QuotaValue(number))
		}
	}
	return nil
}

// quotaOf reads names such as "alice", "<default>" and "alice/clients/c1".
func quotaOf(kind, name string) (kraftlog.Entity, error) {
	types := map[string]string{zkread.UserConfigs: "user", zkread.ClientConfigs: "client-id", zkread.IPConfigs: "ip"}
	parts := map[string]string{types[kind]: name}
	if user, client, both := strings.Cut(name, "/clients/"); both {
		parts = map[string]string{"user": user, "client-id": client}
	}
	out := map[string]*string{}
	for kind, znode := range parts {
		name, ok := zkread.EntityName(znode)
		switch {
		case !ok:
			return kraftlog.Entity{}, fmt.Errorf("Kafka cannot decode the name %.80q", znode)
		case znode == zkread.DefaultEntity:
			out[kind] = nil
		default:
			out[kind] = &name
		}
	}
	return kraftlog.QuotaOf(out), nil
}

// credentialOf reads "salt=...,stored_key=...,server_key=...,iterations=4096".
func credentialOf(text string) (string, error) {
	fields := map[string]string{}
	for part := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(part, "=")
		fields[key] = value
	}
	var parts [3][]byte
	for i, key := range []string{"salt", "stored_key", "server_key"} {
		decoded, err := base64.StdEncoding.DecodeString(fields[key])
		if err != nil || len(decoded) == 0 {
			return "", fmt.Errorf("no %s", key)
		}
		parts[i] = decoded
	}
	iterations, err := strconv.Atoi(fields["iterations"])
	if err != nil {
		return "", fmt.Errorf("no iterations")
	}
	return kraftlog.Credential(parts[0], parts[1], parts[2], iterations), nil
}

func scanProducerIDs(ctx context.Context, r *zkread.Reader) facts.Fact[facts.ProducerIDBlock] {
	begun := time.Now()
	first, last, err := r.ProducerIDBlock(ctx)
	return Fact(facts.ProducerIDBlock{First: first, Last: last}, "znode /latest_producer_id_block", begun, err)
}

func scanTokens(ctx context.Context, r *zkread.Reader) facts.Fact[map[string]kraftlog.Token] {
	const source = "scan of /delegation_token/tokens"
	begun := time.Now()
	tokens, err := r.Tokens(ctx)
	if err != nil {
		return facts.Unknown[map[string]kraftlog.Token]("a znode cannot be read or parsed", source, begun)
	}
	out := make(map[string]kraftlog.Token, len(tokens))
	for _, t := range tokens {
		out[kraftlog.TokenName(t.ID)] = kraftlog.Token{Expiry: t.Expiry, MaxExpiry: t.MaxExpiry}
	}
	return facts.Known(out, source, begun)
}
