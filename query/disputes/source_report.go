package disputes

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/query"
)

// maxListedCopies bounds SourceSummary.Copies.
const maxListedCopies = 10

// SourceReportRequest asks how the sources have done on the subjects with a prefix.
type SourceReportRequest struct {
	Prefix string
	// Predicate and Source, if set, are the only ones to report on.
	Predicate string
	Source    *assertion.Hash
	// Sort is one of v1.SourceOrders, or empty for the most reliable first.
	Sort string
	// A Window without a limit has all sources.
	Window paging.Window
	// Wait, if not nil, is how long to wait for a current report before the last one will do.
	Wait *time.Duration
}

// SourceReport resolves every question and sums up each source. It may take longer than other
// reads, so it has a context of its own.
func (t *Tracker) SourceReport(ctx context.Context, r query.Reader, req SourceReportRequest) (*v1.SourceReport, error) {
	r.Ctx = ctx
	if req.Wait == nil {
		all, err := reportOnSources(r, req)
		if err != nil {
			return nil, err
		}
		return req.page(*all), nil
	}
	kept := backgroundCount[v1.SourceReport]{&t.reports, req.Prefix + "\x00" + req.Predicate, false, func(r query.Reader) (v1.SourceReport, int, error) {
		all, err := reportOnSources(r, SourceReportRequest{Prefix: req.Prefix, Predicate: req.Predicate})
		if err != nil {
			return v1.SourceReport{}, 0, err
		}
		size := 0
		for i := range all.Sources {
			size += 1 + len(all.Sources[i].Predicates) + len(all.Sources[i].Copies)
		}
		return *all, size, nil
	}}
	all, index, fresh, err := kept.within(r, *req.Wait)
	all.Index = index
	all.Freshness = fresh
	return req.page(all), err
}

// page selects from a report, whose sources it leaves as they are.
func (req SourceReportRequest) page(report v1.SourceReport) *v1.SourceReport {
	var selected []*v1.SourceSummary
	for i := range report.Sources {
		if s := &report.Sources[i]; req.Source == nil || s.Hash == *req.Source {
			selected = append(selected, s)
		}
	}
	slices.SortStableFunc(selected, sourceOrder(req.Sort))
	report.Total = len(selected)
	if req.Window.Limit == 0 {
		req.Window.Limit = len(selected)
	}
	report.Sources = []v1.SourceSummary{}
	report.NextCursor = req.Window.Next(len(selected))
	for _, s := range paging.InWindow(req.Window, selected) {
		report.Sources = append(report.Sources, *s)
	}
	return &report
}

// sourceOrder compares sources by one of v1.SourceOrders. In both directions, a share that rests on
// few comparisons comes after the others, and a missing one last.
func sourceOrder(name string) func(a, b *v1.SourceSummary) int {
	name, descending := strings.CutPrefix(cmp.Or(name, "-"+v1.SourcesByReliability), "-")
	sign := 1
	if descending {
		sign = -1
	}
	byShare := func(a, b *float64) int {
		if a == nil || b == nil {
			return cmp.Compare(rank(a == nil), rank(b == nil))
		}
		return sign * cmp.Compare(*a, *b)
	}
	return func(a, b *v1.SourceSummary) int {
		switch name {
		case v1.SourcesByCoverage:
			return sign * cmp.Or(cmp.Compare(a.Entities, b.Entities), cmp.Compare(a.Claims, b.Claims))
		case v1.SourcesByCopies:
			return sign * cmp.Compare(len(a.Copies)+a.MoreCopies, len(b.Copies)+b.MoreCopies)
		}
		order := cmp.Compare(rank(a.FewCompared), rank(b.FewCompared))
		if name == v1.SourcesByReliability {
			order = cmp.Or(order, byShare(a.Reliability, b.Reliability))
		}
		return cmp.Or(order, byShare(a.Agreement, b.Agreement))
	}
}

func rank(last bool) int {
	if last {
		return 1
	}
	return 0
}

// reportOnSources has all sources that a request selects, in the order that breaks ties.
func reportOnSources(r query.Reader, req SourceReportRequest) (*v1.SourceReport, error) {
	tally, err := tallySources(r, req)
	if err != nil {
		return nil, err
	}
	out := &v1.SourceReport{Sources: []v1.SourceSummary{}, Notes: tally.notes(), Index: r.Index()}
	model, err := modelForReport(r, out)
	if err != nil {
		return nil, err
	}
	for _, source := range tally.sources {
		source.summarize(model, req.Predicate != "")
	}
	ranked := slices.DeleteFunc(slices.Collect(maps.Values(tally.sources)), func(s *sourceTally) bool { return !tally.wants(s.Hash) })
	slices.SortFunc(ranked, func(a, b *sourceTally) int {
		return cmp.Or(cmp.Compare(b.Compared, a.Compared), cmp.Compare(b.Claims, a.Claims), cmp.Compare(a.Name, b.Name), bytes.Compare(a.Hash[:], b.Hash[:]))
	})
	learnt := learntCopies(model)
	for _, source := range ranked {
		if err := addCopies(r, tally, source, learnt[truth.Speaker{Agent: source.signer, Source: source.Hash}]); err != nil {
			return nil, err
		}
		out.Sources = append(out.Sources, source.SourceSummary)
	}
	return out, nil
}

