package agents

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/mcphost"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

type mcpInstallFlags struct {
	config, key     string
	name            string
	readOnly, write bool
	scope           scopeFlag
}

func mcpInstallCommand(a *shell.App) *cobra.Command {
	var f mcpInstallFlags
	cmd := &cobra.Command{
		Use: "install HOST", Short: "Add StemeDB to the configuration of an MCP host",
		Long: `Show the entry that would be added to the configuration of an MCP host, or add it with --write.
The entry contains the current --url, --ca and API key. If the file may be shared, because --config
names it or it lies in a git repository, the API key goes into a private file in the keyring instead.
With --data-dir no server is needed: the host starts an embedded node on that folder.

Hosts: ` + strings.Join(mcphost.Names(), ", "),
		Example: `  stemectl mcp install cursor
  stemectl mcp install cursor --write
  stemectl mcp install cursor --data-dir ~/memory --write
  stemectl mcp install claude-code --config .mcp.json --read-only --write`,
		ValidArgs: mcphost.Names(),
		RunE: func(cmd *cobra.Command, args []string) error {
			host, err := mcphost.Lookup(args[0])
			if err != nil {
				return shell.Usage(err)
			}
			return f.run(a, cmd, host)
		},
	}
	cmd.Flags().BoolVar(&f.write, "write", false, "change the file instead of only showing the entry")
	cmd.Flags().StringVar(&f.config, "config", "", "configuration file (default: the host's, for this user)")
	cmd.Flags().StringVar(&f.key, "key", "", "signing key of the agent, made if it is missing (default: mcp-HOST.pem in the folder of --data-dir or the keyring)")
	cmd.Flags().StringVar(&f.name, "name", "", "name of the agent, which other agents see beside its claims (default: HOST)")
	cmd.Flags().BoolVar(&f.readOnly, "read-only", false, "offer only the tools that read")
	f.scope.addTo(cmd)
	return cmd
}

func (f *mcpInstallFlags) run(a *shell.App, cmd *cobra.Command, host mcphost.Host) (err error) {
	if err := shell.Required(f.key == "" || !f.readOnly, "give --key or --read-only, not both"); err != nil {
		return err
	}
	if f.key == "" && !f.readOnly {
		f.key = shell.KeyFile(a.DataDir, "mcp-"+host.Name+".pem")
	}
	if f.config == "" {
		if f.config, err = host.Path(); err != nil {
			return fmt.Errorf("find the configuration: %w; give --config", err)
		}
	}
	if err := offerDataDir(a, cmd); err != nil {
		return err
	}
	server, err := f.server(a)
	if err != nil {
		return err
	}
	if !f.readOnly {
		server.Args = append(server.Args, "--name", cmp.Or(f.name, host.Name))
	}
	if f.scope.prefix != "" {
		server.Args = append(server.Args, "--scope", f.scope.String())
	}
	apiKeyFile := ""
	if a.APIKey != "" && !host.Private(f.config) {
		if apiKeyFile, err = apiKeyFileFor(host, f.config); err != nil {
			return err
		}
		server.Args = append(server.Args, "--api-key-file", apiKeyFile)
	}
	masked := server
	if a.APIKey != "" && apiKeyFile == "" {
		server.Env, masked.Env = map[string]string{"STEMEDB_API_KEY": a.APIKey}, map[string]string{"STEMEDB_API_KEY": "(your API key)"}
	}
	preview, err := host.Add(nil, masked)
	if err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	brief := f.write && a.Brief(cmd)
	showEntry := func() { fmt.Fprintf(out, "The entry for %s:\n\n%s\n", f.config, preview) }
	if !brief {
		showEntry()
	}

	before, err := os.ReadFile(f.config)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	after, err := host.Add(before, server)
	if err != nil {
		if brief {
			showEntry()
		}
		return fmt.Errorf("%s was not changed: %w; fix that, or add the entry by hand", f.config, err)
	}
	if !f.write {
		fmt.Fprintln(out, "Nothing was written. With --write this entry is added or replaced, and the rest of the file is kept.")
		return nil
	}
	if !f.readOnly {
		if err := shell.EnsureKeyIn(a.DataDir, f.key); err != nil {
			return err
		}
	}
	if apiKeyFile != "" {
		if err := mcphost.Write(apiKeyFile, []byte(a.APIKey+"\n")); err != nil {
			return fmt.Errorf("keep the API key: %w", err)
		}
		fmt.Fprintf(out, "%s may be shared with others, so the API key is kept in %s.\n", f.config, apiKeyFile)
	}
	unchanged, written := "The file has this entry already.", "Written."
	if brief {
		unchanged, written = "Nothing changed: "+f.config+" has this entry already.", "Wrote the entry for StemeDB to "+f.config+"."
	}
	if bytes.Equal(before, after) {
		fmt.Fprintln(out, unchanged)
		return nil
	}
	if err := mcphost.Write(f.config, after); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}
	fmt.Fprintf(out, "%s Restart %s to use it.\n", written, host.Name)
	return nil
}

// offerDataDir checks the flags that name the node, and mentions --data-dir to a user who has named none.
func offerDataDir(a *shell.App, cmd *cobra.Command) error {
	if a.DataDir != "" {
		a.APIKey, a.CA = "", "" // the environment's are those of another node
		_, err := shell.ServerFor(cmd)
		return err
	}
	if !cmd.Flags().Changed("url") && os.Getenv(cli.URLVariable) == "" && localnode.Supported() == nil {
		cmd.PrintErrf("This entry needs a server at %s. To do without one, add --data-dir FOLDER.\n", cli.DefaultURL)
	}
	_, err := a.Client()
	return err
}

// server uses absolute paths: hosts start it without the user's PATH and working directory.
func (f *mcpInstallFlags) server(a *shell.App) (server mcphost.Server, err error) {
	if server.Command, err = os.Executable(); err != nil {
		return server, err
	}
	server.Args = []string{"mcp", "--url", strings.Join(a.URLs, ",")}
	if a.DataDir != "" {
		server.Args = []string{"mcp"}
	}
	if f.readOnly {
		server.Args = append(server.Args, "--read-only")
	}
	for _, file := range []struct{ flag, path string }{{"--data-dir", a.DataDir}, {"--key", f.key}, {"--ca", a.CA}} {
		if file.path == "" {
			continue
		}
		path, err := filepath.Abs(file.path)
		if err != nil {
			return server, err
		}
		server.Args = append(server.Args, file.flag, path)
	}
	return server, nil
}

// apiKeyFileFor names a file in the keyring for each configuration, since projects may have different keys.
func apiKeyFileFor(host mcphost.Host, config string) (string, error) {
	config, err := filepath.Abs(config)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256([]byte(config))
	return filepath.Abs(filepath.Join(shell.DefaultKeyring(), fmt.Sprintf("mcp-%s-%x.api-key", host.Name, sum[:4])))
}
