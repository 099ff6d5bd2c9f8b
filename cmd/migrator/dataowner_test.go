package main

import (
	"os"
	"strings"
	"testing"
)

func TestDataOwner_OnlyTheServicesDirectoryIsRefused(t *testing.T) {
	data, owner, other := t.TempDir(), os.Geteuid(), os.Geteuid()+1
	if err := checkDataOwner(data, owner, other); err == nil || !strings.Contains(err.Error(), "sudo -u migrator") {
		t.Errorf("another user in the service's directory: %v", err)
	}
	for name, err := range map[string]error{
		"the service's user":       checkDataOwner(data, owner, owner),
		"another user's directory": checkDataOwner(data, other, owner),
		"a new directory":          checkDataOwner(data+"/new", owner, other),
	} {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
