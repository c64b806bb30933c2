package querytest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Dose is a claim on a drug, with one source and one signer for each class.
func Dose(subject string, value float64, class assertion.SourceClass) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: "dose", Object: assertion.Number(value), Confidence: 0.9,
		SourceClass: class, SourceHash: blake3.Sum256([]byte(class.String())), Timestamp: Now - 10}
	a.Sign(claimtest.Key(class), Now)
	return a
}

// Ask asks a question under all of its names.
func Ask(subject, predicate string) query.Ask {
	return query.Ask{Filter: assertion.Filter{Subject: subject, Predicate: predicate}, Aliases: true}
}

// Rent is a claim by the agent "owner" on a source, changed by edits before it is signed.
func Rent(flat string, value float64, source string, at uint64, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: flat, Predicate: "rent", Object: assertion.Number(value), Confidence: 0.9,
		SourceClass: assertion.Expert, SourceHash: blake3.Sum256([]byte(source)), Timestamp: at}
	for _, edit := range edits {
		edit(a)
	}
	a.Sign(claimtest.Key("owner"), at)
	return a
}

// Offer is what a source says about a flat. The metadata may be empty.
func Offer(flat, predicate string, value assertion.ObjectValue, source, metadata string) *assertion.Assertion {
	return Rent(flat, 0, source, Now-100, func(a *assertion.Assertion) {
		a.Predicate, a.Object = predicate, value
		if metadata != "" {
			a.SourceMetadata = []byte(metadata)
		}
	})
}

// Says is a text that a source gives for a flat.
func Says(flat, predicate, text, source string) *assertion.Assertion {
	return Offer(flat, predicate, assertion.Text(text), source, "")
}

// Supersede is signed by the agent "owner".
func Supersede(a *assertion.Assertion, how assertion.SupersessionType, at uint64) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: a.ContentHash(), Type: how, Reason: "a test", Timestamp: at}
	s.Sign(claimtest.Key("owner"))
	return s
}

// ClaimOf makes a claim out of "source: subject predicate value", where the value may begin with
// ! for a denial, with → for a reference, or with + as one of a list. A source in capitals is strong.
func ClaimOf(line string) *assertion.Assertion {
	source, rest, _ := strings.Cut(line, ": ")
	words := strings.SplitN(rest, " ", 3)
	value := strings.TrimLeft(words[2], "!+→")
	a := &assertion.Assertion{Subject: words[0], Predicate: words[1], Object: assertion.Text(value), Confidence: 0.8,
		SourceClass: assertion.Expert, SourceHash: blake3.Sum256([]byte(source)), Timestamp: Now - 10}
	if source == strings.ToUpper(source) {
		a.SourceClass = assertion.Regulatory
	}
	switch []rune(words[2])[0] {
	case '!':
		a.SourceMetadata = json.RawMessage(`{"denies":true}`)
	case '+':
		a.SourceMetadata = json.RawMessage(`{"` + assertion.MetaList + `":"1"}`)
	case '→':
		a.Object = assertion.Reference(value)
	}
	a.Sign(claimtest.Key(source), Now)
	return a
}

// Register is the source of the claims that Lakes writes.
var Register = assertion.Hash{7}

// Lakes writes the depths of lake:0 to lake:n-1. The depths are 0 to n-1 too, in another order.
func (f *Fixture) Lakes(n int) {
	template := Dose("", 0, assertion.Regulatory)
	var entries []assertion.Entry
	for i := range n {
		a := *template // the index does not verify signatures
		a.Subject, a.Predicate, a.Object, a.SourceHash = fmt.Sprint("lake:", i), "depth", assertion.Number(float64((i+n/2)%n)), Register
		entries = append(entries, &a)
	}
	for some := range slices.Chunk(entries, 1000) {
		f.Write(some...)
	}
}

// WithDosage adds a claim of the blog under another name of the predicate, with a value that has aliases.
func WithDosage(t testing.TB) *Fixture {
	t.Helper()
	f := New(t)
	dosage := *f.Blog
	dosage.Predicate, dosage.Object, dosage.Signatures = "dosage", assertion.Text("high"), nil
	dosage.Sign(claimtest.Key("reader"), Now)
	f.Write(&dosage, &assertion.Schema{Name: "dose", Aliases: []string{"dosage"}, Values: assertion.ValuesOne},
		&assertion.Alias{Name: "high", Canonical: "large"}, &assertion.Alias{Name: "big", Canonical: "large"},
		&assertion.Settlement{Subject: "Ozempic", Predicate: "dosage", Value: new(assertion.Number(20)), Reason: "as labelled"})
	return f
}

// AsJSON encodes a value, so that it can be compared and printed.
func AsJSON(v any) string {
	raw, _ := json.Marshal(v)
	return string(raw)
}

// TooLargeRent returns claims on the rent of a flat that need more memory than the smallest node allows for a read.
// They are under two names, so all of them must be weighed.
func TooLargeRent(flat string, until uint64) []assertion.Entry {
	large := func(a *assertion.Assertion) { a.Object = assertion.Text(strings.Repeat("a", 60_000)) }
	entries := []assertion.Entry{&assertion.Alias{Name: flat + " 2", Canonical: flat}, Rent(flat+" 2", 1, "portal", until)}
	for n := range uint64(620) {
		entries = append(entries, Rent(flat, 0, "scanner", until-620+n, large))
	}
	return entries
}
