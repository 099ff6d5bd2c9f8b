package main

import (
	"os"
	"os/user"
	"strconv"
	"syscall"

	"migrator/internal/datadir/journal"
)

// serviceUser is the account that the packages create.
const serviceUser = "migrator"

// checkRootInServiceDirectory keeps root out of the packaged service's data directory. The service
// could not open the files that root leaves there, even if it had a stopped broker to start.
func checkRootInServiceDirectory(data string) error {
	account, err := user.Lookup(serviceUser)
	if err != nil || os.Geteuid() != 0 {
		return nil
	}
	return checkDataOwner(data, account.Uid, "0")
}

// checkDataOwner accepts a journal that the caller already owns, as earlier releases did.
func checkDataOwner(data, serviceUID, callerUID string) error {
	isAnothers := serviceUID != callerUID && ownerOf(data) == serviceUID
	if !isAnothers || ownerOf(journal.Path(data)) == callerUID {
		return nil
	}
	return usagef("--data %s belongs to the user %s, whose service could not open the files that root would create: run this command with sudo -u %[2]s, or specify another directory", data, serviceUser)
}

// ownerOf returns the user ID of a file's owner, or "" if there is no such file.
func ownerOf(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	return strconv.Itoa(int(stat.Uid))
}
