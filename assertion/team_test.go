package assertion

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

func TestWhatRecordsATeamNeedsItsFormatAndSurvivesTheLog(t *testing.T) {
	owners := []SourceOwner{{Source: Hash{1}, Marks: []Hash{OwnerMark(Hash{1}, "a/"), {3}}}, {Source: Hash{2}}}
	for name, e := range map[string]Entry{
		"a step":      &ImportStep{Action: ImportAdded, Team: "a/"},
		"a decision":  &Settlement{Subject: "a/1", Predicate: "p", Value: new(Number(1)), Reason: "seen", Basis: &DecisionBasis{Sourced: []bool{true}, Team: "a/"}},
		"an erasure":  &Erasure{ID: "1", Reason: "asked", Owners: owners},
		"a stage":     &Publication{Stage: Hash{1}, Team: "a/"},
		"a job's key": &APIKey{ID: "job", Role: RoleWriteAndReviewer, SubjectPrefix: "a/"},
	} {
		record, _ := e.MarshalBinary()
		if read, err := DecodeEntry(e.Kind(), record); err != nil || !reflect.DeepEqual(read, e) || FormatOf(e) != TeamFormat {
			t.Errorf("%s needs format %d, and is read as %+v (%v)", name, FormatOf(e), read, err)
		}
		if valid, ok := e.(interface{ Validate() error }); ok && valid.Validate() != nil {
			t.Errorf("%s: %v", name, valid.Validate())
		}
	}
	erasure := &Erasure{ID: "1", Reason: "asked", Owners: owners}
	if text, _ := json.Marshal(erasure); strings.Contains(string(text), owners[0].Source.String()) {
		t.Errorf("every team could read %s", text)
	}
	erasure.KeepTo(TeamFormat - 1)
	if FormatOf(erasure) != ErasureFormat {
		t.Errorf("an erasure for an older cluster needs format %d", FormatOf(erasure))
	}
}

func TestTheTeamOfAStepIsNotSigned(t *testing.T) {
	step := &ImportStep{Action: ImportEdition, Team: "a/"}
	text, _ := json.Marshal(step)
	if read, err := DecodeImportStepJSON(text); err != nil || read.Team != "a/" || read.Hash() != (&ImportStep{Action: ImportEdition}).Hash() {
		t.Errorf("%s is read as %+v (%v)", text, read, err)
	}
	step.Team = "a\x00"
	if step.Validate() == nil {
		t.Error("a team may have a zero byte, which ends it in the keys of the index")
	}
}

func TestWhichEditionsBearOnATeam(t *testing.T) {
	var all Editions
	for i, team := range []string{"a/x/", "b/", "", "a/"} {
		all = append(all, &Recorded[*ImportStep]{Entry: &ImportStep{Team: team, AgentID: AgentID{byte(i)}}, Commit: Commit{Position: Position{Index: uint64(9 - i)}}})
	}
	for name, c := range map[string]struct {
		on, newest int
		own        bool
	}{"": {2, 0, true}, "a/": {2, 0, true}, "a/x/1": {0, 0, false}, "b/": {1, 1, true}, "c/": {2, 2, false}} {
		if newest, own := all.For(name); all.On(name) != all[c.on] || newest != all[c.newest] || own != c.own {
			t.Errorf("%q: on it %+v, for it %+v and %v", name, all.On(name).Entry, newest.Entry, own)
		}
	}
	for subject, want := range map[string]*Recorded[*ImportStep]{"a/1": all[3], "b/1": nil} {
		if got := all.Of(&Claim{Assertion: Assertion{Subject: subject, Signatures: []Signature{{AgentID: AgentID{3}}}}}); got != want {
			t.Errorf("the signer of a/ has the edition %+v on %s", got, subject)
		}
	}
	kept := map[Hash]*Recorded[*ImportStep]{}
	for _, i := range []int{2, 1, 3} {
		KeepNewest(kept, all[i])
	}
	if kept[Hash{}] != all[1] {
		t.Errorf("%+v is kept", kept[Hash{}].Entry)
	}
}
