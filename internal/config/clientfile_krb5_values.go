package config

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
)

// find returns the first assignment of a key, as Java and MIT Kerberos do.
func (c Krb5Conf) find(section, block, key string) Krb5Setting {
	for _, s := range c.settings {
		if s.section == section && s.block == block && s.Key == key {
			return s
		}
	}
	return Krb5Setting{}
}

// Default is the first of the keys that [libdefaults] sets.
func (c Krb5Conf) Default(keys ...string) Krb5Setting {
	for _, key := range keys {
		if s := c.find("libdefaults", "", key); s.IsSet() {
			return s
		}
	}
	return Krb5Setting{}
}

// ForRealm is a realm's own setting, or else that of [libdefaults].
func (c Krb5Conf) ForRealm(realm, key string) Krb5Setting {
	if s := c.find("realms", realm, key); s.IsSet() {
		return s
	}
	return c.Default(key)
}

// KDCs are the addresses by realm. Like Java, it leaves out KDC proxies.
func (c Krb5Conf) KDCs() map[string][]string {
	kdcs := map[string][]string{}
	for _, s := range c.settings {
		for _, address := range s.Values {
			if s.inRealm() && s.Key == "kdc" && !strings.Contains(address, "://") {
				kdcs[s.block] = append(kdcs[s.block], strings.TrimPrefix(address, "tcp/"))
			}
		}
	}
	return kdcs
}

// DomainRealms are the realms by host or .domain. As in Java, a host's entry also covers its subdomains.
func (c Krb5Conf) DomainRealms() map[string]string {
	realms := map[string]string{}
	for _, s := range c.settings {
		if name := strings.ToLower(s.Key); s.section == "domain_realm" && s.block == "" {
			realms[name] = cmp.Or(realms[name], s.Value())
		}
	}
	for name, realm := range maps.Clone(realms) {
		domain := "." + strings.TrimPrefix(name, ".")
		realms[domain] = cmp.Or(realms[domain], realm)
	}
	return realms
}

func (s Krb5Setting) inRealm() bool {
	return s.section == "realms" && s.block != "" && !strings.Contains(s.block, " ")
}

// String names the setting and its location.
func (s Krb5Setting) String() string {
	return sanitize.Line(fmt.Sprintf("%s = %s (%s:%d)", s.Key, strings.Join(s.Values, " "), s.file, s.line))
}

// IsSet reports whether the file has the key.
func (s Krb5Setting) IsSet() bool { return len(s.Values) > 0 }

// Value is the first word of the value.
func (s Krb5Setting) Value() string { return cmp.Or(s.Values...) }

// IsTrue is false for a key that is not set.
func (s Krb5Setting) IsTrue() bool {
	return slices.Contains([]string{"true", "yes", "y", "on", "1"}, strings.ToLower(s.Value()))
}

// IsFalse is false for a key that is not set.
func (s Krb5Setting) IsFalse() bool {
	return slices.Contains([]string{"false", "no", "n", "off", "0"}, strings.ToLower(s.Value()))
}

// Number accepts no negative value.
func (s Krb5Setting) Number() (int, bool) {
	n, err := strconv.Atoi(s.Value())
	return n, err == nil && n >= 0
}

// The forms of a duration. Each has groups for days, hours, minutes and seconds.
var krb5Durations = []*regexp.Regexp{
	regexp.MustCompile(`^()()()(\d{1,9})$`),
	regexp.MustCompile(`^()(\d{1,5}):([0-5]?\d)(?::([0-5]?\d))?$`),
	regexp.MustCompile(`(?i)^(?:(\d{1,4})d)?(?:(\d{1,5})h)?(?:(\d{1,7})m)?(?:(\d{1,9})s)?$`),
}

// Duration reads 3600, 1:00 or 1d 2h. It is zero for a value that is missing or malformed.
func (s Krb5Setting) Duration() (total time.Duration) {
	for _, form := range krb5Durations {
		if m := form.FindStringSubmatch(strings.Join(s.Values, "")); m != nil {
			for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
				n, _ := strconv.Atoi(m[i+1]) // a missing part is zero
				total += time.Duration(n) * unit
			}
			break
		}
	}
	return total
}
