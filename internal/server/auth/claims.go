package auth

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
)

// claimSet holds the claims of the ID token or of the userinfo response.
type claimSet = map[string]any

// lookup finds a claim by its name, or a nested claim by a path such as
// realm_access.roles. Names may contain dots themselves (Auth0 requires URLs), so
// the whole name is tried first, then each dot as the separator.
func lookup(claims claimSet, path string) any {
	if value, ok := claims[path]; ok {
		return value
	}
	for dot := strings.LastIndex(path, "."); dot > 0; dot = strings.LastIndex(path[:dot], ".") {
		if nested, ok := claims[path[:dot]].(claimSet); ok {
			if value := lookup(nested, path[dot+1:]); value != nil {
				return value
			}
		}
	}
	return nil
}

// user takes the name from the first source that has one, and the most privileged
// role that any source grants.
func (p *Provider) user(sources []claimSet) (config.User, error) {
	var name string
	best, roles := -1, *cmp.Or(p.roles.Load(), &p.cfg.Roles)
	for _, claims := range sources {
		if name == "" {
			name, _ = lookup(claims, p.cfg.Name).(string)
		}
		for _, r := range roles {
			if claimContains(lookup(claims, p.cfg.Claim), r.Value) {
				best = max(best, slices.Index(config.Roles(), r.Role))
			}
		}
	}
	name = config.NormalizeUser(name)
	switch {
	case name == "":
		return config.User{}, &RefusedError{fmt.Sprintf("the provider sent no claim %q in the ID token or the userinfo response: check service.login.name and service.login.scopes", p.cfg.Name)}
	case !config.ValidUser(name):
		return config.User{}, &RefusedError{fmt.Sprintf("the provider's claim %q is not a valid user name: %q", p.cfg.Name, sanitize.Line(name))}
	case p.cfg.Name == "email" && slices.ContainsFunc(sources, emailUnverified):
		return config.User{}, &RefusedError{name + " is an email address that the provider has not verified"}
	case len(roles) == 0:
		return config.User{}, &RefusedError{"a reload has disabled logins, because service.login was changed, removed or unreadable: check the service log"}
	case best < 0:
		return config.User{}, &RefusedError{fmt.Sprintf("%s has no role: none of the values of the claim %q is listed in service.login.roles", name, p.cfg.Claim)}
	}
	return config.User{Name: name, Role: config.Roles()[best]}, nil
}

// emailUnverified reports any email_verified other than true. Some providers send
// a string, and some omit the claim.
func emailUnverified(claims claimSet) bool {
	switch verified := claims["email_verified"].(type) {
	case nil:
		return false
	case bool:
		return !verified
	case string:
		return !strings.EqualFold(verified, "true")
	default:
		return true
	}
}

// claimContains reports whether a claim, which is a single value or a list, contains value.
func claimContains(claim any, value string) bool {
	if list, ok := claim.([]any); ok {
		return slices.Contains(list, any(value))
	}
	return claim == any(value)
}
