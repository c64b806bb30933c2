package main

import (
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
)

func TestANodeWarnsIfNeitherKeysNorHostNamesProtectIt(t *testing.T) {
	for name, tc := range map[string]struct {
		ip    net.IP
		auth  bool
		hosts []string
		warns bool
	}{
		"beyond loopback":    {net.IPv4zero, false, nil, true},
		"every name allowed": {net.IPv6loopback, false, []string{"*"}, true},
		"on loopback":        {net.IPv6loopback, false, nil, false},
		"with listed names":  {net.IPv4zero, false, []string{"localhost"}, false},
		"with keys":          {net.IPv4zero, true, nil, false},
	} {
		var log strings.Builder
		p := &process{settings: &settings.Server{AuthEnabled: tc.auth, AllowedHosts: tc.hosts}, log: slog.New(slog.NewTextHandler(&log, nil))}
		p.warnAboutExposure(&net.TCPAddr{IP: tc.ip, Port: 1})
		if strings.Contains(log.String(), "allowed-hosts") != tc.warns {
			t.Errorf("%s: want a warning: %t, but the log is %q", name, tc.warns, log.String())
		}
	}
}

func TestANodeWarnsThatARootKeyWithoutAuthenticationProtectsNothing(t *testing.T) {
	for _, tc := range []struct {
		key         string
		auth, warns bool
	}{{"secret", false, true}, {"secret", true, false}, {"", false, false}} {
		var log strings.Builder
		p := &process{settings: &settings.Server{AuthEnabled: tc.auth, RootAPIKey: tc.key}, log: slog.New(slog.NewTextHandler(&log, nil))}
		p.warnAboutExposure(&net.TCPAddr{IP: net.IPv6loopback, Port: 1})
		if strings.Contains(log.String(), "protects nothing") != tc.warns {
			t.Errorf("%+v: the log is %q", tc, log.String())
		}
	}
}
