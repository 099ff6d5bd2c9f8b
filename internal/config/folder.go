package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// loadFolder reads all YAML files of a folder as one configuration, in the order
// of their names: a file for each cluster, and perhaps one for the service.
func loadFolder(folder string) (File, error) {
	files, err := yamlFiles(folder)
	if err != nil {
		return File{}, fmt.Errorf("read configuration: %w", err)
	}
	var parts []configFile
	users := map[string]bool{} // the people of the service may have their file beside the clusters'
	for _, file := range files {
		data, err := readBounded(file)
		if err != nil {
			return File{}, err
		}
		p := readConfigFile(file, data)
		parts, users[filepath.Clean(p.raw.Service.Users.value)] = append(parts, p), true
	}
	parts = slices.DeleteFunc(parts, func(p configFile) bool {
		whole, err := filepath.Abs(p.c.file)
		return err == nil && users[whole]
	})
	if len(parts) == 0 {
		return File{}, &Problems{Path: folder, List: []Problem{{Line: 1, Column: 1, Message: "this directory contains no .yaml file: add one for each cluster"}}}
	}
	return judge(folder, parts)
}

// yamlFiles leaves out what editors and version control hide.
func yamlFiles(folder string) ([]string, error) {
	entries, err := os.ReadDir(folder) // sorted
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range entries {
		path := filepath.Join(folder, e.Name())
		if ext := filepath.Ext(path); ext != ".yaml" && ext != ".yml" || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		info, err := os.Stat(path) // a mounted ConfigMap has links
		if err != nil {
			return nil, err
		}
		if !info.IsDir() {
			out = append(out, path)
		}
	}
	return out, nil
}
