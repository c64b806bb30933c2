package harness

import (
	"context"
	"errors"
	"flag"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// Run runs a benchmark whose flags have been parsed. It returns a cli.UsageError if they are wrong.
type Run func(context.Context) error

// Setup says which programs a benchmark runs, and where their data goes. The zero value builds
// this checkout and uses the folder for temporary files.
type Setup struct {
	Binary string // a stemedb that has its stemectl beside it
	Dir    string
}

// AddFlags lets the command line choose the setup.
func (s *Setup) AddFlags(flags *flag.FlagSet) {
	flags.StringVar(&s.Binary, "binary", "", "path of the stemedb to measure, which has its stemectl beside it; default: build this checkout")
	flags.StringVar(&s.Dir, "dir", "", "folder on the disk to measure; default: the one for temporary files")
}

// AddSettingsFlag lets the command line add to the settings of the measured nodes.
func AddSettingsFlag(flags *flag.FlagSet, settings map[string]string) {
	flags.Func("set", "a setting of the measured stemedb as `name=value`; may be repeated", func(pair string) error {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return errors.New("write it as name=value")
		}
		settings[name] = value
		return nil
	})
}

// Program returns the absolute path of stemedb or stemectl.
func (s Setup) Program(ctx context.Context, name string) (string, error) {
	if s.Binary == "" {
		return localcluster.Build(ctx, "cmd/"+name)
	}
	path, err := exec.LookPath(s.Binary)
	if err != nil {
		return "", err
	}
	if name != "stemedb" {
		path = filepath.Join(filepath.Dir(path), name)
	}
	return filepath.Abs(path)
}

// Start starts a new cluster and waits until it is ready. The caller closes it.
func (s Setup) Start(ctx context.Context, nodes int, settings map[string]string) (*localcluster.TemporaryCluster, error) {
	server, err := s.Program(ctx, "stemedb")
	if err != nil {
		return nil, err
	}
	return localcluster.TemporaryOf(ctx, server, s.Dir, nodes, settings)
}
