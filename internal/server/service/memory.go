package service

import (
	"os"
	"runtime/debug"
)

// gcPercent keeps the heap close to the metadata that the service holds. An idle service allocates
// little, so it can afford the more frequent collections.
const gcPercent = 25

// SaveMemory tunes the garbage collector of a process that runs a service, unless GOGC is set.
func SaveMemory() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}
