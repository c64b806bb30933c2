package ingest_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestANameThatHasOnlyPassagesCanBeRetracted(t *testing.T) {
	f := newFixture(t).holds(querytest.Passages("ann/", "chat", "one")[0], querytest.Passages("ann/", "chat", "two")[0],
		querytest.Passages("bob/", "chat", "three")[0], querytest.Passages("eve/", "mail", "four")[0])
	status := &assertion.SourceStatus{Source: query.SourceHash("chat"), Retracted: true, Reason: "made up"}
	visible := func() int {
		v, err := f.DB.View()
		f.must(err)
		defer v.Close()
		claims, _, _, err := v.Claims(assertion.Filter{}, 10, 10)
		f.must(err)
		return len(claims)
	}
	// By itself the log refuses that, as it does on the nodes of version 0.3.
	if written, err := f.Log.Write(t.Context(), cluster.Caller{}, status); err != nil || written.Results[0].Outcome != cluster.TargetNotFound {
		t.Fatal(written, err)
	}
	answer, err := f.Put(t.Context(), ingest.Request{}, status)
	f.must(err)
	f.holds(querytest.Passages("joe/", "chat", "later")[0], querytest.Says("https://pier.example/a", "length", "90 m", "chat"), querytest.Says("pier", "length", "90 m", "chat"))
	if answer.Scopes != 2 || answer.MoreScopes || visible() != 1 {
		t.Errorf("the retraction gives %+v, and leaves %d claims", answer, visible())
	}
	for _, sent := range f.sent {
		if slices.Contains(assertion.Texts(sent.Entry), "chat") {
			t.Errorf("the name would outlive its texts in %+v", sent.Entry)
		}
	}
	answer, err = f.Put(t.Context(), ingest.Request{}, &assertion.SourceStatus{Source: status.Source, Reason: "genuine"})
	f.must(err)
	if answer.Scopes != 4 || visible() != 7 {
		t.Errorf("reinstating gives %+v, and %d claims", answer, visible())
	}
	if _, err := f.Put(t.Context(), ingest.Request{}, &assertion.SourceStatus{Source: query.SourceHash("nothing"), Retracted: true, Reason: "made up"}); err == nil {
		t.Error("an unknown name was retracted")
	}
}

func TestAnUpdateGoesAndComesWithItsSource(t *testing.T) {
	// The log of 0.3 takes the reinstated update for an administrator's ruling.
	for format, want := range map[uint16]cluster.Outcome{5: cluster.NotOwner, 6: cluster.Created} {
		passage, graz := querytest.Passages("ann/", "chat", "I moved.")[0], querytest.Says("ann/user", "city", "Graz", "form")
		porto := querytest.Extracted(passage, "ann/user", "city", "Porto")
		own := func(how assertion.SupersessionType, by *assertion.Hash) *assertion.Supersession {
			s := &assertion.Supersession{Superseded: graz.ContentHash(), Type: how, By: by, Timestamp: now}
			s.Sign(claimtest.Key("owner"))
			return s
		}
		f := newFixture(t)
		f.Log = indextest.NewAtVersion(t, now, format)
		f.holds(passage, graz, porto, own(assertion.Replaces, new(porto.ContentHash())))
		for _, retracted := range []bool{true, true, false, true, false} {
			_, err := f.Put(t.Context(), ingest.Request{}, &assertion.SourceStatus{Source: query.SourceHash("chat"), Retracted: retracted, Reason: "a test"})
			f.must(err)
			v, err := f.DB.View()
			f.must(err)
			claims, _, _, err := v.Claims(assertion.Filter{Subject: "ann/user"}, 10, 10)
			f.must(errors.Join(err, v.Close()))
			if len(claims) != 1 || (claims[0].Object == graz.Object) != retracted {
				t.Errorf("format %d, retracted %v: the claims are %+v", format, retracted, claims)
			}
		}
		if written, err := f.Log.Write(t.Context(), cluster.Caller{}, own(assertion.Restores, nil)); err != nil || written.Results[0].Outcome != want {
			t.Errorf("format %d: its agent restores the old value with %+v, %v", format, written, err)
		}
	}
}
