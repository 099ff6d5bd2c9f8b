package findings

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestHazards_AreFoundClearOrUnknown(t *testing.T) {
	hazards := []Hazard{{Seen: "other.service"}}
	harmful := machine(1, Machine{Dependencies: known(Dependencies{OnRestart: hazards})})
	latent := machine(1, Machine{Dependencies: known(Dependencies{Latent: hazards})})
	unread := machine(1, Machine{Dependencies: facts.Unknown[Dependencies]("no bus", "test", time.Unix(1, 0)),
		StartupHazards: facts.Unknown[map[string]Hazard]("no find", "test", time.Unix(1, 0))})
	rejected := machine(1, Machine{Admission: facts.Unknown[bool]("denied", "test", time.Unix(1, 0))})
	judgeAll(t, []seen{
		{"harmful", harmful, "MIG463", Found, "other.service"},
		{"harmful", harmful, "MIG464", Clear, ""},
		{"latent", latent, "MIG463", Clear, ""},
		{"latent", latent, "MIG464", Found, "other.service"},
		{"immutable file", machine(1, Machine{Unwritable: known("immutable")}), "MIG475", Found, "immutable"},
		{"writable file", machine(1, Machine{Unwritable: known("")}), "MIG475", Clear, ""},
		{"lost trial", machine(1, Machine{Unwritable: facts.Unknown[string]("lost", "test", time.Unix(1, 0))}), "MIG475", Unknown, "lost"},
		{"rejected pod", rejected, "MIG465", Found, "denied"},
		{"admitted pod", machine(1, Machine{Admission: known(true)}), "MIG465", Clear, ""},
		{"unread", unread, "MIG463", Unknown, "no bus"},
		{"unread", unread, "MIG360", Unknown, "no find"},
	})
}
