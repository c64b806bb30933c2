package delivery

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func openState(t *testing.T, path string, how any) *State {
	t.Helper()
	state, err := OpenState(path, how)
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func TestAnImportResumesFromWhatItSavedLast(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state.json")
	state := openState(t, path, "a mapping")
	if state.Rows != 0 || state.Input != "" {
		t.Errorf("the first run begins with %+v", state)
	}
	for _, rows := range []int{1000, 7} {
		state.Rows, state.Input = rows, "a fingerprint"
		if err := state.Save(); err != nil {
			t.Fatal(err)
		}
		state = openState(t, path, "a mapping")
		if state.Rows != rows || state.Input != "a fingerprint" {
			t.Errorf("after %d rows the next run begins with %+v", rows, state)
		}
	}
	want := path + " belongs to an import with another mapping, or of another export: remove it to import from the beginning"
	if _, err := OpenState(path, "another mapping"); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestAStateWithoutAPathIsNotKept(t *testing.T) {
	state := openState(t, "", "a mapping")
	state.Rows = 7
	if err := state.Save(); err != nil {
		t.Fatal(err)
	}
	if next := openState(t, "", "a mapping"); next.Rows != 0 || next.Mapping != state.Mapping {
		t.Errorf("the next run begins with %+v", next)
	}
}

func TestAStateThatCannotBeReadOrWrittenIsAnError(t *testing.T) {
	folder := t.TempDir()
	table := filepath.Join(folder, "table.csv")
	if err := os.WriteFile(table, []byte("name,colour\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path string
		how  any
		want string
	}{
		{table, "a mapping", table + " is no import state: "},
		{folder, "a mapping", "read the state: "},
		{"", func() {}, "fingerprint the mapping: "},
	} {
		if _, err := OpenState(c.path, c.how); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
	state := openState(t, filepath.Join(folder, "missing", "state.json"), "a mapping")
	if err := state.Save(); err == nil || !strings.HasPrefix(err.Error(), "keep the state: ") {
		t.Errorf("saving into a folder that does not exist gives %v", err)
	}
}

func TestTheStateOfAnOlderVersionIsContinuedInTheNewForm(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	for rows, forms := range [][]any{{"old"}, {"new", "old"}, {"new"}} {
		state, err := OpenState(path, forms[0], forms[1:]...)
		if err != nil || state.Rows != rows {
			t.Fatalf("%v: %+v, %v", forms, state, err)
		}
		state.Rows++
		if err := state.Save(); err != nil {
			t.Fatal(err)
		}
	}
}
