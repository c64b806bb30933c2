package mapping

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

func mustOpenPath(t *testing.T, path string) *Input {
	t.Helper()
	in, err := OpenPath(t.Context(), path, "", table.Resources{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { in.Close() })
	return in
}

func mustPlanInput(t *testing.T, in *Input, m Mapping, keyring string) *Plan {
	t.Helper()
	plan, err := in.Plan(t.Context(), m, keyring)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func lastLine(plan *Plan) string { return plan.Understood[len(plan.Understood)-1] }

func TestAPathIsAFileOrAFolder(t *testing.T) {
	dir, modified := t.TempDir(), time.Unix(1000, 0)
	if err := os.Chtimes(writeFile(t, dir, "t.csv", "s,v\na,1\n"), modified, modified); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for path, want := range map[string]string{"t.csv": "t.csv", ".": dir} {
		in := mustOpenPath(t, path)
		plan := mustPlanInput(t, in, mappingWith(t, "timestamp: ''"), "")
		digest, _ := in.File.Digest()
		same(t, path, []string{plan.Path, plan.Content}, []string{want, digest})
		same(t, path, outcomes(t, plan), []string{"a v='1'"})
		same(t, path, plan.Timestamp(), 1000)
	}
	in := mustOpenPath(t, "t.csv")
	if err := in.Close(); err != nil {
		t.Error(err)
	}
	if _, err := in.Plan(t.Context(), mappingWith(t, "timestamp: ''"), dir); !errors.Is(err, os.ErrClosed) {
		t.Errorf("a closed input gives %v", err)
	}
	for path, want := range map[string]string{"missing": "no such file", writeFile(t, dir, "t.gz", "\x1f\x8b"): "unpack the gzip file", t.TempDir(): "no file to read"} {
		if _, err := OpenPath(t.Context(), path, "", table.Resources{}); !strings.Contains(message(err), want) {
			t.Errorf("%s gives %v", path, err)
		}
	}
}

func TestOnlyAFaultOfTheMappingIsAnInvalidError(t *testing.T) {
	for keys, want := range map[string]bool{"subject_column: ''": true, "subject_column: gone": false, "object_type: number": false} {
		_, err := inputOf(t, "s;v\na;1.250\n").Plan(t.Context(), mappingWith(t, keys), "")
		if _, invalid := errors.AsType[InvalidError](err); err == nil || invalid != want {
			t.Errorf("%s gives %#v", keys, err)
		}
	}
}

func TestACopyOfAFileGetsTheTimeOfItsFirstImport(t *testing.T) {
	keyring, m := filepath.Join(t.TempDir(), "keys"), mappingWith(t, "timestamp: ''")
	planAt := func(content string, modified int64) *Plan {
		in := inputOf(t, content)
		in.Modified = time.Unix(modified, 0)
		return mustPlanInput(t, in, m, keyring)
	}
	const content = "s,v\na,1\n"
	planAt(content, 500) // a dry run
	first := planAt(content, 1000)
	first.RememberTime()
	same(t, "the first", lastLine(first), "that is the file's modification time; --timestamp sets another")
	same(t, "the mappings", []string{first.Mapping().Timestamp, first.GivenMapping().Timestamp}, []string{"1970-01-01T00:16:40Z", ""})
	copied := planAt(content, 2000)
	same(t, "the copy", lastLine(copied), "that is remembered from the first import of this content; --timestamp sets another")
	same(t, "the times", []uint64{first.Timestamp(), copied.Timestamp(), planAt(content+"b,2\n", 3000).Timestamp()}, []uint64{1000, 1000, 3000})

	stored := writeFile(t, filepath.Join(keyring, "import-times"), filepath.Base(first.FileTime.path), "damaged")
	copied.RememberTime() // which has nothing to write
	_, err := inputOf(t, content).Plan(t.Context(), m, keyring)
	if !strings.HasPrefix(message(err), "read the time of the earlier import from "+stored+" (or give --timestamp): ") {
		t.Errorf("a damaged time gives %v", err)
	}
}

func TestARememberedTimeBelongsToASourceAndItsSubjects(t *testing.T) {
	keyring := t.TempDir()
	planAt := func(m Mapping, modified int64) *Plan {
		in := inputOf(t, "s,v,other\na,1,b\n")
		in.Modified = time.Unix(modified, 0)
		return mustPlanInput(t, in, m, keyring)
	}
	first := mappingWith(t, "timestamp: ''")
	planAt(first, 1000).RememberTime()

	for keys, want := range map[string]uint64{
		"object_type: number": 1000, "subject_column: S": 1000, "source: other": 2000, "source_column: other": 2000, "subject_column: other": 2000,
	} {
		same(t, keys, planAt(mappingWith(t, "timestamp: '', "+keys), 2000).Timestamp(), want)
	}
	planAt(first.WithSubjectPrefix("x/"), 3000).RememberTime()
	same(t, "prefixes", []uint64{planAt(first.WithSubjectPrefix("x/"), 4000).Timestamp(), planAt(first.WithSubjectPrefix("y/"), 4000).Timestamp()}, []uint64{3000, 4000})
}

func TestATimeThatCannotBeRememberedIsOnlyNoted(t *testing.T) {
	dir := t.TempDir()
	plan := mustPlanInput(t, inputOf(t, "s,v\na,1\n"), mappingWith(t, "timestamp: ''"), filepath.Join(dir, "keys"))
	writeFile(t, dir, "keys", "a file in the place of the folder")
	plan.RememberTime()
	if got := lastLine(plan); !strings.HasPrefix(got, "it cannot be remembered, so a copy of the file needs --timestamp: mkdir ") {
		t.Errorf("the report ends with %q", got)
	}
}

func TestAStreamOrAFileFromTheFutureGetsTheCurrentTime(t *testing.T) {
	for modified, want := range map[time.Time]string{
		{}:                              "the current time",
		time.Now().Add(time.Hour):       "the current time",
		time.Now().Add(4 * time.Minute): "the file's modification time",
	} {
		in := inputOf(t, "s,v\na,1\n")
		in.Modified = modified
		same(t, modified.String(), lastLine(mustPlanInput(t, in, mappingWith(t, "timestamp: ''"), "")), "that is "+want+"; --timestamp sets another")
	}
}

func TestAGivenTimeIsNotRemembered(t *testing.T) {
	for keys, want := range map[string]string{"": "2024-01-01", "timestamp: '', timestamp_column: v": ""} {
		keyring := t.TempDir()
		plan := mustPlanInput(t, inputOf(t, "s,v\na,2020\n"), mappingWith(t, keys), keyring)
		plan.RememberTime()
		if written, _ := os.ReadDir(keyring); len(written) > 0 || len(plan.Understood) != 3 || plan.GivenMapping().Timestamp != want {
			t.Errorf("%s: the keyring has %v, and the report is %q", keys, written, plan.Understood)
		}
	}
}

func TestAFileThatChangesNeverGivesMoreClaimsThanWerePlanned(t *testing.T) {
	const content = "s,v\na,1\nb, \n"
	for changed, want := range map[string]int{"s,v\na,1\nb,2\n": 1, "s,v\na, \nb, \n": 0} {
		dir := t.TempDir()
		mapper, err := NewMapper(mappingWith(t, ""))
		if err != nil {
			t.Fatal(err)
		}
		in := mustOpenPath(t, writeFile(t, dir, "t", content))
		plan, err := NewPlan(t.Context(), in.File, mapper)
		if err != nil {
			t.Fatal(err)
		}
		in.Basis = new(basis.ClusterLookup)
		edition, err := in.Open(t.Context(), mappingWith(t, ""), "")
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, dir, "t", changed)
		claims := 0
		err = plan.Each(t.Context(), func(row MappedRow) error {
			claims += len(row.Claims)
			return nil
		})
		if !errors.Is(err, errChanged) || claims != want {
			t.Errorf("%q gives %d claims and %v", changed, claims, err)
		}
		if err := edition.Read(t.Context()); !errors.Is(err, errChanged) || edition.Reading() != nil {
			t.Errorf("an edition that changed before it was read gives %v", err)
		}
	}
}
