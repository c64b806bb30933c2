package memories

import (
	"cmp"
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// claimPages bounds the pages of claims that are read to fill one of memories, and importLookups
	// the sources of which a List asks whether they were imported.
	claimPages    = 10
	importLookups = 50
	// valuesPerHit bounds the values of a question that was found by its names alone.
	valuesPerHit = 5
)

// List reads one page of memories. Each method also returns the cursor of the next page, which may
// be there although this one is empty.
type List struct {
	API    *client.Client
	Limit  int
	Cursor string
	// Consistency is asked before each read.
	Consistency func() client.Consistency
	// Unmarked also takes claims that do not say that they are memories, unless their source was imported.
	Unmarked bool

	imported map[assertion.Hash]bool
}

func (l *List) takes(ctx context.Context, claim *v1.Assertion) bool {
	if assertion.IsAgentName(claim.Subject, claim.Predicate) {
		return false
	}
	if marked := remembered(claim); marked || !l.Unmarked {
		return marked
	}
	if l.imported == nil {
		l.imported = map[assertion.Hash]bool{}
	}
	if _, known := l.imported[claim.SourceHash]; !known && len(l.imported) < importLookups {
		found, err := l.API.Imports(ctx, &claim.SourceHash, "", 1)
		l.imported[claim.SourceHash] = err == nil && len(found.Imports) > 0
	}
	return !l.imported[claim.SourceHash]
}

// Newest returns passages and values.
func (l *List) Newest(ctx context.Context) ([]v1.Assertion, string, error) {
	return l.read(ctx, client.Query{}, claimPages)
}

// Texts returns the newest passages: those of one scope, or all if it is empty.
func (l *List) Texts(ctx context.Context, scope string) ([]v1.Assertion, string, error) {
	query := client.Query{Predicate: assertion.PassagePredicate}
	if scope != "" {
		query.Subject = scope + "text:*"
	}
	return l.read(ctx, query, 1)
}

func (l *List) read(ctx context.Context, query client.Query, pages int) (claims []v1.Assertion, next string, _ error) {
	query.Cursor = l.Cursor
	for range pages {
		query.Limit, query.Consistency = l.Limit-len(claims), l.Consistency()
		found, err := l.API.Query(ctx, query)
		if err != nil {
			return nil, "", err
		}
		claims = append(claims, slices.DeleteFunc(found.Assertions, func(c v1.Assertion) bool { return !l.takes(ctx, &c) })...)
		query.Cursor = found.NextCursor
		if query.Cursor == "" || len(claims) == l.Limit {
			break
		}
	}
	// A restricted API key gets its claims by subject.
	slices.SortStableFunc(claims, func(a, b v1.Assertion) int { return cmp.Compare(b.Timestamp, a.Timestamp) })
	return claims, query.Cursor, nil
}

// Find searches as an agent's recall does, and returns the claim behind each hit.
func (l *List) Find(ctx context.Context, words string) (claims []v1.Assertion, next string, _ error) {
	found, err := l.API.Search(ctx, client.Search{Text: words, ByValue: true, Limit: l.Limit, Cursor: l.Cursor, Consistency: l.Consistency()})
	if err != nil {
		return nil, "", err
	}
	for _, hit := range found.Hits {
		var values []v1.AnswerValue
		if hit.Value != nil {
			values = []v1.AnswerValue{*hit.Value}
		} else if hit.Answer != nil {
			values = hit.Answer.Shown[:min(len(hit.Answer.Shown), valuesPerHit)]
		}
		for _, x := range values {
			if len(x.Sources) == 0 { // a decided value need not have a claim
				continue
			}
			claim, err := l.API.Get(ctx, x.Sources[0].Claim, l.Consistency())
			if err != nil {
				return nil, "", err
			}
			if l.takes(ctx, &claim.Assertion) {
				claims = append(claims, claim.Assertion)
			}
		}
	}
	return claims, found.NextCursor, nil
}
