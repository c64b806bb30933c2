package texts

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
)

// partition groups passages into the parts that a model reads.
type partition struct {
	parts [][]assertion.Hash
	// limit is how many tokens a part may have, and left how many more the last one may take.
	limit, left int
}

func newPartition(promptBudget int) partition {
	return partition{limit: prose.PartTokens(promptBudget)}
}

// end makes the next passage begin a part.
func (p *partition) end() { p.left = 0 }

// add takes a passage with its hash.
func (p *partition) add(passage *assertion.Claim) {
	tokens := prose.ItemTokens(shownPassage(passage, passage.Object.String()))
	if tokens > p.left {
		p.parts = append(p.parts, nil)
		p.left = p.limit
	}
	p.left -= tokens
	p.parts[len(p.parts)-1] = append(p.parts[len(p.parts)-1], passage.Hash)
}

// withoutRead returns some parts without the passages that a model has read.
func withoutRead(r query.Reader, parts [][]assertion.Hash) ([][]assertion.Hash, error) {
	kept := [][]assertion.Hash{}
	for _, part := range parts {
		unread, err := paging.Keep(part, len(part), r.IsUnread)
		if err != nil {
			return nil, err
		}
		if len(unread) > 0 {
			kept = append(kept, unread)
		}
	}
	return kept, nil
}
