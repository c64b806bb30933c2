package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
)

func (n *fakeNode) countReads(path string) int {
	return len(slices.DeleteFunc(slices.Clone(n.reads), func(read string) bool { return read != path }))
}

func TestSpellingsInUseAreAdopted(t *testing.T) {
	for _, u := range []*user{newUser(t), newPlainUser(t)} {
		u.spellings, u.options.Adopt = map[string]string{"a": "A", "v": "V", "atlas": "Atlas"}, true
		u.run("a,1")
		if c := u.claims[0]; c.Subject != "A" || c.Predicate != "V" || c.SourceHash != client.SourceHash("Atlas") || !slices.Contains(u.warnings, "using A for a") {
			t.Errorf("stored %+v, with the warnings %q", c, u.warnings)
		}
		u.mapping.Rename = func(id string) string { return id }
		u.mapping.Source = "guide"
		u.run("a,2")
		if c := u.claims[0]; c.Subject != "a" {
			t.Errorf("an id has become %q", c.Subject)
		}
		u.refuse = map[string]string{"read spellings": "broken"}
		if u.options.Edition == nil {
			_, err := u.try("a,3")
			u.expectError(err, client.Code("broken"), "")
		}
	}
}

func TestOnlyANewSourceIsLookedUpWithoutAdopt(t *testing.T) {
	u := newPlainUser(t)
	u.spellings = map[string]string{"a": "A"}
	u.run("a,1 b,2 c,3")
	u.expectClaims("a=1 b=2 c=3")
	if u.countReads("spellings") != 1 {
		t.Errorf("the reads are %v", u.reads)
	}

	u = newUser(t)
	u.spellings = map[string]string{"atlas": "atlas"} // which gives a note
	u.run("a,1")
	u.expectWarnings("using atlas")
	u.run("a,2")
	u.expectWarnings()

	u.mapping.Source, u.spellings = "doi:10.1000/ABC", map[string]string{"doi:10.1000/ABC": "10.1000/abc"}
	u.run("z,1")
	if u.claims[0].SourceHash != client.SourceHash("10.1000/abc") {
		t.Error("a DOI does not get the form that is in use")
	}
}

func TestATransactionKeepsToItsFirstSpelling(t *testing.T) {
	u := newUser(t)
	u.header, u.options.BatchSize = "id,p,v,by", 1
	u.mapping = mapping.Mapping{SubjectColumn: "id", PredicateColumn: "p", ObjectColumn: "v", SourceColumn: "by", Timestamp: "2020-01-01"}
	names := func() (all []string) {
		for _, c := range slices.Backward(u.claims) {
			all = append(all, fmt.Sprint(c.Subject, " ", c.Predicate, " ", c.SourceHash == u.claims[len(u.claims)-1].SourceHash))
		}
		u.claims, u.steps = nil, nil
		return all
	}
	for _, tc := range []struct {
		adopt      bool
		rows, want string
	}{
		{true, "Alder-Hut,Beds,1,Club alder_hut,size,2,CLUB birch,beds,3,club", "Alder-Hut Beds true,Alder-Hut size true,birch Beds true"},
		{false, "Alder-Hut,Beds,1,Club alder_hut,beds,2,CLUB", "Alder-Hut Beds true,alder_hut beds false"},
		{false, "a,p,1,doi:10.1000/ABC b,p,2,10.1000/abc", "a p true,b p true"},
	} {
		u.options.Adopt = tc.adopt
		u.run(tc.rows)
		if got := strings.Join(names(), ","); got != tc.want {
			t.Errorf("%s gives %s, want %s", tc.rows, got, tc.want)
		}
	}
}

func TestABatchWaitsForAnotherSpellingOfItsNames(t *testing.T) {
	batchOf := func(adopt bool, claims ...string) *batch {
		b := newBatch()
		for _, claim := range claims {
			names := strings.Fields(claim)
			b.add(mapping.MappedRow{Claims: []mapping.Unsigned{{Source: names[2], Claim: &assertion.Assertion{Subject: names[0], Predicate: names[1], Object: assertion.Text("x")}}}})
		}
		b.noteSpellings(adopt)
		return b
	}
	for _, tc := range []struct {
		adopt         bool
		first, second []string
		waits         bool
	}{
		{true, []string{"hut beds club", "hut beds club"}, []string{"hut beds club"}, false},
		{true, []string{"hut beds club"}, []string{"beds club hut"}, false},
		{true, []string{"inn beds club", "hut beds club"}, []string{"Hut beds club"}, true},
		{true, []string{"hut beds club"}, []string{"hut Beds club"}, true},
		{true, []string{"hut beds club", "Hut beds club"}, []string{"hut beds club", "Hut beds club"}, true},
		{false, []string{"hut beds club"}, []string{"Hut Beds club"}, false},
		{false, []string{"hut beds guide", "hut beds club"}, []string{"hut beds Club"}, true},
	} {
		if got := batchOf(tc.adopt, tc.second...).spellsDifferently(batchOf(tc.adopt, tc.first...)); got != tc.waits {
			t.Errorf("%+v: %v", tc, got)
		}
	}
}

