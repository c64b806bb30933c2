package compare

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/text/display"
)

// says lists what each source says, as a lens reads it: the newest value of a cell with the rest of its
// list, or all values if the predicate has many or the rows have dates.
func (c *cluster) says(dated bool) map[string]bool {
	said, newest := map[string]bool{}, map[string]*assertion.Assertion{}
	for _, a := range c.claims {
		claim := a.Signed()
		cell := fmt.Sprint(claim.SourceHash.Short(), keyOf(claim))
		if dated {
			cell += fmt.Sprint("@", claim.Timestamp)
		}
		if newest[cell] == nil {
			newest[cell] = claim
		}
		first := newest[cell]
		if assertion.ManyValued(a.Predicate, c.descriptions[a.Predicate]) || claim == first || first.List() != "" && first.List() == claim.List() {
			said[cell+"="+display.Value(a.Object)] = true
		}
	}
	return said
}

// randomFile draws a file of two sources with repeated rows, empty cells, lists and periods.
func randomFile(t *rapid.T, dated bool, date int) file {
	f := rows("", date)
	f.content = "by,id,one,many,changing,from,at\nx,anchor,1,,,,2001-01-01\ny,anchor,1,,,,2001-01-01\n"
	f.mapping.SourceColumn, f.mapping.ValueColumns, f.mapping.Split, f.mapping.ValidFromColumn = "by", []string{"one", "many", "changing"}, ";", "from"
	if dated {
		f.mapping.Timestamp, f.mapping.TimestampColumn = "", "at"
	}
	values := []string{"", "p", "q", "r", "p;q", "q;r"}
	for range rapid.IntRange(0, 8).Draw(t, "rows") {
		var cells []string
		for _, choices := range [][]string{{"x", "y"}, {"a", "b", "c"}, values, values, values, {"", "", "1990"}, {"2001-01-01", "2002-01-01"}} {
			cells = append(cells, rapid.SampledFrom(choices).Draw(t, "cell"))
		}
		f.content += strings.Join(cells, ",") + "\n"
	}
	return f
}

func TestApplyingAComparisonGivesTheSecondFile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		described := func() *cluster {
			c := newCluster(t)
			c.descriptions["many"] = &assertion.Schema{Name: "many", Values: assertion.ValuesMany}
			c.descriptions["changing"] = &assertion.Schema{Name: "changing", Values: assertion.ValuesOne, Changes: true}
			return c
		}
		dated := rapid.Bool().Draw(t, "dated")
		first, second := randomFile(t, dated, 100), randomFile(t, dated, rapid.SampledFrom([]int{50, 100, 200}).Draw(t, "date"))

		// What the second file says does not go through Compare.
		alone := described()
		err := alone.request(second).Plan.Each(t.Context(), func(row mapping.MappedRow) error {
			for _, u := range row.Claims {
				alone.store(*u.Claim, ownKey)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}

		c := described()
		c.edition(first)
		c.edition(second)
		if diff := cmp.Diff(alone.says(dated), c.says(dated)); diff != "" {
			t.Fatalf("-the second file +the cluster:\n%s\nfirst:\n%s\nsecond:\n%s", diff, first.content, second.content)
		}
		again := c.compare(second)
		withdraws := slices.ContainsFunc(again.Sources, func(s Source) bool { return len(s.Withdraw) > 0 })
		if r := again.Report; r.Editions+r.Added+r.Changed+r.Removed+again.NewClaims > 0 || withdraws {
			t.Fatalf("comparing again finds %+v\nfirst:\n%s\nsecond:\n%s", again, first.content, second.content)
		}
	})
}

