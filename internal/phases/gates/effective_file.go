package gates

import (
	"slices"

	"migrator/internal/configgen"
)

// RanWith reports that a broker's recorded configs agree with a file in each config that an edit has
// changed. They do not if an operator has restarted the broker since that edit.
func (f *EffectiveConfig) RanWith(id int32, file, edited []byte) bool {
	keys, err := configgen.Rewritten(file, edited)
	if err != nil || f == nil || !slices.Contains(f.Brokers, id) {
		return false
	}
	doc, _ := configgen.Parse(file) // Rewritten has parsed it
	return !slices.ContainsFunc(keys, func(key string) bool {
		want := configgen.InEffect(doc.Value, key)
		was, recorded := f.lookup(id, key)
		_, standard := configgen.Standard(key, want)
		reported := recorded || standard && configgen.Told(key, want) != nil
		return reported && !was.Dynamic && !configgen.Alike(was.Value, abbreviateValue(want))
	})
}
