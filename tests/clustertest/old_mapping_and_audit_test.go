package clustertest

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/settings"
)

// addedBy05 is data of the kinds that came with version 0.5: a source that remembers its mapping,
// and an alias for one predicate.
type addedBy05 struct{ name string }

// store imports the same boat from two sources, which write both its flag and its port in
// different ways. An alias makes only the flags equal.
func (a addedBy05) store(u ctlUser) {
	u.c.t.Helper()
	// Nobody could guess this mapping from the file: the subject is in the second column, and the crew is left out.
	mapping := []string{"--subject-column", "boat", "--value-columns", a.flag() + ",port", "--class", "Regulatory"}
	a.importBoat(u, "harbour", "1,NAME-ada,CA,CA,4", mapping...)
	a.importBoat(u, "insurer", "1,NAME-ada,Canada,Canada,4", mapping...)
	u.run("names", "alias", "CA", "Canada", "--predicate", a.flag())
}

// flag is the predicate that has the alias.
func (a addedBy05) flag() string { return a.name + "-flag" }

func (a addedBy05) columns() []string { return []string{"berth", "boat", a.flag(), "port", "crew"} }

func (a addedBy05) importBoat(u ctlUser, source, row string, flags ...string) {
	u.c.t.Helper()
	file := a.name + "-boats/" + source + ".csv"
	u.write(file, strings.Join(a.columns(), ",")+"\n"+strings.ReplaceAll(row, "NAME", a.name)+"\n")
	u.run(append([]string{"import", file, "--source", a.name + "-" + source, "--keyring", a.name + "-boats/keyring"}, flags...)...)
}

// mustHold fails the test unless a node has the mapping, and applies the alias to its predicate alone.
func (a addedBy05) mustHold(where string, u ctlUser) {
	t, db := u.c.t, u.client()
	t.Helper()
	known, err := settings.Find(t.Context(), db, a.name+"-harbour")
	u.c.do(err)
	if known == nil || known.Mapping == nil {
		t.Fatalf("%s remembers no mapping: %+v", where, known)
	}
	want := [][]string{{"Regulatory", "boat"}, {a.flag(), "port"}, a.columns()}
	got := [][]string{{known.Class, known.Mapping.SubjectColumn}, known.Mapping.ValueColumns, known.Columns}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s, the class and the columns of the mapping (-given +remembered):\n%s", where, diff)
	}

	stored, err := db.Aliases(t.Context(), client.Query{Predicate: a.flag()})
	u.c.do(err)
	if len(stored.Aliases) != 1 || stored.Aliases[0].Alias != (assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: a.flag()}) {
		t.Errorf("%s has these aliases for %s: %+v", where, a.flag(), stored.Aliases)
	}
	a.mustHaveEqualFlags(where, u, "ada")
}

func (a addedBy05) mustHaveEqualFlags(where string, u ctlUser, boat string) {
	t := u.c.t
	t.Helper()
	for predicate, want := range map[string]int{a.flag(): 1, "port": 2, "crew": 0} {
		answer, err := u.client().Skeptic(t.Context(), client.Query{Subject: a.name + "-" + boat, Predicate: predicate})
		u.c.do(err)
		if len(answer.Claims) != want {
			t.Errorf("%s has %d values for the %s of %s, want %d", where, len(answer.Claims), predicate, boat, want)
		}
	}
}

// mustGoOn imports the next file of both sources without a mapping. Both are read as before, and the alias applies.
func (a addedBy05) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	a.importBoat(u, "harbour", "2,NAME-bea,CA,CA,7", "--yes")
	a.importBoat(u, "insurer", "2,NAME-bea,Canada,Canada,7", "--yes")
	a.mustHaveEqualFlags(where+" after the next files", u, "bea")
}

// auditedReads are the records in a node's audit of reads, oldest first.
type auditedReads []v1.AuditRecord

func readAudit(u ctlUser) (reads auditedReads) {
	u.c.t.Helper()
	for cursor := ""; ; {
		status, answer := u.c.request(u.nodes[0], u.c.rootKey, "GET /v1/audit/queries?limit=100"+cursor, "")
		if status != http.StatusOK {
			u.c.t.Fatalf("the audit of reads: %d %s", status, answer)
		}
		var page v1.AuditResponse
		u.c.do(json.Unmarshal([]byte(answer), &page))
		for _, read := range page.Queries {
			read.KeyName = "" // which is not stored, but looked up for the response
			reads = append(reads, read)
		}
		if page.NextCursor == "" {
			slices.Reverse(reads)
			return reads
		}
		cursor = "&cursor=" + page.NextCursor
	}
}

// auditARead asks a node for the claims of the story, and returns its audit as soon as that has this read.
func auditARead(u ctlUser) (reads auditedReads) {
	u.c.t.Helper()
	before := len(readAudit(u))
	u.c.mustRequest(u.nodes[0], u.c.rootKey, "GET /v1/query?subject=Aspirin&predicate=dose", "")
	u.c.WaitFor("the read is in the audit", func() bool {
		reads = readAudit(u)
		return slices.ContainsFunc(reads[before:], func(r v1.AuditRecord) bool { return r.Path == "/v1/query" && r.KeyID != "" && len(r.Claims) > 0 })
	})
	return reads
}

// mustGoOn fails the test unless a node records a new read, and its audit still begins with these.
func (old auditedReads) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	reads := auditARead(u)
	if diff := cmp.Diff(old, reads[:min(len(old), len(reads))]); diff != "" {
		u.c.t.Errorf("%s, the audit of reads (-old +current):\n%s", where, diff)
	}
}
