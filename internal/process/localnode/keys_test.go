package localnode

import (
	"os"
	"path/filepath"
	"testing"
)

func touch(t *testing.T, path string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestWhereAnAgentHasItsKey(t *testing.T) {
	for name, c := range map[string]struct{ old, atHome, inFolder, keyring, wantInside bool }{
		"a new folder":                          {wantInside: true},
		"a new folder takes no key from home":   {atHome: true, wantInside: true},
		"a keyring that is named comes first":   {inFolder: true, keyring: true},
		"an old folder goes on with its key":    {old: true, atHome: true},
		"an old folder keeps a key that is new": {old: true, wantInside: true},
		"and stays with that one":               {old: true, atHome: true, inFolder: true, wantInside: true},
	} {
		t.Run(name, func(t *testing.T) {
			dataDir, usual := t.TempDir(), filepath.Join(t.TempDir(), "ada.pem")
			inside, identity := filepath.Join(Keyring(dataDir), "ada.pem"), filepath.Join(dataDir, "node.json")
			t.Setenv(KeyringVariable, "")
			if c.keyring {
				t.Setenv(KeyringVariable, filepath.Dir(usual))
			}
			for path, there := range map[string]bool{identity: c.old, usual: c.atHome, inside: c.inFolder} {
				if there {
					touch(t, path)
				}
			}
			want := usual
			if c.wantInside {
				want = inside
			}
			before := KeyFile(dataDir, usual)
			if err := PrepareKeyring(dataDir); err != nil {
				t.Fatal(err)
			}
			touch(t, identity)
			if after := KeyFile(dataDir, usual); before != want || after != want {
				t.Errorf("the key is in %s, and once the node has run in %s; want %s", before, after, want)
			}
			if HoldsKeys(dataDir) != c.inFolder {
				t.Errorf("HoldsKeys is %v", !c.inFolder)
			}
		})
	}
}

func TestKeysThatACopyHasOpenedAreClosedAgain(t *testing.T) {
	dataDir := t.TempDir()
	touch(t, filepath.Join(Keyring(dataDir), "ada.pem"))
	if err := os.Chmod(Keyring(dataDir), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := folderIn(dataDir).create(); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(Keyring(dataDir))
	if err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the keys have %v, %v", info, err)
	}
}
