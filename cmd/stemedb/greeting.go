package main

import (
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/version"
)

// onTerminal reports whether a person reads both the output and the log.
func onTerminal() bool {
	return term.IsTerminal(int(os.Stdout.Fd())) && term.IsTerminal(int(os.Stderr.Fd()))
}

// quieten keeps the log from burying the greeting, unless somebody has chosen its level or format.
func quieten(effective []settings.Effective, s *settings.Server) {
	for i := range effective {
		switch e := &effective[i]; {
		case e.From != settings.FromDefault:
		case e.Name == "log-level":
			e.Value = "warn"
			s.LogLevel.Set(slog.LevelWarn)
		case e.Name == "log-format":
			e.Value, s.LogFormat = "text", "text"
		}
	}
}

// greeting tells a person where the node is, and what to do next.
func greeting(s *settings.Server, listening net.Addr) string {
	host, port, _ := net.SplitHostPort(listening.String())
	if ip := net.ParseIP(host); ip.IsUnspecified() || host == "127.0.0.1" {
		host = "localhost"
	}
	url := "http://" + net.JoinHostPort(host, port)
	if s.HTTPCertificate != nil { // which is for the name that others use
		url = "https://" + s.HTTPAdvertise(listening)
	}
	return banner([]string{url}, s.Node.DataDir, s.AuthEnabled, "--log-level info")
}

// banner is the text of a greeting from the nodes at urls. verbose is how to ask the command for its whole log.
func banner(urls []string, dataDir string, auth bool, verbose string) string {
	var connect, flags string
	switch {
	case len(urls) > 1: // stemectl must know them all, or it fails when the first is killed
		connect = "  Connect  export STEMEDB_URL=" + strings.Join(urls, ",") + "\n"
	case urls[0] != cli.DefaultURL:
		flags = " --url " + urls[0]
	}
	if auth {
		flags += " --api-key KEY"
	}
	return fmt.Sprintf(`
StemeDB %s is running, with its data in %s.

  Console  %s/console
%s  Write    stemectl assert Everest height 8849 --source survey%s
  Ask      stemectl ask Everest height%[5]s

Ctrl-C stops it. With %[6]s, it logs all that it does.
`, version.Number(), dataDir, urls[0], connect, flags, verbose)
}
