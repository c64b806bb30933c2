package job_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/job"
)

func TestWhatAJobNoLongerMentionsIsPruned(t *testing.T) {
	s := newSite(t)
	s.setAlias("foreign", "W-1")
	s.describe(assertion.Schema{Name: "owner"})
	survey := "sources:\n" + s.source("survey", "W-1,41", "")
	s.load(survey + s.source("atlas", "W-2,17", "") + s.source("wiki", "W-3,9", "") + "predicates: {depth: {}, flow: {}, level: {}}\n" + aliasJob("a>W-1 b>W-1"))
	smaller := survey + "predicates: {depth: {}}\n" + aliasJob("a>W-1")
	check := func(got job.Leftovers) {
		t.Helper()
		s.equal("the leftovers", got, job.Leftovers{Sources: []string{"atlas", "wiki"}, Aliases: []assertion.Alias{{Name: "b", Canonical: "W-1"}}, Descriptions: []string{"flow", "level"}, Pruned: true})
		s.equal("their number", got.Count(), 5)
	}
	_, err := s.writingNothing(smaller, false)
	s.refused(err, "atlas, wiki; add --prune")

	s.options.Prune = true
	check(s.dryRun(smaller).Leftovers)
	check(s.load(smaller).Leftovers)
	s.equal("the claims", s.values(), []string{"W-1=41"})
	s.equal("the stored aliases", s.aliases(), []string{"a>W-1", "foreign>W-1"})
	for name, stays := range map[string]bool{"depth": true, "owner": true, "flow": false, "level": false} {
		s.equal("whether "+name+" is described", s.description(name) != nil, stays)
	}
	s.equal("the leftovers afterwards", s.loadAgain(smaller).Leftovers, job.Leftovers{Pruned: true})
}

func TestALoadThatDoesNotPruneKeepsOnlyItsDescriptions(t *testing.T) {
	s := newSite(t)
	s.load("predicates: {depth: {}, flow: {}}\n" + aliasJob("a>W-1 b>W-1"))
	report := s.load("predicates: {depth: {}}\n" + aliasJob("a>W-1"))
	s.equal("the leftovers", report.Leftovers, job.Leftovers{Aliases: []assertion.Alias{{Name: "b", Canonical: "W-1"}}, Descriptions: []string{"flow"}})
	s.equal("the stored aliases", s.aliases(), []string{"a>W-1"})
	s.equal("whether flow is described", s.description("flow") != nil, true)
}

func TestANameAloneIsEnoughToPrune(t *testing.T) {
	s := newSite(t)
	s.load("name: wells\nsources:\n" + s.source("survey", "W-1,41", ""))
	s.options.Prune = true
	if report := s.load("name: wells"); !report.Changed || report.Import == nil {
		t.Errorf("the report is %+v", report)
	}
	s.equal("the claims", s.values(), []string{})
}

func TestAnAliasThatTheJobTurnsRoundIsNoLeftover(t *testing.T) {
	s := newSite(t)
	s.load(aliasJob("a>b"))
	report := s.load(aliasJob("b>a"))
	s.equal("the removed aliases", arrows(report.Aliases.Removed), []string{"a>b"})
	s.equal("the leftovers", report.Leftovers, job.Leftovers{})
}

func TestASourceWhoseClaimsWereErasedIsNoLeftover(t *testing.T) {
	s := newSite(t)
	s.load("name: wells\nsources:\n" + s.source("survey", "Janet,41", ""))
	s.done(s.admin.Erase(t.Context(), v1.EraseRequest{Subjects: []string{"Janet"}, Reason: "ticket 7"}))
	s.options.Prune = true
	s.equal("the leftovers", s.loadAgain("name: wells").Leftovers, job.Leftovers{Pruned: true})
}

func TestAJobIsKnownByItsKeyringAndItsNameOrElseItsPath(t *testing.T) {
	s := newSite(t)
	s.load("name: wells\n" + aliasJob("a>named"))
	s.load(aliasJob("b>unnamed"))
	s.options.AllowRemovals = true
	owns := func(header string) []string {
		t.Helper()
		return arrows(s.dryRun(header + "predicates: {depth: {}}").Leftovers.Aliases)
	}
	s.equal("the same name", owns("name: wells\n"), []string{"a>named"})
	s.equal("the same path", owns(""), []string{"b>unnamed"})
	s.equal("another name", owns("name: springs\n"), []string{})

	s.dir = t.TempDir()
	s.must(os.CopyFS(s.path("keys"), os.DirFS(s.options.Keyring)))
	s.options.Keyring = s.path("keys")
	s.equal("the same name in a copy of the folder", owns("name: wells\n"), []string{"a>named"})
	s.equal("another path", owns(""), []string{})

	s.options.Keyring = s.path("other keys")
	s.equal("another keyring", owns("name: wells\n"), []string{})
	if _, err := os.Stat(filepath.Join(s.options.Keyring, "keyring-id")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a dry run has marked the keyring: %v", err)
	}
}

func TestAKeyringWhoseMarkCannotBeReadStopsTheLoad(t *testing.T) {
	s := newSite(t)
	s.must(os.MkdirAll(filepath.Join(s.options.Keyring, "keyring-id"), 0o700))
	_, err := s.writingNothing(aliasJob("a>b"), false)
	s.refused(err, "keyring-id")
}
