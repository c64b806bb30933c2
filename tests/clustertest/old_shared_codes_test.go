package clustertest

import (
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
)

const (
	shipsJob = `
name: NAME-ships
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
type addedBy06 struct{ name string }

func (a addedBy06) file(name string) string { return a.name + "-ships/" + name }

func (a addedBy06) store(u ctlUser) {
	t := u.c.t
	t.Helper()
	u.write(a.file("job.yaml"), strings.ReplaceAll(shipsJob, "NAME", a.name))
	a.load(u, shipsOfOwners, shipsOfPilots)

	table := a.readTable(u)
	if len(table) != 3 {
		t.Fatalf("the job has the table %q, want a header and two ships", table)
	}
	u.save(a.file("shown.json"), table)
}

// oldTable is what the version that loaded the job has shown.
func (a addedBy06) oldTable(u ctlUser) [][]string { return saved[[][]string](u, a.file("shown.json")) }

func (a addedBy06) load(u ctlUser, owners, pilots string) {
	u.c.t.Helper()
	u.write(a.file("owners.csv"), owners)
	u.write(a.file("pilots.csv"), pilots)
	u.run("load", a.file("job.yaml"), "--keyring", a.file("keyring"))
}

func (a addedBy06) readTable(u ctlUser) [][]string {
	u.c.t.Helper()
	return u.csv("table", "--subject", a.name+"-fleet/ships/", "--ids", "--verdicts")
}

func (a addedBy06) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	if diff := cmp.Diff(a.oldTable(u), a.readTable(u)); diff != "" {
		u.c.t.Errorf("%s, the table of ships (-old +current):\n%s", where, diff)
	}
}

// mustGoOn adds one ship to both sources, under two names. It gets one row, and the others keep their keys.
func (a addedBy06) mustGoOn(where string, u ctlUser) {
	t := u.c.t
	t.Helper()
	a.load(u, shipsOfOwners+"3,Kittiwake,K-80\n", shipsOfPilots+"3,Old Bess,K-80\n")

	table := a.readTable(u)
	if len(table) != len(a.oldTable(u))+1 {
		t.Errorf("%s has the table %q after the next load, want one more row than %q", where, table, a.oldTable(u))
	}
	for _, old := range a.oldTable(u) {
		if !slices.ContainsFunc(table, func(row []string) bool { return row[0] == old[0] }) {
			t.Errorf("%s has lost the key %s in the next load", where, old[0])
		}
	}
}
