package connect

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/types"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
)

// ticketCachePath is the file in which kinit stores tickets for this process.
func ticketCachePath(k *config.Kerberos, conf config.Krb5Conf) (string, error) {
	if k.TicketCache != config.DefaultTicketCache {
		return k.TicketCache, nil
	}
	uid := strconv.Itoa(os.Getuid())
	standard := "/tmp/krb5cc_" + uid
	name := cmp.Or(os.Getenv("KRB5CCNAME"), strings.NewReplacer("%{uid}", uid, "%{euid}", uid, "%{TEMP}", "/tmp").Replace(conf.Default("default_ccache_name").Value()), standard)
	kind, path, typed := strings.Cut(name, ":")
	if !typed {
		return name, nil
	}
	if strings.EqualFold(kind, "FILE") {
		return path, nil
	}
	if _, err := os.Stat(standard); err == nil { // Java cannot read the other types either, and uses this file
		return standard, nil
	}
	return "", fmt.Errorf("the default ticket cache has the type %s, but only files can be read: run kinit -c FILE:PATH, and set sasl.ticket_cache", sanitize.Line(kind))
}

// ticketCache is one that holds a valid ticket-granting ticket.
type ticketCache struct {
	*credentials.CCache
	principal string
	expires   time.Time
}

func readTicketCache(k *config.Kerberos, conf config.Krb5Conf) (cache ticketCache, err error) {
	path, err := ticketCachePath(k, conf)
	if err != nil {
		return cache, err
	}
	data, err := readStore(path)
	if err != nil {
		return cache, fmt.Errorf("read the ticket cache: %w: run kinit", err)
	}
	if cache.CCache = parseTicketCache(data); cache.CCache == nil {
		return cache, fmt.Errorf("%s is not a ticket cache", path)
	}
	realm := cache.GetClientRealm()
	cache.principal = sanitize.Line(cache.GetClientPrincipalName().PrincipalNameString() + "@" + realm)
	tgt, ok := cache.GetEntry(types.PrincipalName{NameString: []string{"krbtgt", realm}})
	switch {
	case k.Principal != "" && k.Principal != cache.principal && k.Principal+"@"+conf.Default("default_realm").Value() != cache.principal:
		return cache, fmt.Errorf("the ticket cache %s belongs to %s", path, cache.principal)
	case !ok:
		return cache, fmt.Errorf("the ticket cache %s has no ticket-granting ticket: run kinit", path)
	case time.Now().After(tgt.EndTime):
		return cache, fmt.Errorf("the ticket in %s expired at %s: run kinit; no restart is needed", path, tgt.EndTime.UTC().Format(time.RFC3339))
	}
	cache.expires = tgt.EndTime
	return cache, nil
}

// parseTicketCache is nil for any other file. The library panics on a short one.
func parseTicketCache(data []byte) (cache *credentials.CCache) {
	defer func() {
		if recover() != nil {
			cache = nil
		}
	}()
	if cache = new(credentials.CCache); cache.Unmarshal(data) != nil {
		return nil
	}
	return cache
}

// Principal is as whom migrator authenticates with Kerberos.
func Principal(k *config.Kerberos) (string, error) {
	if k.Principal != "" {
		return k.Principal, nil
	}
	conf, err := config.ReadKrb5Conf(k.Conf)
	if err != nil {
		return "", err
	}
	cache, err := readTicketCache(k, conf)
	return cache.principal, err
}
