package agents

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/frontend/memory/lostkeys"
)

const (
	TokenVariable     = "STEMECTL_MCP_TOKEN"
	minMCPTokenLength = 16
)

func MCPCommand(a *shell.App) *cobra.Command {
	var keyFile, listen string
	var apiKeyFile, name string
	var readOnly, exactNames bool
	var scope scopeFlag
	cmd := &cobra.Command{
		Use: "mcp", Short: "Serve the cluster to AI agents over the Model Context Protocol",
		Long: `Serve the Model Context Protocol on standard input and output, or with --listen over streamable
HTTP. The agent's claims are signed with the signing key in --key (docs/use/mcp.md).

Callers of --listen must send "Authorization: Bearer TOKEN". Set the token in
` + TokenVariable + `; otherwise a new one is generated and printed at each start.`,
		Example: `  stemectl mcp --key agent.pem
  stemectl mcp --data-dir memory
  stemectl mcp --key agent.pem --listen 127.0.0.1:18170
  stemectl mcp --read-only`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := shell.MCPKey(cmd, keyFile, a.DataDir, readOnly)
			if err != nil {
				return err
			}
			if apiKeyFile != "" {
				secret, err := os.ReadFile(apiKeyFile)
				if err != nil {
					return fmt.Errorf("--api-key-file: %w; run stemectl mcp install again with your API key", err)
				}
				a.APIKey = strings.TrimSpace(string(secret))
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			logger := slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelWarn}))
			config := mcp.Config{Client: c, Key: key, Name: strings.TrimSpace(name), Settle: !readOnly, Prefix: scope.prefix, ExactNames: exactNames, Logger: logger}
			// Several agents without a name may have been given keys of their own.
			if a.DataDir != "" && key != nil && (config.Name != "" || keyFile == "") {
				warnOfLostKeys(cmd, a.DataDir, config)
			}
			if listen != "" {
				return listenMCP(cmd, listen, config)
			}
			err = mcp.New(config).Run(cmd.Context(), mcp.Stdio{In: os.Stdin, Out: os.Stdout})
			if errors.Is(err, context.Canceled) {
				return nil // a signal ends it, as the end of the input does
			}
			return err
		},
	}
	cmd.Flags().StringVar(&keyFile, "key", "", "signing key of the agent (default: "+shell.SigningKeyVariable+", or with --data-dir mcp-memory.pem in that folder)")
	cmd.Flags().BoolVar(&readOnly, "read-only", false, "offer only the tools that read")
	cmd.Flags().BoolVar(&exactNames, "exact-names", false, "read and write names as given, instead of under the spelling in use")
	cmd.Flags().StringVar(&listen, "listen", "", "serve HTTP at [HOST]:PORT instead of standard input and output (default host: 127.0.0.1)")
	cmd.Flags().StringVar(&apiKeyFile, "api-key-file", "", "file with the API key, which takes the place of --api-key")
	cmd.Flags().StringVar(&name, "name", "", "name of the agent, which other agents see beside its claims")
	scope.addTo(cmd)
	cmd.AddCommand(mcpInstallCommand(a), mcpImportCommand(a))
	return cmd
}

// warnOfLostKeys tells the host's log if the agent has used another signing key in a folder.
func warnOfLostKeys(cmd *cobra.Command, dataDir string, config mcp.Config) {
	agent := lostkeys.Agent{Name: config.Name, ID: assertion.AgentOf(config.Key), Usual: filepath.Join(shell.DefaultKeyring(), shell.MemoryKeyName)}
	if warning := lostkeys.Warning(cmd.Context(), config.Client, dataDir, agent); warning != "" {
		cmd.PrintErrln("warning:", warning)
	}
}

// scopeFlag is --scope. An empty name, as from an unset variable, is refused: it must not show everything.
type scopeFlag struct{ prefix string }

func (f *scopeFlag) addTo(cmd *cobra.Command) {
	cmd.Flags().Var(f, "scope", "keep to the subjects of one user or project, which begin with NAME/")
}

func (f *scopeFlag) Set(name string) (err error) {
	f.prefix, err = mcp.ScopePrefix(name)
	return err
}

func (f *scopeFlag) String() string { return strings.TrimSuffix(f.prefix, "/") }
func (*scopeFlag) Type() string     { return "NAME" }

// mcpAddress reads --listen. Its callers sign with the user's key, so other machines get
// access only if the user has both named a host and chosen a token.
func mcpAddress(listen, token string) (*net.TCPAddr, error) {
	address, err := net.ResolveTCPAddr("tcp", listen)
	if err != nil {
		return nil, fmt.Errorf("--listen: %w; give HOST:PORT, such as 127.0.0.1:18170", err)
	}
	if address.IP == nil {
		address.IP = net.IPv4(127, 0, 0, 1)
	}
	switch {
	case token != "" && len(token) < minMCPTokenLength:
		return nil, fmt.Errorf("%s needs at least %d characters; make one with: openssl rand -hex 16", TokenVariable, minMCPTokenLength)
	case token == "" && !address.IP.IsLoopback():
		return nil, fmt.Errorf("--listen %s can be reached from other machines: set %s, or listen on 127.0.0.1", listen, TokenVariable)
	}
	return address, nil
}

// listenMCP serves HTTP until the command is interrupted.
func listenMCP(cmd *cobra.Command, listen string, config mcp.Config) error {
	token := os.Getenv(TokenVariable)
	address, err := mcpAddress(listen, token)
	if err != nil {
		return shell.Usage(err)
	}
	listener, err := net.ListenTCP("tcp", address)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	cmd.PrintErrf("listening on http://%s%s\n", listener.Addr(), mcp.Path)
	if token == "" {
		token = rand.Text()
		cmd.PrintErrf("clients must send the header Authorization: Bearer %s\n", token)
	}
	if !address.IP.IsLoopback() {
		cmd.PrintErrln("warning: HTTP is not encrypted; whoever reads the token on the way can act as this agent")
	}

	routes := http.NewServeMux()
	routes.Handle(mcp.Path, mcp.Handler(config, token))
	server := &http.Server{Handler: routes, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: time.Minute, WriteTimeout: 2 * time.Minute}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serve HTTP: %w", err)
	case <-cmd.Context().Done():
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(cmd.Context()), 10*time.Second)
	defer cancel()
	err = server.Shutdown(ctx)
	_ = <-ended // http.ErrServerClosed
	return err
}