// modelForReport returns the model that a report may show, or an empty one, and notes what it rests on.
func modelForReport(r query.Reader, out *v1.SourceReport) (*truth.Model, error) {
	note := func(format string, args ...any) { out.Notes = append(out.Notes, fmt.Sprintf(format, args...)) }
	if r.Scope != "" {
		note("reliability is learnt from all subjects, so a key with a prefix sees only agreement and declared copies")
		return &truth.Model{}, nil
	}
	model, err := r.TruthModel()
	if err != nil {
		return nil, err
	}
	if model == nil {
		note("no reliability has been learnt yet, so the order is by agreement")
		return &truth.Model{}, nil
	}
	out.TruthHash = new(model.Hash())
	if model.Truncated {
		note("reliability was learnt from a sample of %d claims", model.Claims)
	}
	if !model.BySource() {
		note("an older version has learnt this reliability, for signers only; the leader learns it for each source soon")
	}
	if r.KnownAt == nil && demand.Gates(r.Ctx, demand.Truth) { // the read has waited for a current model
		return model, nil
	}
	later, _, err := r.View.Feed(assertion.EndOf(model.Index), 1, (effects.Claims | effects.Sources | effects.Keys | effects.Erasures).Kinds()...)
	if len(later) > 0 {
		note("reliability was learnt at log index %d, before the newest claims were added or removed", model.Index)
	}
	return model, err
}

// summarize completes the figures of a source. With onePredicate, its reliability is the one there.
func (s *sourceTally) summarize(model *truth.Model, onePredicate bool) {
	s.Predicates = make([]v1.SourcePredicate, 0, len(s.predicates))
	s.FewCompared = s.Compared < truth.MinVoices
	if len(s.signers) == 0 {
		return
	}
	if s.Edition == nil {
		s.signer = s.mainSigner()
	}
	speaker := truth.Speaker{Agent: s.signer, Source: s.Hash}
	standing, known := model.Standing(speaker)
	for _, name := range slices.Sorted(maps.Keys(s.predicates)) {
		p := *s.predicates[name]
		if rate, ok := model.RateOn(speaker, name); ok && p.Compared > 0 {
			p.Reliability = &rate
		}
		p.Agreement = agreementOf(p.SourceFigures)
		s.Predicates = append(s.Predicates, p)
	}
	s.Signer = &s.signer
	s.Agreement = agreementOf(s.SourceFigures)
	if onePredicate && len(s.Predicates) == 1 {
		s.Reliability = s.Predicates[0].Reliability
	} else if known && s.Compared > 0 {
		s.Reliability = &standing.Rate
	}
	if s.Reliability != nil {
		s.ReliabilityOf = v1.ReliabilityOfSigner
		if standing.Own {
			s.ReliabilityOf = v1.ReliabilityOfSource
		}
	}
}

func agreementOf(f v1.SourceFigures) *float64 {
	if f.Compared == 0 {
		return nil
	}
	return new(float64(f.Agreed) / float64(f.Compared))
}

// mainSigner is the signer whose record stands for a source without editions. A later one cannot take
// its place, however often it cites the source.
func (s *sourceTally) mainSigner() assertion.AgentID {
	return slices.MinFunc(s.signers, func(a, b sourceSigner) int {
		return cmp.Or(cmp.Compare(min(b.claims/truth.MinVoices, 1), min(a.claims/truth.MinVoices, 1)), a.first.Compare(b.first))
	}).agent
}

// learntCopies has, for each signer on a source, the other sources that it shares mistakes with.
func learntCopies(model *truth.Model) map[truth.Speaker][]learntCopy {
	learnt := map[truth.Speaker][]learntCopy{}
	model.Dependent(func(a, b truth.Speaker, probability float64) {
		if a.Source != b.Source {
			learnt[a] = append(learnt[a], learntCopy{b, probability})
		}
	})
	return learnt
}

type learntCopy struct {
	truth.Speaker
	probability float64
}

// addCopies lists whom a source seems to copy. What was learnt is left out where the other source
// declares itself the copy, or where somebody else has cited that source.
func addCopies(r query.Reader, tally *sourcesTally, s *sourceTally, learnt []learntCopy) (err error) {
	copies := map[assertion.Hash]v1.SourceCopy{}
	for hash, questions := range s.copied {
		copies[hash] = v1.SourceCopy{Hash: hash, Declared: questions}
	}
	for _, l := range learnt {
		if other := tally.sources[l.Source]; other != nil && other.signer == l.Agent && other.copied[s.Hash] <= s.copied[l.Source] {
			copies[l.Source] = v1.SourceCopy{Hash: l.Source, Declared: s.copied[l.Source], Probability: l.probability}
		}
	}
	s.Copies = paging.First(slices.SortedFunc(maps.Values(copies), func(a, b v1.SourceCopy) int {
		return cmp.Or(cmp.Compare(b.Declared, a.Declared), cmp.Compare(b.Probability, a.Probability), bytes.Compare(a.Hash[:], b.Hash[:]))
	}), maxListedCopies)
	s.MoreCopies = len(copies) - len(s.Copies)
	for i := 0; i < len(s.Copies) && err == nil; i++ {
		if c := &s.Copies[i]; tally.sources[c.Hash] != nil {
			c.Name = tally.sources[c.Hash].Name
		} else {
			c.Name, _, err = nameOfSource(r, c.Hash, nil)
		}
	}
	return cmp.Or(err, r.Ctx.Err())
}
