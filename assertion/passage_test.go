package assertion

import (
	"strings"
	"testing"

	"github.com/zeebo/blake3"
)

func TestOnlyTheClaimsOfANamedTextCountUnderItsName(t *testing.T) {
	for metadata, want := range map[string]string{
		`{"source":"https://a.example/b","text":"ID"}`:          "https://a.example/b",
		`{"text":"ID","source":"say \"when\"\\","quote":"no"}`:  `say "when"\`,
		`{"a":{"source":"inner"},"source":"outer","text":"ID"}`: "outer",
		`{"source":"text ID","text":"ID"}`:                      "",
		`{"source":"chat","text":"0123456789abcdef"}`:           "",
		`{"source":"chat"}`:                                     "",
		`{"source":7,"text":"ID"}`:                              "",
		``:                                                      "",
	} {
		passage := Assertion{Predicate: PassagePredicate, SourceHash: Hash{1}}
		canonical, err := canonicalMetadata([]byte(strings.ReplaceAll(metadata, "ID", TextID(passage.SourceHash))))
		if err != nil {
			t.Fatal(err)
		}
		passage.SourceMetadata = canonical
		plain := passage
		plain.Predicate = "city"
		extracted := plain
		extracted.DerivedFrom = []Hash{{2}}
		named := Hash(blake3.Sum256([]byte(want)))
		if passage.TextName() != want || extracted.TextName() != want || plain.TextName() != "" {
			t.Errorf("%s names %q, %q and %q", metadata, passage.TextName(), extracted.TextName(), plain.TextName())
		}
		claim := &Claim{Assertion: extracted}
		if (Filter{Source: &named}).Match(claim) != (want != "") || (Filter{Source: &named, OwnSource: true}).Match(claim) || !(Filter{Source: &Hash{1}}).Match(claim) {
			t.Errorf("%s is not selected as its name and its source say", metadata)
		}
	}
}
