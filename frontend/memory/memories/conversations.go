package memories

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/memory/chat"
)

// opening is how many passages of each conversation are listed when all conversations are.
const opening = 20

// ErrBadCursor means that a cursor is not one that Conversations has returned.
var ErrBadCursor = errors.New("this address is of no page of the conversations; open the first one again")

// Conversation is the part of a conversation, or of another text, that is on one page.
type Conversation struct {
	// ID is that of the text, and Newest the timestamp of its newest passage.
	ID     string
	Newest uint64
	// Passages are in reading order. Total also counts those that are not on this page.
	Passages []v1.Assertion
	Total    int
}

// outline is what is kept of a text while its scope is read, which is far less than its claims.
type outline struct {
	id       string
	newest   uint64
	passages []place
}

// place is where a passage stands in its text.
type place struct {
	message, number int
	// words is a hash of its text, which tells the copies of several agents from different passages.
	words uint64
	claim assertion.Hash
}

func byPlace(a, b place) int {
	return cmp.Or(cmp.Compare(a.message, b.message), cmp.Compare(a.number, b.number), cmp.Compare(a.words, b.words))
}

// Conversations returns the beginnings of the texts of a scope, the newest first, or all of the one with an id.
// It also reports whether it could read all of their passages.
func (l *List) Conversations(ctx context.Context, scope, id string) (page []Conversation, next string, complete bool, _ error) {
	skipped, err := strconv.ParseUint(cmp.Or(l.Cursor, "0"), 10, 31)
	if err != nil {
		return nil, "", false, ErrBadCursor
	}
	outlines, complete, err := l.outlines(ctx, scope, id)
	if err != nil {
		return nil, "", false, err
	}
	first, at := int(skipped), 0
	for _, text := range outlines {
		shown := text.passages
		if id == "" {
			shown = shown[:min(len(shown), opening)]
		}
		part := Conversation{ID: text.id, Newest: text.newest, Total: len(text.passages)}
		for _, passage := range shown {
			// Among many texts, the opening of one is not cut in two.
			if at >= first+l.Limit && (id != "" || len(part.Passages) == 0) {
				next = strconv.Itoa(at)
				break
			}
			at++
			if at <= first {
				continue
			}
			found, err := l.API.Get(ctx, passage.claim, l.Consistency())
			if err != nil {
				return nil, "", false, err
			}
			part.Passages = append(part.Passages, found.Assertion)
		}
		if len(part.Passages) > 0 {
			page = append(page, part)
		}
		if next != "" {
			break
		}
	}
	return page, next, complete, nil
}

// outlines reads the passages of a scope or of one text. They have to be sorted here, because the node
// lists them by the letters of their subjects, in which 10 comes before 2.
func (l *List) outlines(ctx context.Context, scope, id string) (_ []*outline, complete bool, _ error) {
	texts, seed := map[string]*outline{}, maphash.MakeSeed()
	query := client.Query{Subject: under(scope), Predicate: assertion.PassagePredicate}
	if id != "" && scope != "" && scope == ScopeOf(scope) {
		query.Subject = under(scope + "text:" + id)
	}
	_, next, err := l.scan(ctx, query, v1.MaxLimit, maxReads, func(claim *v1.Assertion) (choice, error) {
		own := assertion.TextID(claim.SourceHash)
		if id != "" && own != id || scope == "" && ScopeOf(claim.Subject) != "" {
			return skip, nil
		}
		if texts[own] == nil {
			texts[own] = &outline{id: own}
		}
		_, number, _ := chat.PlaceOf(claim.Subject) // a passage that was made by hand may have none
		mark, _ := chat.MarkOf(claim.Signed())      // nor has a plain text
		text := texts[own]
		text.newest = max(text.newest, claim.Timestamp)
		text.passages = append(text.passages, place{mark.Number, number, maphash.String(seed, claim.Object.String()), claim.Hash})
		return skip, nil
	})
	for _, text := range texts {
		slices.SortStableFunc(text.passages, byPlace)
		text.passages = slices.CompactFunc(text.passages, func(a, b place) bool { return byPlace(a, b) == 0 })
	}
	newestFirst := func(a, b *outline) int { return cmp.Or(cmp.Compare(b.newest, a.newest), cmp.Compare(a.id, b.id)) }
	return slices.SortedFunc(maps.Values(texts), newestFirst), next == "", err
}
