package lab_test

import (
	"encoding/base64"
	"errors"
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	saslscram "github.com/twmb/franz-go/pkg/sasl/scram"
)

const tokenKeyLine = "delegation.token.secret.key=the-common-token-key"

// restartWith replaces text in a broker's properties file.
func (r *remedyLab) restartWith(id int32, from, to string) {
	r.t.Helper()
	r.restart(id, func() { r.edit(r.c.PropertiesPath(id), from, to) })
	r.awaitFullISRs()
}

func (r *remedyLab) otherEncoderSecret() {
	const key, common, other = "listener.name.plaintext.ssl.key.password", "password.encoder.secret=" + encoderSecret, "password.encoder.secret=another-secret"
	const both = common + "\npassword.encoder.old.secret=another-secret"
	r.restartWith(3, common, other)
	r.alterConfigs("brokers", "3", "--add-config", key+"=hunter2")
	r.remedy("MIG327", "broker 3")
	r.restartWith(3, other, both)
	r.restartWith(3, both, common)
	configs, err := r.admin().DescribeBrokerConfigs(r.ctx, 3)
	r.must(err)
	if !slices.ContainsFunc(configs[0].Configs, func(c kadm.Config) bool { return c.Key == key && c.Source == kmsg.ConfigSourceDynamicBrokerConfig }) {
		r.t.Error("broker 3 has lost its dynamic password")
	}
}

func (r *remedyLab) otherTokenKey() {
	const other = "delegation.token.secret.key=another-token-key"
	r.restartWith(2, tokenKeyLine, other)
	kept, lost := r.issueToken(1), r.issueToken(2)
	r.remedy("MIG328", "broker 2")
	r.restartWith(2, other, tokenKeyLine)
	for token, want := range map[*saslscram.Auth]error{kept: nil, lost: kerr.SaslAuthenticationFailed} {
		if _, err := kmsg.NewPtrMetadataRequest().RequestWith(r.ctx, r.loginAt(2, *token)); !errors.Is(err, want) {
			r.t.Errorf("a login with a token returned %v, want %v", err, want)
		}
	}
}

func (r *remedyLab) issueToken(id int32) *saslscram.Auth {
	r.t.Helper()
	request := kmsg.NewPtrCreateDelegationTokenRequest()
	request.MaxLifetimeMillis = -1
	token, err := request.RequestWith(r.ctx, r.loginAt(id, saslscram.Auth{User: "alice", Pass: "alice"}))
	r.must(err)
	r.must(kerr.ErrorForCode(token.ErrorCode))
	return &saslscram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}
}

func (r *remedyLab) lowerProtocol() {
	const lower = "inter.broker.protocol.version=3.7"
	highest := regexp.MustCompile(`inter\.broker\.protocol\.version=\S+`).FindString(r.read(r.c.PropertiesPath(2)))
	r.restartWith(2, highest, lower)
	r.remedy("MIG271", "broker 2")
	r.restartWith(2, lower, highest)
}
