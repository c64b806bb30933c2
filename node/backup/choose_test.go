package backup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestChoose(t *testing.T) {
	other := logOf(11, 20)
	other.ClusterID = "c2"
	for name, c := range map[string]struct {
		backups []Metadata
		several bool
	}{
		"one backup":       {[]Metadata{full(10)}, false},
		"one chain":        {[]Metadata{full(10), logOf(11, 20), logOf(21, 30)}, false},
		"two full backups": {[]Metadata{full(20), full(10)}, true},
		"a gap":            {[]Metadata{full(10), logOf(21, 30)}, true},
		"two clusters":     {[]Metadata{full(10), other}, true},
	} {
		folder := t.TempDir()
		paths := store(t, folder, c.backups...)
		got, err := Choose(t.Context(), folder, Keys{})
		several, isSeveral := errors.AsType[*SeveralError](err)
		if isSeveral {
			got = several.Newest()
		}
		if want := paths[len(paths)-1]; got != want || isSeveral != c.several {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}
}

func TestChooseKeepsWhatIsNoStore(t *testing.T) {
	renamed := filepath.Join(t.TempDir(), "monday")
	if err := os.Rename(store(t, t.TempDir(), full(10))[0], renamed); err != nil {
		t.Fatal(err)
	}
	for _, location := range []string{renamed, filepath.Join(renamed, MetadataName), t.TempDir(), renamed + "-missing"} {
		if got, err := Choose(t.Context(), location, Keys{}); got != location || err != nil {
			t.Errorf("%s: got %q, %v", location, got, err)
		}
	}
}
