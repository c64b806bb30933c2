//go:build !unix

package fetch

import "os/exec"

// isolate leaves it to package exec to end the command.
func isolate(*exec.Cmd) {}
