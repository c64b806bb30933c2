package texts_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAStatedClaimOverrulesTheAssistantsEarlierOnes(t *testing.T) {
	c := newChatter(t)
	for i, row := range []struct {
		name, chat, agent, values, metadata string
		daysAgo                             uint64
		want                                string
	}{
		{name: "a rival", chat: "u add LH1; a update LH2", values: "LH1", want: "LH1"},
		{name: "the same value", chat: "a add LH2", values: "LH2", want: "LH2"},
		{name: "the assistant's denial", chat: "u add nuts; a update !nuts", values: "nuts", want: "nuts"},
		{name: "a list", chat: "a add tent+stove", values: "map rope", metadata: `,"stemedb:list":"kit"`, want: "map rope"},
		{name: "a denial of its value", chat: "u add nuts; a update gluten", values: "gluten", metadata: `,"denies":true`, want: "nuts"},
		{name: "a denial of another value", chat: "u add nuts; a update gluten", values: "soy", metadata: `,"denies":true`, want: "gluten > nuts"},
		{name: "an older claim", chat: "u add LH1; a update LH2", values: "LH1", daysAgo: 3, want: "LH2 > LH1"},
		{name: "a past period", chat: "u add LH1; a update LH2", values: "LH0", metadata: `,"valid_until":"2001-01-01"`, want: "LH2 > LH1"},
		{name: "another agent", chat: "u add LH1; a update LH2", agent: "other", values: "LH1", want: "LH1 > LH2"},
		{name: "a person's value", chat: "u add LH1", values: "LH3", want: "LH3 > LH1"},
	} {
		c.enter(fmt.Sprintf("row%d/", i))
		c.say(row.chat)
		key := claimtest.Key("owner")
		if row.agent != "" {
			key = claimtest.Key(row.agent)
		}
		var stated []*assertion.Assertion
		for value := range strings.FieldsSeq(row.values) {
			claim := &assertion.Assertion{Subject: c.subject, Predicate: "p", Object: assertion.Text(value), Confidence: 1,
				SourceClass: assertion.Expert, SourceHash: assertion.Hash{7}, Timestamp: now - row.daysAgo*86400,
				SourceMetadata: []byte(`{"agent":"3f9a1c07be52"` + row.metadata + "}")}
			claim.Sign(key, now)
			c.Write(claim)
			stated = append(stated, claim)
		}
		named := map[assertion.Hash]bool{}
		for claim, overruled := range querytest.Run(c.Fixture, texts.Overruled, stated) {
			for _, old := range overruled {
				if named[old.Hash] || row.agent != "" {
					t.Errorf("%s: %s is named twice, or to another agent", row.name, old.Object)
				}
				named[old.Hash] = true
				c.supersede(old.Hash, assertion.Replaces, new(claim.ContentHash()))
			}
		}
		if got := c.facts(); got != row.want {
			t.Errorf("%s: the facts are %q, want %q", row.name, got, row.want)
		}
		if again := querytest.Run(c.Fixture, texts.Overruled, stated); len(again) > 0 {
			t.Errorf("%s: replaced claims are named again: %v", row.name, again)
		}
	}
}

func TestWhatAMemoryHasStated(t *testing.T) {
	for _, row := range []struct {
		predicate, metadata string
		derived             []assertion.Hash
		want                bool
	}{
		{"city", `{"agent":"3f9a1c07be52","source":"form"}`, nil, true},
		{"city", `{"source":"agent"}`, nil, false},
		{"city", `{"agent":"3f9a1c07be52"}`, []assertion.Hash{{1}}, false},
		{"city", `{"agent":"3f9a1c07be52","stemedb:role":"assistant"}`, nil, false},
		{assertion.PassagePredicate, `{"agent":"3f9a1c07be52"}`, nil, false},
	} {
		claim := &assertion.Assertion{Predicate: row.predicate, SourceMetadata: []byte(row.metadata), DerivedFrom: row.derived,
			Signatures: make([]assertion.Signature, 1)}
		if got := texts.StatedByMemory(claim); got != row.want {
			t.Errorf("%+v: %v", row, got)
		}
	}
}
