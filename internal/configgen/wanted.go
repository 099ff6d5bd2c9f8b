package configgen

import (
	"slices"

	"migrator/internal/kafka/cluster"
)

// Wanted answers which keys of a rendered file its mode and the configuration
// ask for, whatever lay there before; a person's own lines are not among them.
func Wanted(role cluster.Role, mode cluster.Mode, rendered []byte, s Settings, extra []Setting) ([]string, error) {
	rows, err := table(role, mode, s)
	if err != nil {
		return nil, err
	}
	doc, err := Parse(rendered)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(doc.Keys(), func(key string) bool {
		asked := slices.ContainsFunc(rows, func(r row) bool { return r.op == opSet && r.key == key && !r.incidental })
		return !asked && !slices.ContainsFunc(extra, func(e Setting) bool { return e.Key == key })
	}), nil
}
