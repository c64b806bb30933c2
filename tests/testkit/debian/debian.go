// Package debian runs the programs that scripts/debian-programs.sh has unpacked, with their own libraries.
package debian

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Command returns the command that runs haproxy or nginx from the folder .cache of a checkout.
func Command(ctx context.Context, checkout, program string, args ...string) (*exec.Cmd, error) {
	folder, err := filepath.Abs(filepath.Join(checkout, ".cache/debian", program))
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(folder + "/.complete"); err != nil {
		return nil, fmt.Errorf("%s is missing, so run scripts/debian-programs.sh first: %w", program, err)
	}
	root := folder + "/root"
	libraries := root + "/lib/x86_64-linux-gnu:" + root + "/usr/lib/x86_64-linux-gnu"
	args = append([]string{"--library-path", libraries, root + "/usr/sbin/" + program}, args...)
	return exec.CommandContext(ctx, root+"/lib64/ld-linux-x86-64.so.2", args...), nil
}
