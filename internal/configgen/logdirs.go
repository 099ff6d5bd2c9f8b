package configgen

import (
	"slices"
	"strings"
)

// defaultLogDir is Kafka's own default of log.dir.
const defaultLogDir = "/tmp/kafka-logs"

// LogDirs lists the folders that a node with this file writes a
// meta.properties to: those of PartitionDirs, and metadata.log.dir, each once.
func LogDirs(file []byte) ([]string, error) { return folders(file, true) }

// PartitionDirs lists those that hold partitions, and so Kafka's mark of a clean
// stop: log.dirs before log.dir.
func PartitionDirs(file []byte) ([]string, error) { return folders(file, false) }

func folders(file []byte, metadata bool) ([]string, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	dirs := defaultLogDir
	for _, key := range []string{"log.dirs", "log.dir"} {
		if v, ok := doc.Value(key); ok && strings.TrimSpace(v) != "" {
			dirs = v
			break
		}
	}
	list := strings.Split(dirs, ",")
	if metadata {
		dir, _ := doc.Value("metadata.log.dir")
		list = append(list, dir)
	}
	var out []string
	for _, dir := range list {
		dir = strings.TrimSpace(dir)
		if strings.Contains(dir, "${") {
			return nil, &PlaceholderError{bounded(dir), "that another tool replaces", "directory"}
		}
		if dir != "" && !slices.Contains(out, dir) {
			out = append(out, dir)
		}
	}
	return out, nil
}
