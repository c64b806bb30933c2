package clustertest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
)

const (
	shipsJob = `
subject_prefix: NAME-fleet/
sources:
  NAME-owners: {file: owners.csv, class: Expert, mapping: {subject_column: id, value_columns: [name, licence]}}
  NAME-pilots: {file: pilots.csv, class: Expert, mapping: {subject_column: id, value_columns: [name, licence]}}
match: {by: [name], code: [licence], prefix: ships/}
`
	shipsOfOwners = "id,name,licence\n1,Morning Star,K-17\n2,Grey Heron,K-52\n"
	// Only its licence shows that the Aurora is the Morning Star.
	shipsOfPilots = "id,name,licence\n1,Aurora,K-17\n2,Grey Heron,K-52\n"
)

// addedBy06 is data of the kinds that came with version 0.6: a job with a team's prefix, whose records are joined by a code.
type addedBy06 struct {
	dir, prefix string
	// table is what the version that loaded the job has shown.
	table [][]string
}

// addWhat06Added loads that job. The names of its subjects and sources begin with name.
func addWhat06Added(u ctlUser, name string) addedBy06 {
	t := u.c.t
	t.Helper()
	a := addedBy06{dir: t.TempDir(), prefix: name + "-fleet/ships/"}
	u.c.do(os.WriteFile(filepath.Join(a.dir, "job.yaml"), []byte(strings.ReplaceAll(shipsJob, "NAME", name)), 0o600))
	a.load(u, shipsOfOwners, shipsOfPilots)

	a.table = a.readTable(u)
	if len(a.table) != 3 {
		t.Fatalf("the job has the table %q, want a header and two ships", a.table)
	}
	return a
}

func (a addedBy06) load(u ctlUser, owners, pilots string) {
	u.c.t.Helper()
	u.c.do(os.WriteFile(filepath.Join(a.dir, "owners.csv"), []byte(owners), 0o600))
	u.c.do(os.WriteFile(filepath.Join(a.dir, "pilots.csv"), []byte(pilots), 0o600))
	u.run("load", filepath.Join(a.dir, "job.yaml"), "--keyring", filepath.Join(a.dir, "keyring"))
}

func (a addedBy06) readTable(u ctlUser) [][]string {
	u.c.t.Helper()
	return u.csv("table", "--subject", a.prefix, "--ids", "--verdicts")
}

func (a addedBy06) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	if diff := cmp.Diff(a.table, a.readTable(u)); diff != "" {
		u.c.t.Errorf("%s, the table of ships (-old +current):\n%s", where, diff)
	}
}

// mustGoOn adds one ship to both sources, under two names. It gets one row, and the others keep their keys.
func (a addedBy06) mustGoOn(where string, u ctlUser) {
	t := u.c.t
	t.Helper()
	a.load(u, shipsOfOwners+"3,Kittiwake,K-80\n", shipsOfPilots+"3,Old Bess,K-80\n")

	table := a.readTable(u)
	if len(table) != len(a.table)+1 {
		t.Errorf("%s has the table %q after the next load, want one more row than %q", where, table, a.table)
	}
	for _, old := range a.table {
		if !slices.ContainsFunc(table, func(row []string) bool { return row[0] == old[0] }) {
			t.Errorf("%s has lost the key %s in the next load", where, old[0])
		}
	}
}
