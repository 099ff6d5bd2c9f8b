package config

import (
	"fmt"
	"net/netip"
	"net/url"
)

// Login configures dashboard login with OpenID Connect.
type Login struct {
	Issuer   string
	ClientID string
	Secret   *SecretSource // nil: a public client
	Name     string        // claim that identifies the user in the journal
	Claim    string        // claim that determines roles
	Scopes   []string      // requested in addition to openid, profile and email
	Roles    []LoginRole
}

// LoginRole grants a role to users whose claim contains Value.
type LoginRole struct {
	Value string
	Role  Role
}

type rawDashboardLogin struct {
	Issuer   text      `yaml:"issuer"`
	ClientID text      `yaml:"client_id"`
	Secret   rawSecret `yaml:"client_secret"`
	Name     text      `yaml:"name"`
	Claim    text      `yaml:"claim"`
	Scopes   texts     `yaml:"scopes"`
	Roles    []struct {
		Value text `yaml:"value"`
		Role  text `yaml:"role"`
	} `yaml:"roles"`
}

func (c *checker) login(at string, raw rawDashboardLogin) *Login {
	l := &Login{Name: "email", Claim: "groups"}
	l.Issuer = c.secureURL(at+".issuer", raw.Issuer, "the provider's issuer, such as https://sso.example.com/realms/ops")
	l.ClientID, _ = c.required(at+".client_id", raw.ClientID, "the client ID of this service at the provider")
	l.Secret = c.secret(at+".client_secret", raw.Secret)
	if v, ok := c.scalar(at+".name", raw.Name); ok {
		l.Name = v
	}
	if v, ok := c.scalar(at+".claim", raw.Claim); ok {
		l.Claim = v
	}
	l.Scopes, _ = c.list(at+".scopes", raw.Scopes.listed(), "[groups], if the provider returns groups only on request")
	if len(raw.Roles) == 0 {
		c.addMissing(at+".roles", "a list such as [{value: kafka-admins, role: approver}]; users with none of the values are denied access")
	}
	for i, r := range raw.Roles {
		entryPath := fmt.Sprintf("%s.roles[%d]", at, i)
		var role LoginRole
		role.Value, _ = c.required(entryPath+".value", r.Value, "a value of the claim "+l.Claim)
		if _, ok := c.required(entryPath+".role", r.Role, "viewer, operator or approver"); ok {
			role.Role = c.parseRole(entryPath+".role", r.Role)
		}
		l.Roles = append(l.Roles, role)
	}
	return l
}

// secureURL validates a required URL, which must use https unless its host is a loopback address.
func (c *checker) secureURL(at string, t text, hint string) string {
	v, ok := c.required(at, t, hint)
	if !ok {
		return ""
	}
	u, err := url.Parse(v)
	switch {
	case err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "":
		c.add(at, "must be a URL such as https://host/path, without a user, password or query")
	case u.Scheme != "https" && (u.Scheme != "http" || !isLoopback(u.Hostname())):
		c.add(at, "%q does not use https, so credentials could be intercepted", v)
	}
	return v
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
