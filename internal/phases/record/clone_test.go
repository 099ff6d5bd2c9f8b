package record

import (
	"reflect"
	"slices"
	"testing"
)

// immutable are the parts of a state that Apply replaces and never modifies in place.
var immutable = []string{"State.Blocked", "State.Agreed", "State.Scheduled", "State.Canceled", "State.Cleanup", "State.Watched", "State.Soak", "State.Window", "State.Turns", "State.Took[]",
	"State.Accepted[]", "State.Rehearsals[]", "State.Drills[]", "State.Run.Plan", "State.Run.NotPreferred", "State.Run.Baseline", "State.Run.Compared",
	"State.Nodes[].Archives", "State.Nodes[].Edited", "State.Nodes[].Limit", "State.Nodes[].Unedited",
	"State.Run.Restored", "State.Run.Approvers", "State.Run.Cursors", "State.Raised", "State.Cleared", "State.Nodes[].Unverified", "State.Nodes[].Reverted", "State.Suspended", "State.Traffic"}

// Readers build the status from a published state on their own goroutines. That is safe
// only if the next Apply shares no mutable memory with it.
func TestClone_SharesNoMutableMemory(t *testing.T) {
	var s State
	populate(reflect.ValueOf(&s).Elem())
	compareMemory(t, "State", reflect.ValueOf(s), reflect.ValueOf(s.clone()))
}

// populate gives every map, slice and pointer one element.
func populate(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		populate(v.Index(0))
	case reflect.Map:
		element := reflect.New(v.Type().Elem()).Elem()
		populate(element)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.Zero(v.Type().Key()), element)
	case reflect.Struct:
		for field, value := range v.Fields() {
			if recursive := field.Type == reflect.PointerTo(v.Type()); field.IsExported() && !recursive {
				populate(value)
			}
		}
	}
}

func compareMemory(t *testing.T, path string, original, clone reflect.Value) {
	t.Helper()
	if slices.Contains(immutable, path) {
		return
	}
	switch kind := original.Kind(); {
	case kind == reflect.Struct:
		for field, value := range original.Fields() {
			if field.IsExported() {
				name := "." + field.Name
				if field.Anonymous { // its fields are promoted
					name = ""
				}
				compareMemory(t, path+name, value, clone.FieldByIndex(field.Index))
			}
		}
	case kind != reflect.Pointer && kind != reflect.Slice && kind != reflect.Map:
	case original.UnsafePointer() == clone.UnsafePointer():
		t.Errorf("%s is shared with the clone: copy it in State.clone, or list it as immutable", path)
	case kind == reflect.Pointer:
		compareMemory(t, path, original.Elem(), clone.Elem())
	case kind == reflect.Slice:
		compareMemory(t, path+"[]", original.Index(0), clone.Index(0))
	default:
		key := reflect.Zero(original.Type().Key())
		compareMemory(t, path+"[]", original.MapIndex(key), clone.MapIndex(key))
	}
}
