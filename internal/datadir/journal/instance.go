package journal

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net"
	"os"
	"slices"
	"syscall"
)

// Instance identifies the journal file in the running kernel, and is empty if
// the system cannot provide that. The store holds an exclusive lock on the file,
// so an earlier process that reported the same value has closed it or exited.
//
// Unlike ID, the value differs for a copy of the directory, on another host and
// after a reboot. It includes the network addresses because a VM that is cloned
// with its memory keeps its boot ID.
func (s *Store) Instance() string {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || len(boot) == 0 || s.file == nil {
		return ""
	}
	file, ok := s.file.Sys().(*syscall.Stat_t)
	addrs, err := net.InterfaceAddrs()
	if !ok || err != nil {
		return ""
	}
	var names []string
	for _, a := range addrs {
		names = append(names, a.String())
	}
	slices.Sort(names)
	digest := sha256.Sum256(fmt.Appendf(nil, "%s %s %d %d %s", s.id, boot, file.Dev, file.Ino, names))
	return hex.EncodeToString(digest[:])
}
