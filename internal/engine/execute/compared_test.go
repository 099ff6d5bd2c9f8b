package execute

import (
	"testing"
)

func TestCheckCompared(t *testing.T) {
	for name, c := range map[string]struct {
		compared *int64
		offset   int64
		allowed  bool
	}{
		"nothing was migrated":            {nil, -1, true},
		"a plan without the step compare": {nil, 498, false},
		"the compared offset":             {new(int64(498)), 498, true},
		"a controller has written since":  {new(int64(498)), 499, false},
		"migrated after the comparison":   {new(int64(0)), 498, false},
	} {
		if err := (Task{Compared: c.compared}).checkCompared("payments", c.offset); (err == nil) != c.allowed {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A metadata migration that has halted the controllers leaves no log to poll.
func TestSaveImage_DoesNotBlockARevertWithoutAQuorum(t *testing.T) {
	if res, err := new(Executor).saveImage(t.Context(), Task{}); err != nil || res.Blob != "" {
		t.Errorf("%+v, %v", res, err)
	}
}
