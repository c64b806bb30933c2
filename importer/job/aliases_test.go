package job_test

import (
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
)

// aliasJob is a job with only aliases, which are given as in "NYC>New_York".
func aliasJob(aliases string) string {
	text := "aliases:\n"
	for alias := range strings.FieldsSeq(aliases) {
		name, canonical, _ := strings.Cut(alias, ">")
		text += fmt.Sprintf("  - {alias: %s, canonical: %s}\n", name, canonical)
	}
	return text
}

func TestHowTheAliasesOfAJobMeetThoseOfOthers(t *testing.T) {
	for name, c := range map[string]struct{ stored, job, changes, after string }{
		"new ones":                      {"", "b>c a>c c>c", "+[a>c b>c] -[] unchanged 0 unlisted 0", "a>c b>c"},
		"one is stored":                 {"a>c", "a>c b>c", "+[b>c] -[] unchanged 1 unlisted 0", "a>c b>c"},
		"another canonical name":        {"a>x", "a>c", "+[a>c] -[a>x] unchanged 0 unlisted 0", "a>c"},
		"a second canonical name":       {"a>c a>x", "a>c", "+[] -[a>x] unchanged 1 unlisted 0", "a>c"},
		"the other way round":           {"c>a", "a>c", "+[a>c] -[c>a] unchanged 0 unlisted 0", "a>c"},
		"the other way round a chain":   {"c>a", "a>b b>c", "+[a>b b>c] -[c>a] unchanged 0 unlisted 0", "a>b b>c"},
		"into another of its entities":  {"c>d", "a>c d>e", "+[a>c d>e] -[] unchanged 0 unlisted 0", "a>c c>d d>e"},
		"other names of its entity":     {"x>c y>c v>w", "a>c", "+[a>c] -[] unchanged 0 unlisted 2", "a>c v>w x>c y>c"},
		"its entity has joined another": {"c>x", "a>c", "+[a>c] -[] unchanged 0 unlisted 0", "a>c c>x"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			for alias := range strings.FieldsSeq(c.stored) {
				name, canonical, _ := strings.Cut(alias, ">")
				s.setAlias(name, canonical)
			}
			got := s.load(aliasJob(c.job)).Aliases
			s.equal("the changes", fmt.Sprintf("+%s -%s unchanged %d unlisted %d", arrows(got.Added), arrows(got.Removed), got.Unchanged, got.Unlisted), c.changes)
			s.equal("the stored aliases", s.aliases(), strings.Fields(c.after))
			s.loadAgain(aliasJob(c.job))
		})
	}
}

func TestAliasesOfErasedNamesAreLeftOut(t *testing.T) {
	s := newSite(t)
	s.load("name: other\nsources:\n" + s.source("survey", "Janet,1", ""))
	s.done(s.admin.Erase(t.Context(), v1.EraseRequest{Subjects: []string{"Janet"}, Reason: "ticket 7"}))
	got := s.load(aliasJob("Ann>Anna Bob>Robert Jan>Janet Janet>Someone Kim>Kimberly")).Aliases
	s.equal("the added aliases", arrows(got.Added), []string{"Ann>Anna", "Bob>Robert", "Kim>Kimberly"})
	s.equal("those left out", got.LeftOut, 2)
	s.equal("the stored aliases", s.aliases(), []string{"Ann>Anna", "Bob>Robert", "Kim>Kimberly"})
}

func TestAnEntityHasALimitedNumberOfNamesAndNoCircle(t *testing.T) {
	const most = assertion.MaxEntityNames
	// links returns aliases from each of some names to the one that a function chooses.
	links := func(count int, to func(int) int) (aliases string) {
		for i := range count {
			aliases += fmt.Sprintf("n%03d>n%03d ", i, to(i))
		}
		return aliases
	}
	next := func(i int) int { return i + 1 }
	s := newSite(t)
	s.open(aliasJob(links(most-1, next)))
	s.open(aliasJob(links(most-1, func(int) int { return most })))
	for aliases, want := range map[string]string{
		links(most, next):                                              `"n064" has too many aliases: an entity may have 64 names`,
		links(most, func(int) int { return most }):                     `"n064" has too many aliases: an entity may have 64 names`,
		links(most, func(i int) int { return (i + 1) % most }):         `the aliases of "n000" lead back to it: make one name the canonical one`,
		links(most+1, func(i int) int { return (i + 1) % (most + 1) }): `"n064" has too many aliases: an entity may have 64 names`,
		"a>b b>c c>b": `the aliases of "b" lead back to it`,
	} {
		_, err := s.tryOpen(aliasJob(aliases))
		s.refused(err, want)
	}
}

