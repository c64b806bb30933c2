package settings

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestChecksumsFollowTheMeaningOfClusterWideSettings(t *testing.T) {
	sums := func(flags string) map[string]uint32 {
		_, s, err := resolve(t, strings.Fields("--data-dir d --backup-url s3://b/p "+flags), nil)
		if err != nil {
			t.Fatal(err)
		}
		return s.Checksums
	}
	for flags, same := range map[string]bool{
		"--node-id other": true, "--backup-interval 1440m": true, "--meter-enabled=0": true, "--backup-url s3://b/p/": true,
		"--defense off": false, "--backup-interval 1h": false, "--meter-enabled=true": false, "--backup-url s3://b/q": false,
	} {
		if got := maps.Equal(sums(""), sums(flags)); got != same {
			t.Errorf("%s: the checksums are the same: %v", flags, got)
		}
	}
}

func TestSettingsThatAreMeantForEveryNodeAreCompared(t *testing.T) {
	for _, s := range All() {
		compared := slices.Contains(clusterWide, s.Name)
		if compared && s.Secret || !compared && strings.Contains(s.Help, "same value on every node") {
			t.Errorf("%s is compared: %v", s.Name, compared)
		}
	}
}

func TestARootKeySwitchesAuthenticationOnUnlessThatIsFalse(t *testing.T) {
	const rootKey = "--root-api-key=7d1e4b09c6a35f82e0b79d4c1a68f3e5"
	built := func(args ...string) *Server {
		_, s, err := resolve(t, append(args, "--data-dir=data"), nil)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}

	for _, tc := range []struct {
		args              []string
		on, openByDefault bool
	}{
		{nil, false, true},
		{[]string{rootKey}, true, false},
		{[]string{"--auth-enabled"}, true, false},
		{[]string{rootKey, "--auth-enabled=false"}, false, false},
	} {
		s := built(tc.args...)
		if s.AuthEnabled != tc.on || s.Meter != tc.on || s.OpenByDefault != tc.openByDefault {
			t.Errorf("%v: authentication %t, quotas %t, open by default %t", tc.args, s.AuthEnabled, s.Meter, s.OpenByDefault)
		}
		if !maps.Equal(s.Checksums, built("--auth-enabled="+strconv.FormatBool(tc.on)).Checksums) {
			t.Errorf("%v: the checksums differ from those of a node that states the same", tc.args)
		}
	}
}
