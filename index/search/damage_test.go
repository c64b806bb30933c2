package search

import (
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"io"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var separators = regexp.MustCompile(`[ _:/-]+`)

// mangle changes the separators and the case of a name, and makes one typing error.
func mangle(random *rand.Rand, name string) string {
	runes := []rune(separators.ReplaceAllString(name, []string{" ", "_", "-", ""}[random.IntN(4)]))
	letter := 'a' + random.Int32N(26)
	if len(runes) >= 4 { // a shorter name with an error is another name
		i := random.IntN(len(runes) - 1)
		switch random.IntN(4) {
		case 0:
			runes = slices.Delete(runes, i, i+1)
		case 1:
			runes = slices.Insert(runes, i, letter)
		case 2:
			runes[i] = letter
		default:
			runes[i], runes[i+1] = runes[i+1], runes[i]
		}
	}
	return []func(string) string{strings.ToLower, strings.ToUpper, strings.Clone}[random.IntN(3)](string(runes))
}

// findMangled searches for mangled names among questions; nameOf picks a question's name.
func findMangled(t *testing.T, claims []*assertion.Assertion, nameOf func(*assertion.Assertion) string) {
	const tries = 500
	var entries []assertion.Entry
	var names []string
	ofHit := map[string]string{}
	for _, c := range claims {
		entries, names = append(entries, c), append(names, nameOf(c))
		ofHit[c.Subject+"/"+c.Predicate] = nameOf(c)
	}
	names = distinct(names)
	r, random, found := newStore(t, entries...).start(Config{}), rand.New(rand.NewPCG(1, 1)), 0
	for range tries {
		name := names[random.IntN(len(names))]
		text := mangle(random, name)
		hits := r.names(Query{Text: text})
		hits = hits[:min(len(hits), 3)]
		if slices.ContainsFunc(hits, func(hit string) bool { return ofHit[hit] == name }) {
			found++
		} else {
			t.Logf("missed %q as %q: %q", name, text, hits)
		}
	}
	percent := 100 * float64(found) / tries
	t.Logf("%.1f %% of %d mangled names in the first three, among %d names", percent, tries, len(names))
	if percent < 95 {
		t.Error("want at least 95 %")
	}
}

func subjectOf(c *assertion.Assertion) string   { return c.Subject }
func predicateOf(c *assertion.Assertion) string { return c.Predicate }

func TestMangledNames(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	t.Run("corpus subjects", func(t *testing.T) { findMangled(t, corpus(t), subjectOf) })
	t.Run("corpus predicates", func(t *testing.T) { findMangled(t, corpus(t), predicateOf) })
	for _, set := range []struct{ name, file, column string }{
		{"drugs", "pddi/severity_claims.tsv.gz", "name2"},
		{"flights", "flights-small/clean.csv", "flight"},
		{"outcomes", "evidence-inference/claims.tsv", "outcome"},
	} {
		t.Run(set.name, func(t *testing.T) {
			var claims []*assertion.Assertion
			for _, name := range column(t, suite.Dataset(t, set.file), set.column) {
				claims = append(claims, claim(name, "listed", "yes"))
			}
			findMangled(t, claims, subjectOf)
		})
	}
}

func corpus(t *testing.T) (claims []*assertion.Assertion) {
	for _, file := range []string{"base.json", "conflicts.json"} {
		data, err := os.ReadFile("../../cmd/pharma-ingest/corpus/" + file)
		check(t, err)
		var rows []struct {
			Subject, Predicate string
			Object             assertion.ObjectValue
		}
		check(t, json.Unmarshal(data, &rows))
		for _, row := range rows {
			claims = append(claims, claim(row.Subject, row.Predicate, spell(row.Object)))
		}
	}
	return claims
}

// column returns the different names in one column of a table.
func column(t *testing.T, path, title string) (names []string) {
	file, err := os.Open(path)
	check(t, err)
	defer file.Close()
	var text io.Reader = file
	if strings.HasSuffix(path, ".gz") {
		text, err = gzip.NewReader(file)
		check(t, err)
	}
	table := csv.NewReader(text)
	table.LazyQuotes, table.FieldsPerRecord = true, -1
	if strings.Contains(path, ".tsv") {
		table.Comma = '\t'
	}
	rows, err := table.ReadAll()
	check(t, err)
	at := slices.Index(rows[0], title)
	for _, row := range rows[1:] {
		if name := strings.Join(strings.Fields(row[at]), " "); name != "" && len(name) <= assertion.MaxNameBytes {
			names = append(names, name)
		}
	}
	return distinct(names)
}
