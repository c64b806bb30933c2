package prooffile

import (
	_ "embed"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens"
)

// Version 2 of the proof adds the end of a decision, and the standing rule that chose the answer. Once it is released, no
// change here or in v2.html may change its output.

//go:embed v2.html
var v2Source string

// pageV2 is what v2.html shows.
type pageV2 struct {
	page
	// End is that of the decision, or empty.
	End string
	// Preferred is the source that a standing rule prefers, if that has given the answer.
	Preferred *lens.Preference
	// RuleLens is the lens that a standing rule has chosen, if that has given the answer.
	RuleLens string
}

func renderV2(c *content, judged *lens.Judgement, raw []byte) ([]byte, error) {
	s := &c.Receipt.Statement
	p := pageV2{page: newPage(c, raw), RuleLens: receipt.RuleLens(s.Description, judged)}
	if s.Settled != nil && s.Settled.ValidUntil != 0 {
		p.End = bound(int64(s.Settled.ValidUntil))
	}

	if judged.Preferred != nil {
		p.Preferred = new(*judged.Preferred)
		p.Preferred.Source = preferredName(c, judged.Preferred.Source)
	}
	return execute(v2Source, p)
}

// preferredName returns the name of a source, which a rule may give by its hash.
func preferredName(c *content, written string) string {
	for _, name := range c.SourceNames {
		if client.SourceHash(name) == assertion.SourceNamed(written) {
			return name
		}
	}
	return written
}
