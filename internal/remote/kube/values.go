package kube

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/goccy/go-yaml"

	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
	"migrator/internal/config"
)

// variablesKey is the list in which Bitnami's chart 22 and 23 takes further variables.
const variablesKey = "extraEnvVars"

// mergedVariables returns values in which the exported variables are added to the user's own, as
// the export asks the user to do. Helm itself replaces a list. It is empty if none are exported.
func mergedVariables(ownFiles []string, exported string) ([]byte, error) {
	added, err := variablesIn([]byte(exported), nil)
	if err != nil || added == nil {
		return nil, err
	}
	var own []any
	for _, file := range ownFiles {
		data, err := limit.ConfigFile.ReadFile(file)
		if err == nil {
			own, err = variablesIn(data, own)
		}
		if err != nil {
			return nil, fmt.Errorf("read the values in %s: %w", filepath.Base(file), err)
		}
	}
	name := func(variable any) string { fields, _ := variable.(map[string]any); return fmt.Sprint(fields["name"]) }
	own = slices.DeleteFunc(own, func(v any) bool {
		return slices.ContainsFunc(added, func(a any) bool { return name(a) == name(v) })
	})
	return json.Marshal(object{variablesKey: append(own, added...)})
}

// variablesIn returns the list of a values file, or earlier if the file has none.
func variablesIn(file []byte, earlier []any) ([]any, error) {
	file, err := textfile.DecodeUTF8(file)
	if err := cmp.Or(err, config.CheckYAMLLimits(file)); err != nil {
		return nil, err
	}
	var parsed any
	if yaml.UnmarshalWithOptions(file, &parsed, yaml.AllowDuplicateMapKey()) != nil {
		return nil, errors.New("they are not valid YAML") // the error could quote a secret
	}
	values, _ := parsed.(map[string]any)
	value, set := values[variablesKey]
	if !set {
		return earlier, nil
	}
	list, ok := value.([]any)
	if !ok && value != nil {
		return nil, errors.New(variablesKey + " is not a list, so the exported variables cannot be added to it")
	}
	return list, nil
}