func TestAComparisonNamesWhatDiffers(t *testing.T) {
	c := newCluster(t)
	first := c.edition(rows("a,1 b,2 c,3 e,5", 100))
	if want := (Report{Editions: 1, Date: 100, First: true, Added: 4, Changes: []Change{}}); !cmp.Equal(first.Report, want) || first.Sources[0].Basis != (assertion.Hash{}) {
		t.Errorf("the first edition is %+v", first)
	}
	latest := c.imports[0].Sources[0].Edition
	next := c.edition(rows("a,1 b,20 d,4 e,5", 200))
	want := Report{Editions: 1, Date: 200, Added: 1, Changed: 1, Removed: 1, Unchanged: 2, Changes: []Change{
		{Kind: Changed, Source: "atlas", Subject: "b", Predicate: "v", Before: "2", After: "20"},
		{Kind: Removed, Source: "atlas", Subject: "c", Predicate: "v", Before: "3"},
		{Kind: Added, Source: "atlas", Subject: "d", Predicate: "v", After: "4"},
	}}
	want.Columns = []Column{{Predicate: "v", Cells: 5, Added: 1, Changed: 1, Removed: 1}}
	if diff := cmp.Diff(want, next.Report); diff != "" {
		t.Error(diff)
	}
	if s := next.Sources[0]; s.Name != "atlas" || s.Basis != latest.Hash || s.Latest != latest || s.Added != 1 || s.Changed != 1 || s.Removed != 1 || len(s.Withdraw) != 2 {
		t.Errorf("the source is %+v", s)
	}
	if next.MissingConsent != nil || len(next.Notes) > 0 || next.Recalled || c.requests["SigningKeys"] > 0 {
		t.Errorf("got %+v after the requests %v", next, c.requests)
	}
	if m := next.Memo; !m.StatingSources["atlas"] || !m.StatedPredicates["v"] {
		t.Errorf("the memo is %+v", m)
	}
	c.expect("a=1@100 b=20@200 d=4@200 e=5@100")
}

func TestHowAChangeIsDescribed(t *testing.T) {
	withPeriod := func(text string, date int) file {
		f := rows("", date)
		f.content = "id,v,from,until\n" + text + "\n"
		f.mapping.ValidFromColumn, f.mapping.ValidUntilColumn = "from", "until"
		return f
	}
	list := func(text string, date int) file { f := rows(text, date); f.mapping.Split = ";"; return f }
	unsure := rows("a,1", 200)
	unsure.mapping.Confidence = 0.5
	for want, files := range map[string][2]file{
		"|1|the same, with another type, class, confidence, date or original": {rows("a,1", 100), unsure},
		"|1, 2|2, 3":                           {list("a,1;2", 100), list("a,2;3", 200)},
		"|2|3":                                 {rows("a,1 a,2", 100), rows("a,1 a,3", 200)},
		"from 1990-01-01|1|2":                  {withPeriod("a,1,1990,", 100), withPeriod("a,2,1990,", 200)},
		"from 1990-01-01 until 1995-01-01|1|2": {withPeriod("a,1,1990,1995", 100), withPeriod("a,2,1990,1995", 200)},
	} {
		c := newCluster(t)
		c.edition(files[0])
		changes := c.compare(files[1]).Report.Changes
		if len(changes) != 1 || changes[0].Period+"|"+changes[0].Before+"|"+changes[0].After != want {
			t.Errorf("got %+v, want %s", changes, want)
		}
	}
}

func TestTheReportListsTheFirstChangesOfEachKind(t *testing.T) {
	c := newCluster(t)
	c.edition(rows(numbered(0, 24, "old"), 100))
	got := c.compare(rows(numbered(12, 36, "new"), 200))
	expectCounts(t, got, "editions=1 added=12 changed=12 removed=12")
	if listed := got.Report.Changes; len(listed) != 3*ListedChanges || listed[0].Subject != "s0000" || listed[ListedChanges].Subject != "s0012" {
		t.Errorf("the changes are %+v", listed)
	}
}

