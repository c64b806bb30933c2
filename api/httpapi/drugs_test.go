package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// fact is a signed claim on a source of its own.
func fact(subject, predicate string, value any, change ...func(*assertion.Assertion)) *assertion.Assertion {
	a := claim()
	a.Subject, a.Predicate, a.SourceClass = subject, predicate, assertion.Clinical
	switch value := value.(type) {
	case int:
		a.Object = assertion.Number(float64(value))
	case bool:
		a.Object = assertion.Boolean(value)
	case string:
		a.Object = assertion.Text(value)
	}
	for _, c := range change {
		c(a)
	}
	a.SourceHash = a.ContentHash()
	return signed(a, fmt.Sprint(value, a.SourceClass))
}

func ofClass(class assertion.SourceClass) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceClass = class }
}

// drugs stores a few drugs, and three named Hidden… whose claims do not count.
func drugs(f *fixture) *fixture {
	f.record(
		&assertion.Schema{Name: "treats", Values: assertion.ValuesMany},
		&assertion.Schema{Name: "nausea_rate", Aliases: []string{"queasiness"}, Type: assertion.TypeNumber, Unit: "%", Values: assertion.ValuesOne},
		&assertion.Schema{Name: "dose", Type: assertion.TypeNumber, Unit: "mg", Values: assertion.ValuesOne},
		&assertion.Alias{Name: "Ozempic", Canonical: "Semaglutide"}, &assertion.Alias{Name: "adiposity", Canonical: "obesity"},
		fact("Semaglutide", "treats", "obesity"), fact("Semaglutide", "treats", "diabetes"), fact("Ozempic", "price", 900),
		fact("Semaglutide", "nausea_rate", 44, ofClass(assertion.Regulatory)),
		fact("Semaglutide", "nausea_rate", 15), fact("Semaglutide", "nausea_rate", 15, ofClass(assertion.Observational)),
		fact("Semaglutide:oral", "dose", 14), fact("Semaglutide", "approved", "2017-12-05"),
		fact("Orlistat", "treats", "adiposity"), fact("Orlistat", "queasiness", "8 %"), fact("Orlistat", "price", "60"),
		fact("Orlistat", "dose", "0.12 g"), fact("Orlistat", "generic", true), fact("Orlistat", "dc:source", "https://a.example/?x=1"),
		fact("Liraglutide", "treats", "Obesity"), fact("Liraglutide", "nausea_rate", "18-40 %"), fact("Liraglutide", "successor", "Ozempic"),
		fact("Metformin", "treats", "diabetes"), fact("Metformin", "price", "cheap"), fact("Metformin", "approved", "1995-03-03"),
	)
	for _, predicate := range []string{"treats", "hidden_use"} {
		withdrawn, unsourced := fact("HiddenByOwner", predicate, "obesity"), fact("HiddenBySource", predicate, "obesity")
		held := quarantined().(*assertion.Admitted)
		held.Entry = fact("HiddenByDefence", predicate, "obesity")
		f.record(withdrawn, unsourced, held, retraction(fmt.Sprint("obesity", assertion.Clinical), withdrawn.ContentHash()),
			&assertion.SourceStatus{Source: unsourced.SourceHash, Retracted: true, Reason: "fabricated"})
	}
	return f
}

func fetched[T any](f *fixture, target string, headers ...string) T {
	f.t.Helper()
	return read[T](f.t, f.do(http.MethodGet, target, "", headers...), http.StatusOK)
}

// prints checks what a value looks like when printed.
func prints(t testing.TB, what string, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("%s: %v, want %s", what, got, want)
	}
}