func TestASourceKeepsItsClassAndConfidence(t *testing.T) {
	for _, edition := range []bool{true, false} {
		u := newPlainUser(t)
		if edition {
			u = newUser(t)
		}
		u.mapping.SourceClass, u.mapping.Confidence = "Expert", 0.5
		u.run("a,1")
		u.mapping.Confidence = 0.7
		must(u.undo(u.run("a,1 b,2")))
		byHand := must(client.NewClaim("z", "v", assertion.Text("9")).Source("atlas", assertion.Regulatory).Sign(must(u.keyring.Key("atlas"))))
		must(u.client.AssertBatch(t.Context(), []*assertion.Assertion{byHand}))

		u.mapping.SourceClass, u.mapping.Confidence, u.mapping.DefaultClass, u.mapping.DefaultConfidence = "", 1, true, true
		got := u.run("a,1 c,3 d,4")
		if c := u.claims[0]; c.Confidence != 0.5 || c.SourceClass != assertion.Expert {
			t.Errorf("edition is %v, and the claim is %+v", edition, c)
		}
		u.expectWarnings("keeps its class, which is Expert", `keeps its confidence, which is 0.5 for "atlas"`)
		if !edition {
			continue
		}
		tx := Begin(u.client, u.keyring)
		recalled := must(tx.Recall(t.Context(), u.plan("a,1 c,3 d,4"), u.options))
		if !slices.Equal(got.Edition.KeptSettings, u.warnings) || !slices.Equal(recalled.Warnings, u.warnings) || got.Edition.Unchanged != 1 {
			t.Errorf("the report is %+v, and the next warnings are %q", got.Edition, u.warnings)
		}
	}
}

func TestInAFileOfSeveralSourcesOnlyThoseWithAKeyAreLookedUp(t *testing.T) {
	u := newPlainUser(t)
	u.header, u.mapping.SourceColumn, u.mapping.Confidence = "id,v,by", "by", 0.5
	u.run("a,1,x b,1,y")
	u.mapping.Confidence, u.mapping.DefaultConfidence = 1, true
	u.run("a,2,x b,2,y c,2,z d,2,x")
	u.expectWarnings("keeps its confidence")
	if u.claims[0].Confidence != 0.5 || u.claims[1].Confidence != 1 || u.countReads("query") != 2 || u.countReads("imports") != 1 {
		t.Errorf("the reads are %v, and the claims %+v", u.reads, u.claims[:2])
	}
	u.refuse = map[string]string{"read query": "broken"}
	_, err := u.try("a,3,x")
	u.expectError(err, nil, `look for an earlier import of the source "x"`)
}

func TestASettingThatVariesIsNotKept(t *testing.T) {
	claim := func(index uint64, class assertion.SourceClass, confidence float64) v1.Assertion {
		return v1.Assertion{LogIndex: index, SourceClass: class, Confidence: confidence}
	}
	given := sourceSettings{assertion.Anecdotal, 1}
	for want, claims := range map[sourceSettings][]v1.Assertion{
		given:                      nil,
		{assertion.Expert, 0.5}:    {claim(1, assertion.Regulatory, 0.2), claim(2, assertion.Expert, 0.5)},
		{assertion.Expert, 1}:      {claim(2, assertion.Expert, 0.2), claim(2, assertion.Expert, 0.5)},
		{assertion.Anecdotal, 0.5}: {claim(2, assertion.Regulatory, 0.5), claim(2, assertion.Expert, 0.5)},
	} {
		if got := newestSettings(claims, given); got != want {
			t.Errorf("%+v give %+v, want %+v", claims, got, want)
		}
	}
}

func TestAMixedColumnStaysTextsIfItWasImportedSo(t *testing.T) {
	const rows = "a,1 b,2 c,3 d,4 e,5 f,6 g,7 h,8 i,9 j,10 k,tall"
	for before, want := range map[string]assertion.ObjectValue{"text": assertion.Text("1"), "auto": assertion.Number(1)} {
		u := newPlainUser(t)
		u.options.BatchSize, u.mapping.ObjectType = 100, before
		u.run(rows)
		u.mapping.ObjectType = "auto"
		if got := u.run(rows); got.Created != 0 || u.claims[len(u.claims)-1].Object != want || (len(u.warnings) == 1) != (before == "text") {
			t.Errorf("after the type %s: %+v, with the warnings %q", before, got, u.warnings)
		}
		u.refuse = map[string]string{"subject=a": v1.CodeOutOfScope}
		if got := u.run(rows); got.Created != 0 {
			t.Errorf("with a sample that may not be read: %+v", got)
		}
		u.refuse = map[string]string{"subject=a": "broken"}
		_, err := u.try(rows)
		u.expectError(err, nil, "look for an earlier import of the column v")
	}
}
