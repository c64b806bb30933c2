package main

import (
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
)

func TestWhatAPersonSeesOfServe(t *testing.T) {
	for _, tc := range []struct {
		environ []string
		at      net.TCPAddr
		level   slog.Level
		format  string
		want    string
	}{
		{nil, net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 18180}, slog.LevelWarn, "text",
			"http://localhost:18180/console\n  Write    stemectl assert Everest height 8849 --source survey\n"},
		{[]string{"STEMEDB_LOG_LEVEL=info"}, net.TCPAddr{IP: net.IPv6zero, Port: 80}, slog.LevelInfo, "text", "height --url http://localhost:80\n"},
		{[]string{"STEMEDB_LOG_FORMAT=json"}, net.TCPAddr{IP: net.IPv6loopback, Port: 80}, slog.LevelWarn, "json", "http://[::1]:80/console"},
	} {
		flags := pflag.NewFlagSet("serve", pflag.ContinueOnError)
		settings.AddFlags(flags)
		effective, err := settings.Resolve(flags, append(tc.environ, "STEMEDB_DATA_DIR=data"))
		if err != nil {
			t.Fatal(err)
		}
		s, err := settings.Build(effective)
		if err != nil {
			t.Fatal(err)
		}
		quieten(effective, s)
		if s.LogLevel.Level() != tc.level || s.LogFormat != tc.format {
			t.Errorf("with %v the log is %s from %s on, want %s from %s on", tc.environ, s.LogFormat, s.LogLevel, tc.format, tc.level)
		}
		if got := greeting(s, &tc.at); !strings.Contains(got, tc.want) {
			t.Errorf("the greeting at %s lacks %q:%s", &tc.at, tc.want, got)
		}
	}
}

func TestTheBannerOfAClusterNamesEveryNode(t *testing.T) {
	cluster := devCluster{nodes: 3, basePort: 9000}
	got := banner(cluster.localURLs(), "data", false, "more")

	want := `
  Console  http://localhost:9000/console
  Connect  export STEMEDB_URL=http://localhost:9000,http://localhost:9010,http://localhost:9020
  Write    stemectl assert Everest height 8849 --source survey
  Ask      stemectl ask Everest height

Ctrl-C stops it. With more, it logs all that it does.
`
	if !strings.HasSuffix(got, want) {
		t.Errorf("the banner is%s\nand should end with%s", got, want)
	}
}
