package lab

import (
	"errors"
	"os/exec"
)

// bindToParent fails, because macOS has no parent-death signal, and nodes could outlive the lab.
func bindToParent(*exec.Cmd) error {
	return errors.New("a local Kafka cluster requires Linux: rehearse on a Linux host, or run `migrator demo`")
}
