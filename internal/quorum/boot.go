package quorum

import (
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
)

// BootAdvice explains how to power on the host of a lost controller without starting the
// controller. A node without a known service manager gets general advice.
func BootAdvice(n config.Node) string {
	command := func(argv []string) string { return cmdline.Of(argv).Code() }
	disable, enable := n.Commands.Disable, n.Commands.Enable
	text := "boot it with the controller port blocked in both directions, stop the controller"
	if unit, ok := n.Unit(); ok {
		text = fmt.Sprintf("add `systemd.mask=%s` to the kernel command line for one boot (or block the controller port in both directions), stop the controller", unit)
	}
	if len(n.Commands.Stop) > 0 {
		text += " with " + command(n.Commands.Stop)
	}
	if text += ", and disable its autostart"; len(disable) > 0 {
		text += " with " + command(disable)
	}
	if text += ". Then reboot normally or unblock the port. After the controller has rejoined, enable autostart again"; len(enable) > 0 {
		text += " with " + command(enable)
	}
	return text + "."
}
