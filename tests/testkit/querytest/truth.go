package querytest

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/truth"
)

// LearnTruth writes a model of the truth lens for the present claims and labels. It ignores aliases and descriptions.
func (f *Fixture) LearnTruth() {
	f.Helper()
	must := func(err error) {
		if err != nil {
			f.Fatal(err)
		}
	}
	view, err := f.Store.DB.View()
	must(err)
	labels, err := view.Labels()
	must(err)
	b, claims := truth.NewBuilder(labels), view.Scan(assertion.Filter{})
	for b.BySource = true; claims.Next(); {
		b.Add(claims.Claim())
	}
	must(errors.Join(claims.Close(), view.Close()))
	model, err := b.Learn(f.Store.Entries, f.Store.Clock)
	must(err)
	data, err := model.Encode()
	must(err)
	f.Write(&assertion.Computed{Of: assertion.KindTruth, Index: model.Index, Data: data})
}

// Gates writes the gates of 40 flights, of which "right" is the right one. The three sources that begin with
// "good" always give it. On flight:00 to flight:09, two of them are outvoted by three careless sources, which
// everywhere else give gates of their own.
func (f *Fixture) Gates() {
	var claims []assertion.Entry
	for i := range 40 {
		flight := ": flight:" + string(rune('0'+i/10)) + string(rune('0'+i%10)) + " gate "
		for n, source := range []string{"good1", "good2", "good3", "bad1", "bad2", "bad3"} {
			value := "right"
			if n >= 3 {
				value = source
				if i < 10 {
					value = "wrong"
				}
			}
			if i >= 10 || n != i%3 {
				claims = append(claims, ClaimOf(source+flight+value))
			}
		}
	}
	f.Write(claims...)
}