func TestTheDateOfAnEdition(t *testing.T) {
	ownTime := func(modified int64) file {
		f := rows("a,2", 0)
		f.mapping.Timestamp, f.modified = "", modified
		return f
	}
	dated := rows("", 0)
	dated.content, dated.mapping.Timestamp, dated.mapping.TimestampColumn = "id,v,at\na,2,1970-01-02\n", "", "at"
	for name, tc := range map[string]struct {
		before int
		file   file
		signed SignedDate
		want   uint64
		claims string
	}{
		"a given date":                {100, rows("a,2", 50), SignedDate{}, 50, "a=2@50"},
		"a later file":                {100, ownTime(101), SignedDate{}, 101, "a=2@101"},
		"a file of the same time":     {100, ownTime(100), SignedDate{}, now, "a=2@5000"},
		"an edition in the future":    {now + 9, ownTime(100), SignedDate{}, now + 10, "a=2@5010"},
		"rows with dates":             {100, dated, SignedDate{}, now, "a=2@86400"},
		"a date that was signed":      {100, ownTime(50), SignedDate{Date: 777, Index: 2}, 777, "a=2@777"},
		"another edition since then":  {100, ownTime(50), SignedDate{Date: 777, Index: 1}, now, "a=2@5000"},
		"a journal that has no dates": {100, ownTime(101), SignedDate{Index: 2}, 101, "a=2@101"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.edition(rows("a,1", tc.before))
			got := c.edition(tc.file, func(r *Request) { r.Signed = tc.signed })
			if got.Date != tc.want || got.Report.Date != tc.want || got.Sources[0].Date != tc.want {
				t.Errorf("the date is %d, want %d", got.Date, tc.want)
			}
			c.expect(tc.claims)
		})
	}
	t.Run("a claim that is later than its edition", func(t *testing.T) {
		c := newCluster(t)
		c.byHand("a", "1", ownKey)
		if got := c.compare(ownTime(6)); got.Date != now {
			t.Errorf("the date is %d", got.Date)
		}
	})
	t.Run("an edition that is later than its claims", func(t *testing.T) {
		c := newCluster(t)
		c.edition(rows("a,1", 100))
		c.edition(rows("a,1", 300))
		if got := c.compare(ownTime(200)); got.Date != now {
			t.Errorf("the date is %d", got.Date)
		}
	})
	for name, tc := range map[string]struct {
		by                   assertion.AgentID
		edition, committedAt uint64
		want                 uint64
	}{
		"another signer's undone edition": {otherKey, 300, 0, now},
		"another signer's undone import":  {otherKey, 0, 300, now},
		"a late import of an early file":  {otherKey, 100, 300, now},
		"the own undone edition":          {ownKey, 300, 300, 200},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			undone := c.record(atlas, tc.by, tc.edition, 0)
			undone.State, undone.CommittedAt = v1.ImportUndone, tc.committedAt
			if got := c.compare(ownTime(200)); got.Date != tc.want || got.Sources[0].Latest != nil {
				t.Errorf("got %+v, want the date %d", got, tc.want)
			}
		})
	}
}

