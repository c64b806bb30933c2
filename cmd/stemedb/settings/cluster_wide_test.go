package settings

import (
	"maps"
	"slices"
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
