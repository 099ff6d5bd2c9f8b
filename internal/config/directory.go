package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"migrator/internal/base/limit"
)

// loadFolder loads all YAML files in a directory as one configuration, in name order. Typically
// there is one file per cluster, and optionally one for the service.
func loadFolder(dir string) (File, error) {
	files, err := yamlFiles(dir)
	if err != nil {
		return File{}, fmt.Errorf("read configuration: %w", err)
	}
	var parts []configFile
	users := map[string]bool{} // the users file may be in the same directory
	size := 0
	for _, file := range files {
		data, err := readBounded(file)
		if err != nil {
			return File{}, err
		}
		size += len(data)
		if err := limit.ConfigDirectory.Check(size); err != nil {
			return File{}, &Problems{Path: dir, List: []Problem{{Line: 1, Column: 1, Message: err.Error()}}}
		}
		p := readConfigFile(file, data)
		parts, users[filepath.Clean(p.raw.Service.Users.value)] = append(parts, p), true
	}
	parts = slices.DeleteFunc(parts, func(p configFile) bool {
		absPath, err := filepath.Abs(p.c.file)
		return err == nil && users[absPath]
	})
	if len(parts) == 0 {
		return File{}, &Problems{Path: dir, List: []Problem{{Line: 1, Column: 1, Message: "this directory contains no .yaml file: add one for each cluster"}}}
	}
	return judge(dir, parts)
}

// yamlFiles lists the YAML files in dir. It skips hidden files, such as those of editors and
// version control.
func yamlFiles(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir) // sorted
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if ext := filepath.Ext(path); ext != ".yaml" && ext != ".yml" || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		// Stat follows the symlinks of a mounted ConfigMap. A broken one fails when it is read.
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			out = append(out, path)
		}
	}
	return out, nil
}
