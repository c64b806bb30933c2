package compare

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// maxMemoSources bounds the sources of a file whose Memo is worth keeping. Checking it takes two requests for each.
const maxMemoSources = 1000

// Memo says what a comparison depends on. It can be stored as JSON.
type Memo struct {
	// Inputs is a digest of the file, its mapping and the options.
	Inputs assertion.Hash
	// Index is the cluster's log index from before the stored claims were read.
	Index   uint64
	Sources map[string]MemoSource
	// Rules has the rules of each predicate that was compared, as text.
	Rules map[string]string

	// StatingSources are the sources that the file has claims of, and StatedPredicates the predicates of those claims.
	StatingSources, StatedPredicates map[string]bool
	// Hashes is a digest of the hashes that Options.OnClaim has heard.
	Hashes assertion.Hash
	// Report is what comparing the file again would report. Only MemoAfter sets it.
	Report Report
}

// MemoSource has a source's signing key and the import that made its latest edition. Either may be zero.
type MemoSource struct {
	Agent  assertion.AgentID
	Import assertion.Hash
}

func (s *source) forMemo() (m MemoSource) {
	if s.agent != nil {
		m.Agent = *s.agent
	}
	if s.Latest != nil {
		m.Import = s.Latest.Import
	}
	return m
}

// inputs returns Memo.Inputs.
func (r *Request) inputs() (assertion.Hash, error) {
	p, m := r.Plan, r.Plan.Mapping()
	raw, err := json.Marshal([]any{p.Content, p.ClaimsDigest, p.Refused, m, m.DefaultClass, m.DefaultConfidence,
		r.Amendments, r.AdoptsSpellings, r.TakeOver, r.Position, r.OnClaim != nil})
	if err != nil {
		return assertion.Hash{}, fmt.Errorf("fingerprint the mapping: %w", err)
	}
	return blake3.Sum256(raw), nil
}

func (c *comparer) completeMemo() (err error) {
	memo := &c.result.Memo
	memo.Sources, memo.Rules = map[string]MemoSource{}, map[string]string{}
	for _, s := range c.sources {
		memo.Sources[s.Name] = s.forMemo()
	}
	for predicate, rules := range c.rules {
		memo.Rules[predicate] = fmt.Sprint(rules)
	}
	memo.Inputs, err = c.inputs()
	return err
}

// MemoAfter returns the Memo for Recall once the comparison has been carried out in full. edited has the
// sources that have got an edition by that. It returns nil if the file has to be compared again anyway.
func (c *Comparison) MemoAfter(edited map[string]MemoSource) *Memo {
	// An alias can change whether a name counts as erased, and a Memo does not follow aliases.
	// Nor does it know whether the absent sources have been retracted.
	if len(c.Memo.Sources) > maxMemoSources || c.Report.LeftOut.Erased > 0 || len(c.Report.AbsentSources) > 0 {
		return nil
	}
	memo, was := c.Memo, c.Report
	memo.Sources = maps.Clone(memo.Sources)
	maps.Copy(memo.Sources, edited)
	memo.Report = Report{
		First: was.First && was.Added == 0, Unchanged: was.Unchanged + was.Added + was.Changed,
		Kept: was.Kept, LeftOut: was.LeftOut, Changes: []Change{}, KeptSettings: was.KeptSettings,
	}
	return &memo
}

// Recall returns the comparison of an unchanged file from the result of MemoAfter. It reads neither the file
// nor the stored claims. It returns nil if something has changed, so that the file has to be compared.
func Recall(ctx context.Context, r Request, reader Reader, memo *Memo) (*Comparison, error) {
	c := newComparer(r, reader)
	holds, err := c.holds(ctx, memo)
	if !holds || slices.ContainsFunc(c.byName(), c.joinsJob) {
		return nil, err
	}
	c.result.Recalled, c.result.Report, c.result.Memo = true, memo.Report, *memo
	c.result.Memo.Index = r.Index
	c.listSources()
	return c.result, nil
}

// Holds reports whether all that a comparison depends on is still the same, so that Compare would
// find the same changes now.
func Holds(ctx context.Context, r Request, reader Reader, earlier *Comparison) (bool, error) {
	return newComparer(r, reader).holds(ctx, &earlier.Memo)
}

func (c *comparer) holds(ctx context.Context, memo *Memo) (bool, error) {
	if inputs, err := c.inputs(); inputs != memo.Inputs {
		return false, err
	}
	for name, then := range memo.Sources {
		s := c.source(name)
		err := c.findOwner(ctx, s)
		if errors.Is(err, ErrNoEdition) { // Compare reports that, if the file still has this source
			return false, nil
		}
		if err != nil || s.forMemo() != then {
			return false, err
		}
		if unchanged, err := c.reader.SourceUnchanged(ctx, s.Hash, memo.Index); !unchanged {
			return false, err
		}
	}
	for predicate, then := range memo.Rules {
		if rules, err := c.rulesOf(ctx, predicate); err != nil || fmt.Sprint(rules) != then {
			return false, err
		}
	}
	return true, nil
}
