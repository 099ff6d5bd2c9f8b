package configgen

import (
	"bytes"
	"strings"
)

// Tiered reports that a file enables tiered storage. Each poll asks for every broker, so most files are not parsed.
func Tiered(file []byte) bool {
	const key = "remote.log.storage.system.enable"
	if !bytes.Contains(file, []byte(key)) {
		return false
	}
	value, set := last(settingsIn(file), key)
	return set && !strings.EqualFold(strings.TrimSpace(value), "false") // a config provider's value may be true
}
