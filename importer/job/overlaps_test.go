package job_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
)

func TestAJobWarnsOfAnOverlapAndLoadsOnce(t *testing.T) {
	const spec = "predicates: {colour: {aliases: hue}}"
	s := newSite(t)
	s.describe(assertion.Schema{Name: "hue", Aliases: []string{"tint"}})
	s.equal("the first warnings", s.load(spec).Warnings, []string{
		`"hue" is a name of both the job's predicate "colour" and the stored predicate "hue"; after this load, only the job's description applies to it`})
	s.loadAgain(spec)

	s.describe(assertion.Schema{Name: "shade", Aliases: []string{"hue"}})
	s.loadAgain(spec)
	s.equal("the later warnings", s.dryRun(spec).Warnings, []string{
		`"hue" is a name of both the job's predicate "colour" and the stored predicate "shade"; it stays with the latter, which was described last`})
	s.equal("removals of an overridden description", len(s.dryRun("predicates: {hue: {removed: true}}").Predicates), 1)
}

func TestARuleOnAJobsPredicateStoresNoInheritedAlias(t *testing.T) {
	const spec = "predicates: {colour: {aliases: hue}}"
	s := newSite(t)
	s.describe(assertion.Schema{Name: "hue", Aliases: []string{"tint"}})
	s.load(spec)

	s.done(s.admin.SetRules(s.Context(), "hue", nil, "recency"))
	s.equal("the lens", s.description("tint").Lens, "recency")
	s.loadAgain(spec)
}

func TestAnUndoGivesANameBackOrWarns(t *testing.T) {
	for _, c := range []struct {
		predicates, owner string
		warnings          int
	}{
		{"{tone: {aliases: tint}}", "shade", 0},
		{"{hue: {aliases: cast}}", "hue", 1}, // restores an overlap
		{"{size: {type: number}, weight: {aliases: bulk}}", "shade", 0},
	} {
		s := newSite(t)
		s.describe(assertion.Schema{Name: "hue", Aliases: []string{"tint"}})
		s.describe(assertion.Schema{Name: "shade", Aliases: []string{"tint"}})
		s.describe(assertion.Schema{Name: "size", Aliases: []string{"bulk"}})
		report := s.load("predicates: " + c.predicates + "\nsources:\n" + s.source("survey", "W-1,41", ""))

		undone, err := importer.Undo(s.Context(), s.admin, *report.Import, nil, true)
		s.must(err)
		s.equal("the warnings for "+c.predicates, len(undone.Warnings), c.warnings)
		s.equal("the owner of tint", s.description("tint").Name, c.owner)
		s.equal("the owner of bulk", s.description("bulk").Name, "size")
	}
}
