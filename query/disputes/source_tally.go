package disputes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// The bounds of what a report on sources holds in memory.
const (
	maxReportedSources = 100_000
	// maxSourceDetails bounds, over all sources, their predicates and the sources that they copy.
	maxSourceDetails = 500_000
	// maxSourceSigners bounds the signers of one source that are told apart, the earliest first.
	maxSourceSigners = 16
)

// sourcesTally sums up the stances of sources, entity by entity.
type sourcesTally struct {
	sources map[assertion.Hash]*sourceTally
	// only, if not nil, is the one source whose predicates are wanted.
	only    *assertion.Hash
	details int
	// What was left out: sources, details, questions with too many claims, and entities with too
	// many predicates.
	moreSources, moreDetails bool
	truncated, wide          int
}

// sourceTally is the summary of one source, and what is needed to complete it.
type sourceTally struct {
	v1.SourceSummary
	lastEntity string
	predicates map[string]*v1.SourcePredicate
	copied     map[assertion.Hash]int
	signers    []sourceSigner
	// signer is the one whose record stands for the source. An edition decides that, if there is one.
	signer assertion.AgentID
}

type sourceSigner struct {
	agent  assertion.AgentID
	first  assertion.Position
	claims int
}

// entityStances is what the sources say on one entity.
type entityStances struct {
	predicates []string
	stances    [][]lens.Stance
	truncated  int
	wide       bool
}

// tallySources goes through all questions that a request selects.
func tallySources(r query.Reader, req SourceReportRequest) (*sourcesTally, error) {
	a := query.Ask{Filter: query.Under(req.Prefix, ""), Aliases: true}
	entities := pass.Entities(r, a, true, nil)
	t := &sourcesTally{sources: map[assertion.Hash]*sourceTally{}, only: req.Source}
	err := pass.InOrderAhead(r, entities, pass.BatchCells/stancesPerBatch, pass.ReadAheadPlan{Ask: a, Predicates: []string{req.Predicate}}, func(r query.Reader, name string) (entityStances, error) {
		return stancesOn(r, a.About(name, req.Predicate), req.Prefix)
	}, func(name string, e entityStances) error {
		t.truncated += e.truncated
		if e.wide {
			t.wide++
		}
		for i, stances := range e.stances {
			for _, stance := range stances {
				source, err := t.source(r, stance.Source, stance.Claims[0].SourceMetadata)
				if err != nil {
					return err
				}
				if source != nil {
					t.add(source, name, e.predicates[i], stance)
				}
			}
		}
		return nil
	})
	if err != nil || req.Predicate != "" {
		return t, err
	}
	// The names of texts and registered sources are listed even if nothing of theirs counts.
	under := r
	if len(req.Prefix) > len(r.Scope) {
		under.Scope = req.Prefix
	}
	listed, err := under.On(r.Whole).View.TextNames(nil, maxReportedSources+1)
	if err == nil && req.Prefix == "" {
		var registered []assertion.Hash
		registered, err = r.View.Sources(nil, maxReportedSources+1)
		listed = append(listed, registered...)
	}
	for _, hash := range listed {
		if err == nil && t.wants(hash) {
			var s *sourceTally
			s, err = t.source(r, hash, nil)
			if s != nil && s.Claims == 0 && bookkeeping.IsSource(s.Name) {
				delete(t.sources, hash)
			}
		}
	}
	return t, err
}

// stancesPerBatch is how many entities a batch of the pass has. They hold on to their claims.
const stancesPerBatch = 32

// stancesOn reads the questions of an entity as answers do: the one that a names, or else all.
func stancesOn(r query.Reader, a query.Ask, prefix string) (e entityStances, err error) {
	predicates := []string{a.Filter.Predicate}
	complete := true
	if a.Filter.Predicate == "" {
		if predicates, complete, err = r.StatedPredicates(a); err != nil {
			return e, err
		}
	}
	if predicates, err = pass.WithoutAgentName(r, prefix, a.Filter.Subject, predicates); err != nil {
		return e, err
	}
	if e.predicates, err = r.MainPredicates(predicates); err != nil {
		return e, err
	}
	if err := pass.ReadAhead(r, a, e.predicates); err != nil {
		return e, err
	}
	e.wide = !complete
	for _, predicate := range e.predicates {
		q, err := r.Input(a.About(a.Filter.Subject, predicate), lens.NeedsClaims)
		if err != nil {
			return e, err
		}
		e.stances = append(e.stances, q.Stances())
		if q.Truncated {
			e.truncated++
		}
	}
	return e, nil
}

