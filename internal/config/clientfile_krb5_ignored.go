package config

import "slices"

// warnOfIgnoredKrb5 names each key of a krb5.conf that changes a Java client's login, but not migrator's.
func (c *checker) warnOfIgnoredKrb5(at, file string) {
	conf, _ := ReadKrb5Conf(file) // the login reports an unreadable file, which may exist only on the service's host
	named := map[string]bool{}
	for _, s := range conf.settings {
		key, reason := s.Key, conf.whyIgnored(s)
		if s.section == "capaths" {
			key = "[capaths]"
		}
		if reason == "" || named[key] {
			continue
		}
		named[key] = true
		message := Problem{Path: key, Line: s.line, Column: 1, Message: "ignored: " + reason}.In(s.file)
		if !slices.ContainsFunc(c.warnings, func(p Problem) bool { return p.Message == message }) { // several logins share one file
			c.warn(at, "%s", message)
		}
	}
}

// whyIgnored is empty for a setting that migrator applies, that Java ignores too, or that cannot affect
// a connection. Ticket flags such as forwardable cannot, because Kafka's clients delegate no ticket.
func (c Krb5Conf) whyIgnored(s Krb5Setting) string {
	first := c.find(s.section, s.block, s.Key)
	switch {
	case s.section == "capaths" && s.Value() != ".":
		return "migrator requests a cross-realm ticket from its own realm, and follows the KDC's referrals"
	case first.file != s.file || first.line != s.line:
		return "" // Java reads only the first assignment too
	case s.section == "libdefaults" && s.block == "":
		if reason := c.whyDefaultIgnored(s); reason != "" {
			return reason
		}
	case !s.inRealm():
		return ""
	}
	switch _, isNumber := s.Number(); {
	case s.Key == "kdc_timeout":
		return "migrator waits 5 seconds for each KDC"
	case s.Key == "max_retries":
		return "migrator tries each KDC once per protocol, and repeats a failed login later"
	case s.Key == "udp_preference_limit" && !isNumber:
		return "the value is not a number of bytes"
	}
	return ""
}

func (c Krb5Conf) whyDefaultIgnored(s Krb5Setting) string {
	addresses := c.Default("noaddresses").IsFalse() || c.Default("no_addresses").IsFalse()
	switch key := s.Key; {
	case (key == "clockskew" || key == "ticket_lifetime") && s.Duration() == 0:
		return "the value is not a positive duration, such as 300 or 10h"
	case key == "canonicalize" && s.IsTrue():
		return "migrator does not request name canonicalization: write its principal as the KDC stores it"
	case (key == "noaddresses" || key == "no_addresses") && s.IsFalse(), key == "extra_addresses" && addresses:
		return "migrator requests tickets without addresses"
	case key == "default_checksum":
		return "migrator uses the checksum type of the session key"
	case key == c.Default("dns_lookup_realm", "dns_fallback").Key && s.IsTrue() && !c.Default("default_realm").IsSet():
		return "migrator does not look up the default realm in DNS: set default_realm"
	}
	return ""
}
