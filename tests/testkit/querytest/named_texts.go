package querytest

import (
	"cmp"
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Passages are those of one text by the agent "owner", as version 0.3 stores them. The name may be empty.
func Passages(scope, name string, texts ...string) (passages []*assertion.Assertion) {
	source := assertion.Hash(blake3.Sum256(fmt.Append(nil, scope, name, texts)))
	id := assertion.TextID(source)
	for i, text := range texts {
		a := &assertion.Assertion{Subject: assertion.PassageSubject(scope, source, i+1), Predicate: assertion.PassagePredicate, Object: assertion.Text(text),
			Confidence: 0.9, SourceClass: assertion.Expert, SourceHash: source, Timestamp: Now - 100,
			SourceMetadata: fmt.Appendf(nil, `{"source":%q,"text":%q}`, cmp.Or(name, "text "+id), id)}
		a.Sign(claimtest.Key("owner"), Now)
		passages = append(passages, a)
	}
	return passages
}

// Extracted is a claim that was drawn from a passage, changed by edits before it is signed.
func Extracted(passage *assertion.Assertion, subject, predicate, value string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := *passage
	a.Subject, a.Predicate, a.Object, a.DerivedFrom, a.Signatures = subject, predicate, assertion.Text(value), []assertion.Hash{passage.ContentHash()}, nil
	for _, edit := range edits {
		edit(&a)
	}
	a.Sign(claimtest.Key("owner"), Now)
	return &a
}
