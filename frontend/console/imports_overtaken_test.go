package console

import (
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAStageIsListedUntilALaterEditionOvertakesIt(t *testing.T) {
	made := func(file, state, source string, index uint64) v1.Import {
		of, commit := v1.ImportSource{SourceHash: assertion.SourceNamed(source)}, v1.Commit{LogIndex: index}
		if state != v1.ImportStaged {
			of.Edition = &v1.ImportStep{Commit: commit}
		}
		return v1.Import{File: file, State: state, Sources: []v1.ImportSource{of}, Commit: commit}
	}

	var listed []string
	for _, one := range withoutOvertaken([]v1.Import{
		made("running", v1.ImportStaged, "huts", 9), made("failed", v1.ImportStaged, "huts", 3), made("other", v1.ImportStaged, "lakes", 2),
		made("finished", v1.ImportComplete, "huts", 5), made("undone", v1.ImportUndone, "lakes", 4),
	}) {
		listed = append(listed, one.File)
	}
	if want := []string{"running", "other", "finished", "undone"}; !slices.Equal(listed, want) {
		t.Errorf("got %v, want %v", listed, want)
	}
}
