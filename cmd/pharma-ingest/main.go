package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/exitcode"
)

// The exit codes.
const (
	exitError       = 1 // something failed that is none of the below
	exitUsage       = 2 // the command line is wrong
	exitRefused     = 4 // the cluster refused some of the claims
	exitUnavailable = 5 // no node answered, or none could take a write
)

const apiKeyVar = "STEMEDB_API_KEY"

func main() { cli.Main(rootCommand(), exitCode) }

// exitCode is that of an error; one without a code comes from reading the
// command line.
func exitCode(err error) int { return exitcode.Of(err, exitUsage) }

type options struct {
	urls          []string
	urlsFrom      string // the flag, the variable or the default
	apiKey        string
	keyring       string
	withConflicts bool
	dryRun        bool
	verbose       bool
	format        string
}

func rootCommand() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "pharma-ingest",
		Short: "Load a demonstration corpus of pharmacological claims into a StemeDB cluster",
		Long: `Load a demonstration corpus of pharmacological claims into a StemeDB cluster.

Every claim has a citation and is signed with a signing key that represents the
organisation behind the source. Running the command again adds nothing.

The corpus is a demonstration. Nobody has checked it, and it is not medical advice.

Exit codes: 0 done, 1 error, 2 wrong command line, 4 some claims refused,
5 cluster unavailable.`,
		Example: `  pharma-ingest --with-conflicts
  pharma-ingest --dry-run`,
		Version: cli.Version("pharma-ingest"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			write, err := reportWriter(o.format, o.verbose || o.dryRun)
			if err != nil {
				return err
			}
			if !o.dryRun {
				if o, err = o.complete(); err != nil {
					return err
				}
			}
			r, err := ingest(cmd.Context(), o)
			if r != nil {
				err = errors.Join(err, write(cmd.OutOrStdout(), r))
			}
			return asCoded(err)
		},
	}
	f := cmd.Flags()
	f.StringArrayVar(&o.urls, "api-url", nil,
		"base URL of a node; repeat it for several nodes of one cluster (default: the list in the variable "+cli.URLVariable+", or else "+cli.DefaultURL+")")
	f.StringVar(&o.apiKey, "api-key", "", "API key, sent as X-API-Key (default: the variable "+apiKeyVar+")")
	f.StringVar(&o.keyring, "keyring", "", "folder of the signing keys, made at the first run (default: stemedb/pharma-keyring in the user's configuration folder)")
	f.BoolVar(&o.withConflicts, "with-conflicts", false, "also send the claims that disagree with the others")
	f.BoolVar(&o.dryRun, "dry-run", false, "list the claims without sending them or creating signing keys")
	f.BoolVar(&o.verbose, "verbose", false, "list every claim before the summary (refused claims are always listed)")
	f.StringVar(&o.format, "format", formatTable, "format of the report: "+formatTable+" or "+formatJSON)
	return cmd
}

// complete fills in what the command line leaves to the environment, and checks
// the rest before any key is made.
func (o options) complete() (options, error) {
	if o.apiKey == "" {
		o.apiKey = os.Getenv(apiKeyVar)
	}
	if o.keyring == "" {
		base, err := os.UserConfigDir()
		if err != nil {
			return o, fmt.Errorf("there is no default folder for the signing keys: %w; give a folder with --keyring", err)
		}
		o.keyring = filepath.Join(base, "stemedb", "pharma-keyring")
	}
	o.urls, o.urlsFrom = cli.NodeURLs("--api-url", o.urls)
	if _, err := client.New(o.urls); err != nil {
		return o, fmt.Errorf("%s: %w", o.urlsFrom, err)
	}
	return o, nil
}
