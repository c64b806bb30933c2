package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

const (
	devMaxNodes = 9
	// devStopTime is longer than a graceful stop takes with default settings.
	devStopTime = 25 * time.Second
	// devRestartPause leaves the time to look at a cluster that lacks a node.
	devRestartPause    = 10 * time.Second
	devMaxRestartPause = time.Minute
	// devQuietStart is how long a person waits for the banner before the nodes' warnings are shown.
	devQuietStart = 20 * time.Second
)

// devCluster is a cluster of child processes on loopback.
type devCluster struct {
	nodes    int
	basePort int
	dataDir  string
	out      io.Writer
	// terminal says that a person reads the output.
	terminal bool
}

func devCommand() *cobra.Command {
	var d devCluster
	cmd := &cobra.Command{
		Use: "dev", Short: "Run a local cluster for development",
		Long: `Run a cluster on loopback for development. By default it has three processes, with HTTP on ports
18180, 18190 and 18200. Each node's node-to-node and gossip ports are its HTTP port plus 2 and plus
3. HTTP is not encrypted. A line is printed when all nodes are ready. On a terminal, the address of
the console follows, and the nodes log only warnings unless STEMEDB_LOG_LEVEL is set.

The id of each process is printed, so that you can kill one. The others carry on, and it starts
again after 10 seconds. While it fails at its start, that pause doubles up to a minute. Only a node
that fails before the cluster was ever ready ends the command.

Data is stored in --data-dir, or in a temporary folder that is removed at the end. Give other
settings of "stemedb serve" as environment variables.`,
		Example: `  stemedb dev
  stemedb dev --nodes 1 --data-dir data`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			d.out, d.terminal = cmd.ErrOrStderr(), onTerminal()
			if err := d.validate(); err != nil {
				return err
			}
			if err := d.run(cmd.Context()); err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return nil
		},
	}
	cmd.Flags().IntVar(&d.nodes, "nodes", 3, fmt.Sprintf("number of nodes, 1 to %d", devMaxNodes))
	cmd.Flags().IntVar(&d.basePort, "base-port", 18180, "HTTP port of the first node; each further node is 10 higher")
	cmd.Flags().StringVar(&d.dataDir, "data-dir", "", "folder for the nodes' data (default: a temporary one, removed at the end)")
	return cmd
}

func (d *devCluster) validate() error {
	if d.nodes < 1 || d.nodes > devMaxNodes {
		return fmt.Errorf("--nodes %d: 1 to %d are possible", d.nodes, devMaxNodes)
	}
	if last := d.basePort + localcluster.PortStep*d.nodes; d.basePort < 1 || last > 65535 {
		return fmt.Errorf("--base-port %d: the nodes would use ports %d to %d", d.basePort, d.basePort, last)
	}
	return nil
}

func (d *devCluster) run(ctx context.Context) error {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	folder := d.dataDir
	if d.dataDir == "" {
		tmp, err := os.MkdirTemp("", "stemedb-dev-")
		if err != nil {
			return fmt.Errorf("make a folder for the data: %w", err)
		}
		defer os.RemoveAll(tmp)
		d.dataDir, folder = tmp, "a temporary folder"
	}

	env := devEnvironment(os.Environ())
	view, err := d.view(env)
	if err != nil {
		return err
	}
	if view.quiet {
		env = append(env, "STEMEDB_LOG_LEVEL=warn")
	}

	lines := &lineWriter{out: d.out, holding: view.quiet}
	cluster, err := d.prepare(lines, env)
	if err != nil {
		return err
	}

	starting := true
	supervisor := localcluster.Supervisor{
		Cluster: cluster, Pause: devRestartPause, MaxPause: devMaxRestartPause,
		Ready: func() {
			starting = false
			if d.nodes > 1 {
				lines.print("dev", "To see a node fail, kill one of the processes "+processIDs(cluster)+".")
			}
			lines.print("ready", strings.Join(cluster.URLs(), " "))
			if d.terminal {
				fmt.Print(banner(d.localURLs(), folder, view.auth, "STEMEDB_LOG_LEVEL=info"))
			}
			lines.release(isAboutForming)
		},
		Say: func(sentence string) {
			if !starting || !view.quiet {
				lines.print("dev", sentence)
			}
		},
	}
	slowStart := time.AfterFunc(devQuietStart, func() { lines.release(nil) })
	err = supervisor.Run(ctx)
	slowStart.Stop()
	stop() // a second Ctrl-C ends the program at once

	if view.quiet { // the nodes miss each other while they stop
		lines.hold()
	}
	err = errors.Join(err, supervisor.Stop(devStopTime), cluster.Close())
	if err != nil {
		lines.release(nil)
	}
	return err
}

// localURLs are the addresses of the nodes as a person types them.
func (d *devCluster) localURLs() []string {
	var urls []string
	for i := range d.nodes {
		urls = append(urls, "http://localhost:"+strconv.Itoa(d.basePort+localcluster.PortStep*i))
	}
	return urls
}

func processIDs(cluster *localcluster.Cluster) string {
	var ids []string
	for _, n := range cluster.Nodes {
		ids = append(ids, fmt.Sprintf("%d (%s)", n.PID(), n.Name))
	}
	return strings.Join(ids, ", ")
}

func (d *devCluster) prepare(lines *lineWriter, env []string) (*localcluster.Cluster, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	var ports []int
	for i := range d.nodes {
		port := d.basePort + localcluster.PortStep*i
		if err := localcluster.PortsFree(port); err != nil {
			return nil, fmt.Errorf("%w: stop what uses it, or give another --base-port", err)
		}
		ports = append(ports, port)
	}
	return localcluster.New(localcluster.Options{
		Binary: self, Dir: d.dataDir, Ports: ports, Env: env,
		Output: func(n *localcluster.Node) io.WriteCloser { return &prefixWriter{name: n.Name, to: lines} },
	})
}

// devView is what the nodes' settings mean for a person at a terminal.
type devView struct {
	// quiet says that nobody has chosen a log level, and auth that commands need an API key.
	quiet, auth bool
}

func (d *devCluster) view(env []string) (view devView, _ error) {
	if !d.terminal {
		return view, nil
	}

	flags := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	settings.AddFlags(flags)
	effective, err := settings.Resolve(flags, env)
	if err != nil {
		return view, err
	}

	view.auth = settings.RequireAPIKeys(effective)
	for _, e := range effective {
		if e.Name == "log-level" {
			view.quiet = e.From == settings.FromDefault
		}
	}
	return view, nil
}

// devEnvironment leaves out what is each node's own, and makes the log readable
// unless the environment says otherwise.
func devEnvironment(environ []string) []string {
	own := map[string]bool{}
	format := ""
	for _, s := range settings.All() {
		switch s.Name {
		case "data-dir", "node-id", "http-addr", "cluster-addr", "gossip-addr", "advertise-addr", "join", "bootstrap-expect", "http-tls-cert", "http-tls-key":
			own[s.Env()] = true
		case "log-format":
			format = s.Env()
		}
	}
	env := []string{format + "=text"} // a later value of the same name wins
	for _, pair := range environ {
		if name, _, _ := strings.Cut(pair, "="); !own[name] {
			env = append(env, pair)
		}
	}
	return env
}