func TestFaultsOfAnAliasEntryAreNamed(t *testing.T) {
	s := newSite(t)
	s.write("names.csv", "well,name\nW-1,Old Well\n")
	const file, leaveOut = "{file: names.csv, alias: name, canonical: well, mapping: ", `entry 2 of aliases: names.csv: "alias" and "canonical" name the columns: leave those of subject and values out of the mapping`
	for entry, want := range map[string]string{
		"{canonical: b}": `entry 2 of aliases: give "alias" and "canonical"`,
		"{alias: a, canonical: b, mapping: {split: ;}}":                                `entry 2 of aliases: "mapping" needs a "file"`,
		"{alias: [x, a], canonical: b}":                                                `entry 2 of aliases: "x" is an alias of both "y" and "b", which would make them one entity: keep one`,
		"{alias: " + strings.Repeat("a", assertion.MaxNameBytes+1) + ", canonical: b}": "entry 2 of aliases: alias: ",
		"{file: gone.csv, alias: name, canonical: well}":                               "entry 2 of aliases: gone.csv: open ",
		"{file: names.csv, alias: title, canonical: well}":                             "title",
		file + "gone.yaml}":               "gone.yaml",
		file + "{subject_column: well}}":  leaveOut,
		file + "{object_column: name}}":   leaveOut,
		file + "{value_columns: [name]}}": leaveOut,
	} {
		_, err := s.tryOpen("aliases: [{alias: x, canonical: y}, " + entry + "]")
		s.refused(err, want)
	}
	s.open("aliases: [{alias: x, canonical: y}, {alias: x, canonical: y}]")
}

func TestALoadEndsTheAliasesThatHaveLeftItsJob(t *testing.T) {
	const stops = ""
	for name, c := range map[string]struct {
		left               string
		inFile, prune, all bool
		want               string
	}{
		"half":                          {left: "a b", inFile: true, want: "a>W b>W person>W"},
		"over half":                     {left: "a", inFile: true, want: stops},
		"over half, for new ones":       {left: "a v w x y", inFile: true, want: stops},
		"over half, allowed":            {left: "a", inFile: true, all: true, want: "a>W person>W"},
		"over half of a file, pruned":   {left: "a", inFile: true, prune: true, want: stops},
		"over half of the entries":      {left: "a", want: stops},
		"over half of them, and pruned": {left: "a", prune: true, want: "a>W person>W"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			jobWith := func(names string) string {
				if !c.inFile {
					return aliasJob(strings.ReplaceAll(names, " ", ">W ") + ">W")
				}
				s.write("same.csv", "name,well\n"+strings.ReplaceAll(names, " ", ",W\n")+",W\n")
				return "aliases: [{file: same.csv, alias: name, canonical: well}]"
			}
			s.setAlias("person", "W")
			s.load(jobWith("a b c d person"))

			s.options.Prune, s.options.AllowRemovals = c.prune, c.all
			if c.want == stops {
				_, err := s.writingNothing(jobWith(c.left), false)
				s.refused(err, "lacks 3 of the 4 aliases that it has made, which is more than half")
				return
			}

			s.load(jobWith(c.left))
			s.equal("the stored aliases", s.aliases(), strings.Fields(c.want))
			s.loadAgain(jobWith(c.left))
		})
	}
}

func TestAnAliasThatAnUndoBringsBackIsTheJobsAgain(t *testing.T) {
	s := newSite(t)
	sources := "sources:\n" + s.source("survey", "W,41", "")
	s.load(sources + aliasJob("a>W b>W"))
	report := s.load(sources + aliasJob("a>W"))

	s.done(importer.Undo(t.Context(), s.admin, *report.Import, nil, true))
	s.equal("the aliases after the undo", s.aliases(), []string{"a>W", "b>W"})

	s.load(sources + aliasJob("a>W"))
	s.equal("the aliases after the next load", s.aliases(), []string{"a>W"})
}

func TestAnAliasThatAPersonRepeatsStays(t *testing.T) {
	s := newSite(t)
	sources := "sources:\n" + s.source("survey", "W,41", "")
	s.load(sources + aliasJob("a>W b>W c>W"))
	s.setAlias("b", "W")

	s.load(sources + aliasJob("a>W"))
	s.equal("the aliases after the next load", s.aliases(), []string{"a>W", "b>W"})

	report := s.load(sources + aliasJob("a>W d>W e>W"))
	s.setAlias("d", "W")
	s.done(importer.Undo(t.Context(), s.admin, *report.Import, nil, true))
	s.equal("the aliases after an undo", s.aliases(), []string{"a>W", "b>W", "d>W"})
}