func TestWhenUnchangedValuesGetANewEdition(t *testing.T) {
	at := func(position uint64) func(*Request) { return func(r *Request) { r.Position = position } }
	inJob := func(owns bool) func(*Request) {
		return func(r *Request) { r.Owned = map[assertion.Hash]bool{atlas: owns} }
	}
	for name, tc := range map[string]struct {
		date           int
		change         func(*Request)
		want           string
		position, when uint64
	}{
		"the same date":       {100, at(2), "unchanged=1", 2, 0},
		"an earlier date":     {50, at(2), "unchanged=1", 2, 0},
		"no position":         {100, at(0), "unchanged=1", 2, 0},
		"a later date":        {101, at(0), "editions=1 unchanged=1", 2, 101},
		"another position":    {50, at(3), "editions=1 moved=1 unchanged=1", 3, 100},
		"later and elsewhere": {101, at(3), "editions=1 unchanged=1", 3, 101},
		"its own job":         {100, inJob(true), "unchanged=1", 2, 0},
		"another job":         {50, inJob(false), "editions=1 joined=1 unchanged=1", 2, 100},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.edition(rows("a,1", 100), at(2))
			got := c.compare(rows("a,1", tc.date), tc.change)
			expectCounts(t, got, tc.want)
			if s := got.Sources[0]; s.Position != tc.position || got.Report.Date != tc.when || s.NeedsEdition != (tc.when != 0) || got.NewClaims != 0 || got.MissingConsent != nil {
				t.Errorf("got %+v", got)
			}
		})
	}
	t.Run("a take-over of an edition that no administrator has made", func(t *testing.T) {
		c := newCluster(t)
		c.edition(rows("a,1", 100))
		got := c.compare(rows("a,1", 50), takingOver)
		expectCounts(t, got, "editions=1 unchanged=1")
		if got.Report.Date != 100 || got.NewClaims != 0 {
			t.Errorf("got %+v", got)
		}
		c.imports[0].Sources[0].Edition.Authority = "admin"
		expectCounts(t, c.compare(rows("a,1", 50), takingOver), "unchanged=1")
	})
	t.Run("an edition without settings", func(t *testing.T) {
		c := newCluster(t)
		c.edition(rows("a,1", 100))
		storing := func(r *Request) { r.SourcesWithSettings = 1 }
		got := c.compare(rows("a,1", 50), storing)
		expectCounts(t, got, "editions=1 remembered=1 unchanged=1")
		if got.Report.Date != 100 || got.NewClaims != 0 {
			t.Errorf("got %+v", got)
		}
		c.imports[0].Sources[0].Settings = "class: Expert"
		expectCounts(t, c.compare(rows("a,1", 50), storing), "unchanged=1")
	})
	t.Run("a plain import", func(t *testing.T) {
		c := newCluster(t)
		c.edition(rows("a,1", 100))
		c.imports[0].Sources[0].Edition = nil
		expectCounts(t, c.compare(rows("a,1", 100)), "editions=1 unchanged=1")
	})
	t.Run("a claim that is in no edition", func(t *testing.T) {
		c := newCluster(t)
		c.edition(rows("a,1", 100))
		c.imports[0].Sources[0].Edition.LogIndex = c.claims[0].LogIndex
		expectCounts(t, c.compare(rows("a,1", 100)), "unchanged=1")
		c.imports[0].Sources[0].Edition.LogIndex--
		expectCounts(t, c.compare(rows("a,1", 100)), "editions=1 unchanged=1")
	})
	t.Run("an empty file of a new source", func(t *testing.T) {
		got := newCluster(t).compare(rows("a,", 100), inJob(false))
		expectCounts(t, got, "")
		if len(got.Sources) != 1 {
			t.Errorf("the sources are %+v", got.Sources)
		}
	})
}

func TestASourceWithoutValuesIsNotPartOfTheEdition(t *testing.T) {
	bySource := func(text string, date int) file {
		f := rows("", date)
		f.content, f.mapping.SourceColumn = "by,id,v\n"+strings.ReplaceAll(text, " ", "\n")+"\n", "by"
		return f
	}
	c := newCluster(t)
	expectCounts(t, c.edition(bySource("y,a,1 x,b,2", 100)), "editions=2 added=2")
	got := c.edition(bySource("y,a, x,b,3", 200))
	if len(got.Sources) != 1 || got.Sources[0].Name != "x" {
		t.Errorf("the sources are %+v", got.Sources)
	}
	c.expect("a=1@100 b=3@200")
	if got := c.compare(bySource("y,a,", 300)); len(got.Sources) != 0 {
		t.Errorf("the sources are %+v", got.Sources)
	}
}

func TestOnClaimHearsTheHashesThatWillCount(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1 b,2", 100))
	heard := map[assertion.Hash]string{}
	listen := func(r *Request) {
		r.OnClaim = func(claim *assertion.Assertion, hash assertion.Hash) { heard[hash] = claim.Subject }
	}
	second := rows("a,1 b,3", 0)
	second.mapping.Timestamp, second.modified = "", 50 // so the claims get another date than the plan's
	before := c.edition(second, listen)
	stored := map[assertion.Hash]string{}
	for _, a := range c.claims {
		stored[a.Hash] = a.Subject
	}
	if !maps.Equal(heard, stored) {
		t.Errorf("heard %v, and the cluster has %v", heard, stored)
	}
	if same, other := c.compare(second, listen), c.compare(rows("a,1", 100), listen); same.Memo.Hashes != before.Memo.Hashes || other.Memo.Hashes == before.Memo.Hashes {
		t.Error("the digest of the hashes does not follow the hashes")
	}
}