// source returns the tally of a source, or nil if there is no room for another.
func (t *sourcesTally) source(r query.Reader, hash assertion.Hash, metadata json.RawMessage) (s *sourceTally, err error) {
	s = t.sources[hash]
	if s != nil {
		return s, nil
	}
	if len(t.sources) >= maxReportedSources && (t.only == nil || hash != *t.only) {
		t.moreSources = t.only == nil
		return nil, nil
	}
	s = &sourceTally{SourceSummary: v1.SourceSummary{Hash: hash}, predicates: map[string]*v1.SourcePredicate{}}
	if s.Name, s.Retracted, err = nameOfSource(r, hash, metadata); err != nil {
		return nil, err
	}
	t.sources[hash] = s
	editions, err := r.Whole.Editions(hash, r.At)
	edition, _ := editions.For(r.Scope)
	if edition == nil {
		return s, err
	}
	step := edition.Entry
	if own, err := r.Inside.HasAgent(step.AgentID); !own || err != nil {
		return s, err
	}
	s.signer = r.View.Keys().Voice(step.AgentID)
	s.Edition = &v1.SourceEdition{Timestamp: step.Timestamp}
	own, err := r.Inside.HasImport(step.Import)
	if own {
		s.Edition.Import = &step.Import
		s.Edition.File = step.File
	}
	return s, err
}

// nameOfSource prefers the registered name to the one in a claim's metadata, which is only one signer's.
func nameOfSource(r query.Reader, hash assertion.Hash, metadata json.RawMessage) (name string, retracted bool, err error) {
	record, err := r.View.Source(hash)
	source := query.FromSource(hash, &record)
	if err == nil && source.Title == "" && source.URI == "" {
		source.Title, err = r.View.TextName(hash)
	}
	name = source.Title
	if name == "" {
		name = v1.SourceName(hash, metadata, func() string { return source.URI })
	}
	return name, source.Status == v1.SourceRetracted, cmp.Or(err, r.Ctx.Err())
}

func (t *sourcesTally) wants(source assertion.Hash) bool { return t.only == nil || source == *t.only }

// room takes one of the details that a report may hold.
func (t *sourcesTally) room() bool {
	t.details++
	t.moreDetails = t.details > maxSourceDetails
	return !t.moreDetails
}

func (t *sourcesTally) add(s *sourceTally, entity, predicate string, stance lens.Stance) {
	if s.lastEntity != entity {
		s.lastEntity = entity
		s.Entities++
	}
	addStance(&s.SourceFigures, stance)
	if s.predicates[predicate] == nil && t.wants(s.Hash) && t.room() {
		s.predicates[predicate] = &v1.SourcePredicate{Predicate: predicate}
	}
	if p := s.predicates[predicate]; p != nil {
		p.Entities++
		addStance(&p.SourceFigures, stance)
	}
	if stance.Origin != stance.Source && (s.copied[stance.Origin] > 0 || t.room()) {
		if s.copied == nil {
			s.copied = map[assertion.Hash]int{}
		}
		s.copied[stance.Origin]++
	}
	for _, c := range stance.Claims {
		for i := range c.Signatures {
			if agent, counts := c.Voice(i); counts {
				s.signedBy(agent, c.SignatureCommits[i].Position)
			}
		}
	}
}

func addStance(f *v1.SourceFigures, stance lens.Stance) {
	f.Claims += len(stance.Claims)
	if stance.Compared() {
		f.Compared++
	}
	if stance.Agrees() {
		f.Agreed++
	}
}

func (s *sourceTally) signedBy(agent assertion.AgentID, at assertion.Position) {
	i := slices.IndexFunc(s.signers, func(known sourceSigner) bool { return known.agent == agent })
	if i < 0 {
		s.signers = append(s.signers, sourceSigner{agent, at, 1})
		slices.SortStableFunc(s.signers, func(a, b sourceSigner) int { return a.first.Compare(b.first) })
		s.signers = paging.First(s.signers, maxSourceSigners)
	} else {
		s.signers[i].claims++
		if at.Compare(s.signers[i].first) < 0 {
			s.signers[i].first = at
		}
	}
}

// notes say what the bounds have left out.
func (t *sourcesTally) notes() (notes []string) {
	const narrow = "narrow the report by subject, predicate or source"
	if t.moreSources {
		notes = append(notes, fmt.Sprintf("there are more than %d sources, and only the first that were met are listed; %s", maxReportedSources, narrow))
	}
	if t.moreDetails {
		notes = append(notes, fmt.Sprintf("only %d predicates and copies of sources are listed, though the totals cover all; %s", maxSourceDetails, narrow))
	}
	if t.truncated > 0 {
		notes = append(notes, fmt.Sprintf("questions of which only the newest %d claims were read: %d", v1.MaxScannedClaims, t.truncated))
	}
	if t.wide > 0 {
		notes = append(notes, fmt.Sprintf("entities of which only %d predicates were read: %d", query.MaxNames, t.wide))
	}
	return notes
}
