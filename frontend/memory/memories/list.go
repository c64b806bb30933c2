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
	// maxReads bounds the pages of claims that are read to fill one of memories. The newest memories
	// are for a glance, and get fewer. So do searches, whose pages cost more.
	maxReads, glanceReads, maxSearches = 100, 6, 10
	// importLookups bounds the sources of which a List asks whether they were imported.
	importLookups = 50
	// valuesPerHit bounds the values of a question that was found by its names alone.
	valuesPerHit = 5
)

// List reads one page of memories, and leaves out what is none before it counts them. Each method also
// returns the cursor of the next page. That may be there although this page is not full, if it took too many reads.
type List struct {
	API *client.Client
	// Query is API.Query, or a way to do the same that is faster for large pages.
	Query  func(context.Context, client.Query) (*v1.QueryResponse, error)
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
	if marked := Remembered(claim); marked || !l.Unmarked {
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

// Newest returns passages and values. If an import has pushed all of them out of sight, it returns the
// newest passages among the subjects with a prefix.
func (l *List) Newest(ctx context.Context, prefix string) ([]v1.Assertion, error) {
	isMemory := func(claim *v1.Assertion) (choice, error) {
		if l.takes(ctx, claim) {
			return take, nil
		}
		return skip, nil
	}
	claims, further, err := l.scan(ctx, client.Query{}, l.Limit, glanceReads, isMemory)
	if err == nil && len(claims) == 0 && further != "" {
		claims, _, err = l.scan(ctx, client.Query{Subject: under(prefix), Predicate: assertion.PassagePredicate}, l.Limit, 1, isMemory)
	}
	// A restricted API key gets its claims by subject.
	slices.SortStableFunc(claims, func(a, b v1.Assertion) int { return cmp.Compare(b.Timestamp, a.Timestamp) })
	return claims, err
}

// Find searches as an agent's recall does, and returns the claim behind each hit. It keeps to a scope, or to
// the subjects without one if that is empty, or searches everywhere if it is nil.
func (l *List) Find(ctx context.Context, words string, scope *string) (claims []v1.Assertion, next string, _ error) {
	search := client.Search{Text: words, ByValue: true, Limit: l.Limit, Cursor: l.Cursor}
	if scope != nil {
		search.Subject = under(*scope)
	}
	for range maxSearches {
		search.Consistency = l.Consistency()
		found, err := l.API.Search(ctx, search)
		if err != nil {
			return nil, "", err
		}
		if scope != nil && *scope == "" {
			found.Hits = slices.DeleteFunc(found.Hits, func(hit v1.SearchHit) bool { return ScopeOf(hit.Subject) != "" })
		}
		more, err := l.claimsBehind(ctx, found.Hits)
		if err != nil {
			return nil, "", err
		}
		claims, search.Cursor = append(claims, more...), found.NextCursor
		if search.Cursor == "" || len(claims) >= l.Limit {
			break
		}
	}
	return claims, search.Cursor, nil
}

func (l *List) claimsBehind(ctx context.Context, hits []v1.SearchHit) (claims []v1.Assertion, _ error) {
	for _, hit := range hits {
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
				return nil, err
			}
			if l.takes(ctx, &claim.Assertion) {
				claims = append(claims, claim.Assertion)
			}
		}
	}
	return claims, nil
}