func TestAChangingFactKeepsItsHistory(t *testing.T) {
	c := newCluster(t)
	c.descriptions["v"] = &assertion.Schema{Name: "v", Values: assertion.ValuesOne, Changes: true}
	c.edition(rows("a,1 b,2", 100))
	earlier := c.claims[1]
	got := c.edition(rows("a,5 b,2", 200))
	c.expect("a=1@100 a=5@200 b=2@100")
	if a, b := got.History(earlier.Signed()), got.History(c.claims[1].Signed()); !slices.Equal(a, []assertion.Hash{earlier.Hash}) || b != nil {
		t.Errorf("the changed cell has the history %v, and the other %v", a, b)
	}
	// A value that is now copied must not stay as one that the source had at first hand.
	c.edition(rows("a,1 b,2", 300), func(r *Request) {
		r.Plan.Amend = func(claim *assertion.Assertion) { claim.DerivedFrom = []assertion.Hash{{9}} }
	})
	c.expect("a=1@300 a=5@200 b=2@300")

	delete(c.descriptions, "v")
	if got := c.compare(rows("a,6", 400)); got.History(earlier.Signed()) != nil {
		t.Error("a fact that does not change has a history")
	}
}

func TestADenialIsACellOfItsOwn(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1 b,2", 100))
	denial := assertion.Assertion{Subject: "a", Predicate: "v", Object: assertion.Text("7"), SourceHash: atlas, Timestamp: 150, SourceMetadata: []byte(`{"denies":true}`)}
	if !denial.Qualifiers().Denies {
		t.Fatal("the claim is no denial")
	}
	c.store(denial, ownKey)
	expectCounts(t, c.edition(rows("a,1 b,2", 100)), "editions=1 removed=1 unchanged=2")
	c.expect("a=1@100 b=2@100")
}

func TestTheFirstEditionOfALargeFileIsOnlyCounted(t *testing.T) {
	large := rows(numbered(0, v1.MaxBatchClaims, "x")+"s0000,y", 100)
	byColumn := large
	byColumn.mapping.SourceColumn = "v"
	doi := large
	doi.mapping.Source = "doi:10.1000/abc"
	c := newCluster(t)
	compared := c.compare(large, func(r *Request) { r.AdoptsSpellings = true })
	if c.requests["Rows"] == 0 {
		t.Error("the rows are not read although their names may change")
	}
	r := c.request(large)
	counted := c.compareRequest(r)
	if c.requests["Rows"] > 0 || c.requests["checked claims"] != 1 {
		t.Errorf("the requests are %v", c.requests)
	}
	compared.Memo.Inputs = counted.Memo.Inputs
	if diff := cmp.Diff([]any{compared.Report, compared.Sources, compared.Memo, compared.NewClaims}, []any{counted.Report, counted.Sources, counted.Memo, counted.NewClaims}); diff != "" {
		t.Errorf("-compared +counted:\n%s", diff)
	}
	c.apply(r, counted)
	expectCounts(t, c.compare(large), "unchanged=1000")

	for name, tc := range map[string]struct {
		file    file
		prepare func(*cluster)
	}{
		"a block":         {large, func(c *cluster) { c.blocked = map[string]string{} }},
		"a claim":         {large, func(c *cluster) { c.byHand("z", "1", otherKey) }},
		"an edition":      {large, func(c *cluster) { c.record(atlas, ownKey, 50, 0) }},
		"a source column": {byColumn, func(*cluster) {}},
		"a DOI":           {doi, func(*cluster) {}},
		"a small file":    {rows(numbered(0, v1.MaxBatchClaims, "x"), 100), func(*cluster) {}},
	} {
		c := newCluster(t)
		tc.prepare(c)
		if got := c.compare(tc.file); c.requests["Rows"] == 0 || got.Report.Added < v1.MaxBatchClaims {
			t.Errorf("with %s: %s after the requests %v", name, counts(got.Report), c.requests)
		}
	}
}

