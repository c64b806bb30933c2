package find

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// maxChains bounds the chains of one request, over all its pages.
const maxChains = 1000

// limitError ends a walk along a path, which then answers with what it has found.
type limitError string

func (e limitError) Error() string { return string(e) }

// FollowRequest asks where a path of predicates leads from the subject of its filter.
type FollowRequest struct {
	query.Ask
	Lens lens.Lens
	// Path has at least one step, as v1.ParseHop reads it.
	Path []string
	// Scope is a prefix within that of the API key. Only subjects that have it are visited, and a
	// text that lacks it names the subject that has it. It defaults to the reader's scope if that ends in a slash.
	Scope  string
	Window paging.Window
	// Patience is how long to walk before answering with the chains found so far; 0 is no limit.
	Patience time.Duration
}

// Follow returns the chains of answers along a path.
func Follow(r query.Reader, req FollowRequest) (*v1.FollowResponse, error) {
	r.Scope = cmp.Or(req.Scope, r.Scope)
	req.Scope = cmp.Or(textScope(r), req.Scope)
	hurried, cancel := r.Within(req.Patience)
	defer cancel()
	w := newWalker(hurried, req)
	start := w.scoped(req.Filter.Subject)
	err := w.walk(start, nil)
	if limit, ok := errors.AsType[limitError](err); ok {
		w.cut(string(limit))
	} else if errors.Is(err, context.DeadlineExceeded) && r.Ctx.Err() == nil {
		if err := r.Throttle.OutOfTime(); err != nil && len(w.chains) == 0 {
			return nil, err
		}
		w.cut(fmt.Sprintf("the time limit of %s ended the walk", req.Patience.Round(time.Millisecond)))
	} else if err != nil {
		return nil, err
	}
	slices.SortStableFunc(w.chains, func(a, b v1.Chain) int { return chainRank(a) - chainRank(b) })
	out := &v1.FollowResponse{Subject: start, Total: len(w.chains), Lens: req.Lens.Name(), Truncated: len(w.cuts) > 0, Notes: w.cuts, Index: r.Index()}
	for _, name := range paging.First(w.respelled, query.MaxOtherSpellings) {
		out.Notes = append(out.Notes, fmt.Sprintf("a value was followed to the subject %q, which is another spelling of it", name))
	}
	out.Text, out.Verdict = endsOf(w.chains)
	if out.Chains, err = paging.FillWindow(&req.Window, w.chains, func(c v1.Chain) (v1.Chain, error) { return c, nil }); err != nil {
		return nil, err
	}
	out.NextCursor = req.Window.Next(out.Total)
	if len(w.chains) == 1 {
		if first := w.chains[0].Hops[0]; first.Answer == nil && !first.Backwards {
			out.DidYouMean, err = r.Suggest(req.About(start, first.Predicate))
		}
	}
	return out, err
}

// walk adds the chains that continue some hops from an entity. It goes to the end of one chain
// before it starts the next, so that a limit leaves whole chains.
func (w *walker) walk(from string, before []v1.Hop) error {
	predicate, backwards := v1.ParseHop(w.request.Path[len(before)])
	hops, err := w.hopsFrom(step{from, predicate, backwards}, len(before) > 0)
	if err != nil {
		return err
	}
	last := len(before) == len(w.request.Path)-1
	var onward []v1.Hop
	for _, hop := range hops {
		if last || !leadsNowhere(&hop) && w.subjectOf(*hop.To) != "" {
			onward = append(onward, hop)
		} else if !leadsNowhere(&hop) {
			w.cut("some values were not followed, because they lie outside the scope or cannot name a subject")
		}
	}
	if !slices.ContainsFunc(onward, func(hop v1.Hop) bool { return !hop.Rival }) {
		end := v1.Hop{From: from, Predicate: predicate, Backwards: backwards, Verdict: v1.VerdictNone}
		if len(hops) > 0 && !backwards {
			end.From, end.Answer = hops[0].From, hops[0].Answer // it says why, as with "not Acme"
		}
		if err := w.addChain(append(slices.Clone(before), end)); err != nil {
			return err
		}
	}
	for _, hop := range onward {
		chain := append(slices.Clone(before), hop)
		if last {
			err = w.addChain(chain)
		} else {
			err = w.walk(w.subjectOf(*hop.To), chain)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *walker) addChain(hops []v1.Hop) error {
	if len(w.chains) == maxChains {
		return limitError(fmt.Sprintf("one request follows at most %d chains; shorten the path, or start further along it", maxChains))
	}
	chain := v1.Chain{Hops: hops, Verdict: v1.VerdictConfirmed}
	for _, hop := range hops {
		chain.Verdict, chain.Rival = weaker(chain.Verdict, hop.Verdict), chain.Rival || hop.Rival
	}
	w.chains = append(w.chains, chain)
	return nil
}

func weaker(a, b string) string {
	return string(lens.Weaker(lens.AnswerVerdict(a), lens.AnswerVerdict(b)))
}

// chainRank is 0 for a chain that answers the request, and orders the others after it.
func chainRank(c v1.Chain) (rank int) {
	if c.Verdict == v1.VerdictNone {
		rank++
	}
	if c.Rival {
		rank += 2
	}
	return rank
}

// endsOf names the ends of the chains that answer a request, and returns their weakest verdict.
func endsOf(chains []v1.Chain) (text, verdict string) {
	var ends []string
	denied := map[string]bool{}
	verdict, tied := v1.VerdictConfirmed, true
	for _, c := range chains {
		if chainRank(c) > 0 {
			continue
		}
		tied = tied && c.Verdict == v1.VerdictTied
		last := c.Hops[len(c.Hops)-1]
		ends, verdict = query.Union(ends, []string{last.Text}), weaker(verdict, c.Verdict)
		denied[last.Text] = last.Denied
	}
	if len(ends) == 0 {
		return "", v1.VerdictNone
	}
	var values []series.Value
	for _, end := range paging.First(ends, query.MaxWords) {
		if len(ends) > 1 {
			end = series.Statement(end, denied[end])
		}
		values = append(values, series.Value{Text: end, Tied: tied})
	}
	more := ""
	if len(ends) > len(values) {
		more = fmt.Sprintf("%d more", len(ends)-len(values))
	}
	return series.Answer(values, more), verdict
}
