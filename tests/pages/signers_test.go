package pages

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestPagesSayWhoSignedAndWhenAgeingDecides(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)

	s.state("ada", draft("drug", "dose", assertion.Number(10), "The label"))
	b.open(question("drug", "dose")+"&brief=true").lacks("signed by", "cited as")

	s.must(s.api.RegisterSource(t.Context(), &assertion.Source{Hash: client.SourceHash("<b>blog"), Title: "<b>blog"}))
	s.must(s.api.RegisterSource(t.Context(), &assertion.Source{Hash: client.SourceHash("<b>blog"), Title: "A blog"}))
	forged := s.state("ben", draft("drug", "dose", assertion.Number(100), "<b>blog").Confidence(0.7).Metadata(map[string]string{"title": "The label"}))
	for _, address := range []string{question("drug", "dose"), question("drug", "dose") + "&brief=true", "/console/work"} {
		b.counted(address).shows("cited as", "<b>blog", claimtest.Agent("ada").Short(), claimtest.Agent("ben").Short()).lacks("Ageing decides")
	}
	b.open("/console/claim/"+forged.String()).shows("cited as", "<b>blog")
	b.open("/console/source/"+client.SourceHash("<b>blog").String()).shows("Claims cite it as", "<b>blog")

	s.must(s.api.DescribePredicate(t.Context(), &assertion.Schema{Name: "opened", Values: assertion.ValuesOne, Type: assertion.TypeInteger}))
	hearsay := func(year float64, source string, days int) {
		s.state("ada", draft("bridge", "opened", assertion.Number(year), source).Source(source, assertion.Anecdotal).At(uint64(time.Now().AddDate(0, 0, -days).Unix())))
	}
	hearsay(1924, "chronicle", 100)
	hearsay(1924, "plaque", 100)
	hearsay(1942, "quiz", 0)
	b.open(question("bridge", "opened")).shows("Ageing decides this answer",
		"stemectl names predicate set opened --ageing none", "stemectl names predicate set opened --changes")
	b.open(question("bridge", "opened") + "&decay=none").lacks("Ageing decides")
}