func TestCellsAreComparedWholeAcrossChunks(t *testing.T) {
	// The subject s0999 has the last cell of the first chunk and the first of the second.
	wide := func(edge string, date int) file {
		f := rows("", date)
		f.content = "id,v,w\n" + strings.Join(strings.Fields(numbered(0, chunkCells-1, "x,")), "\n") + "\n" + edge
		f.mapping.ValueColumns, f.mapping.Split = []string{"v", "w"}, ";"
		return f
	}
	c := newCluster(t)
	c.edition(wide("s0999,p;q,r\ns1000,x,\n", 100))
	expectCounts(t, c.compare(wide("s0999,p;q,r\ns1000,x,\n", 100)), "unchanged=1002")
	if c.requests["Query"] != 2 {
		t.Errorf("the requests are %v", c.requests)
	}

	r := c.request(wide("s0999,p;z,\n", 200))
	comparer := newComparer(r, c)
	sorted := newSortedCells(r.Plan, comparer.sources)
	defer sorted.Close()
	if _, err := comparer.readBothSides(t.Context(), sorted); err != nil {
		t.Fatal(err)
	}
	var chunks []string
	err := sorted.eachChunk(t.Context(), func(part *chunk) error {
		chunks = append(chunks, fmt.Sprint(len(part.cells), part.blankSubjects["s0999"], part.blankSubjects["s1000"]))
		return nil
	})
	if want := []string{"1000 true false", "2 true false"}; err != nil || !slices.Equal(chunks, want) {
		t.Errorf("the chunks are %q, want %q: %v", chunks, want, err)
	}
}

func TestTheStoredClaimsCanBeBounded(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1 b,2 c,3", 100))
	for most, refused := range map[int]bool{0: false, 2: true, 3: false} {
		_, err := Compare(t.Context(), c.request(rows("a,1", 100), func(r *Request) { r.MaxStored = most }), c)
		if errors.Is(err, ErrNoEdition) != refused {
			t.Errorf("with at most %d: %v", most, err)
		}
	}
}

func TestOnlyItsJobEditsASourceWhoseRecordsAreMatched(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("atlas:1,x atlas:2,y plain,z", 100))
	c.compare(rows("a,1", 200))
	if c.requests["Query"] != 2 {
		t.Errorf("the notes of a job must be asked for once: %v", c.requests)
	}
	for _, subject := range []string{"atlas:1", "atlas:2"} {
		c.store(assertion.Assertion{Subject: subject, Predicate: "note", SourceHash: client.SourceHash(assertion.MatchesOf + "atlas"), Object: assertion.Text("x")}, ownKey)
	}
	if _, err := Compare(t.Context(), c.request(rows("a,1", 200)), c); !errors.Is(err, ErrNoEdition) || !strings.Contains(err.Error(), "job that matches") {
		t.Errorf("got %v", err)
	}
	c.compare(rows("a,1", 200), func(r *Request) { r.Owned = map[assertion.Hash]bool{atlas: true} })
	renamed := rows("1,x", 200)
	renamed.mapping.Rename = func(id string) string { return "atlas:" + id }
	c.compare(renamed)
}

func TestAFailedReadFailsTheComparison(t *testing.T) {
	for _, method := range []string{"Imports", "Query", "SigningKeys", "CheckBlocks", "Description", "Rows"} {
		for _, first := range []bool{true, false} {
			c := newCluster(t)
			next := rows(numbered(0, v1.MaxBatchClaims+1, "x"), 200)
			if !first {
				c.keys = []assertion.AgentID{oldKey, ownKey}
				c.edition(rows("a,1", 100), signedBy(&oldKey))
				next = rows("a,2", 200)
			} else if method == "SigningKeys" || method == "Rows" { // which a first edition does not need
				continue
			}
			c.failing = method
			if _, err := Compare(t.Context(), c.request(next), c); err == nil || !strings.Contains(err.Error(), method+" has failed") {
				t.Errorf("%s, first edition %v: %v", method, first, err)
			}
		}
	}
}
