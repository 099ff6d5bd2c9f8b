package main

import (
	"os"
	"os/user"
	"strconv"

	"migrator/internal/datadir/journal"
	"migrator/internal/server/client"
)

// serviceUser is the account that the packages create.
const serviceUser = "migrator"

// checkRootInServiceDirectory keeps root out of the packaged service's data directory. The service
// could not open the files that root leaves there, even if it had a stopped broker to start.
func checkRootInServiceDirectory(data string) error {
	if os.Geteuid() != 0 || !client.UnitInstalled() {
		return nil
	}
	account, err := user.Lookup(serviceUser)
	if err != nil {
		return nil
	}
	uid, err := strconv.Atoi(account.Uid)
	if err != nil {
		return err
	}
	return checkDataOwner(data, uid, 0)
}

// checkDataOwner accepts a journal that the caller already owns, so that an existing setup keeps working.
func checkDataOwner(data string, serviceUID, callerUID int) error {
	isAnothers := serviceUID != callerUID && journal.OwnedBy(data, serviceUID)
	if !isAnothers || journal.OwnedBy(journal.File(data), callerUID) {
		return nil
	}
	return usagef("--data %s belongs to the user %s, whose service could not open the files that root would create: run this command with sudo -u %[2]s, or specify another directory", data, serviceUser)
}
