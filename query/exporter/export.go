package exporter

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
)

// exportPage bounds the records of an export that are in memory.
const exportPage = 256

// View is what an export reads. The methods are those of query.View, except for APIKeys and Records.
type View interface {
	scope.View
	Applied() cluster.Applied
	PublishedThrough() uint64
	// PublishedThroughAt is the log index before a publication that was under way at another, or else that one.
	PublishedThroughAt(index uint64) (uint64, error)
	ClusterID() string
	Keys() *assertion.KeyHistory
	Page(f assertion.Filter, cursor string, limit int) (claims []*assertion.Claim, next string, err error)
	Derived(claim assertion.Hash, limit int) ([]*assertion.Claim, error)
	APIKeys() ([]*assertion.APIKey, error)
	Predicate(name string) (*assertion.Recorded[*assertion.Schema], error)
	WrittenDescription(name string) (*assertion.Recorded[*assertion.Schema], error)
	AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	ValueAliasPage(predicate string, after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	Labels() ([]assertion.Recorded[*assertion.Label], error)
	erasure.Quarantine
	Expiry() expiry.State
	WalkThinned(since uint64, visit func(assertion.Thinned) error) error
	Erasures() ([]assertion.Recorded[*assertion.Erasure], error)
	// Records is like query.LogView.Feed, but includes hidden claims and API keys.
	Records(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
}

// Request says what to export. The zero value exports everything.
type Request struct {
	// Filter may name a subject or a prefix of subjects, and a predicate. Their other names are
	// selected too, unless they lie outside a team's prefix (teams.go).
	Filter assertion.Filter
	// Since leaves out what was committed up to this log index, except for the earlier decisions on
	// questions that were decided again.
	Since uint64
	// Version is that of the software, for the header.
	Version string
	// Unsound, if not nil, has every record verified. One that a disk or memory has damaged would
	// get the whole file refused, so it is passed to Unsound and left out.
	Unsound func(*export.Unsound)
}

// exportRun is one export on its view.
type exportRun struct {
	Request
	view View
	to   *export.Writer
	// header is complete once the first record is written.
	header export.Header
	// rejections are the claims whose rejection is exported, and deprecated those that are withheld with their transitions.
	rejections, deprecated map[assertion.Hash]bool
	// removed has the removals of aliases, gold labels and schemas that are exported.
	removed removals
	// erasures are the parts of erasures that are exported.
	erasures []assertion.Event
	// left are the claims that are left out because what they are about is.
	left map[assertion.Hash]bool
	// imported says of the sources of imports whether they belong to the export.
	imported map[assertion.Hash]bool
	// otherSubjects are the names that only aliases select, and predicates all names of the selected
	// predicate, if there is one.
	otherSubjects map[string]bool
	predicates    []string
	aliases       []assertion.Recorded[*assertion.Alias]
	// stated and epochs are the predicates and epochs that the selected claims need, if they are narrowed.
	stated map[string]bool
	epochs map[assertion.Hash]bool
	// team is the scope that the export keeps to, if any, and keys say which teams there are.
	team *scope.Scope
	keys []*assertion.APIKey
}

// Write writes everything that is signed, and whatever else answers rest on, in the format of
// package export. After an error the file has no trailer.
func Write(view View, to io.Writer, req Request) (trailer *export.Trailer, err error) {
	x := &exportRun{Request: req, view: view, left: map[assertion.Hash]bool{}, imported: map[assertion.Hash]bool{}}
	x.Filter.Lifecycles, x.Filter.Superseded, x.Filter.Retracted, x.Filter.Void = assertion.Lifecycles(), true, true, true
	selection := export.Selection{Subject: x.Filter.Subject, Predicate: x.Filter.Predicate, Since: x.Since}
	if x.Filter.SubjectPrefix {
		selection.Subject += "*"
	}
	// The next export continues at the header's index, and must then get what is being published now.
	applied := x.view.Applied()
	applied.Index = x.view.PublishedThrough()
	if x.Since, err = view.PublishedThroughAt(x.Since); err != nil {
		return nil, err
	}
	x.header = export.Header{
		ClusterID: x.view.ClusterID(), Index: applied.Index, CommittedAt: applied.CommittedAt, Software: strings.TrimSpace("stemedb " + x.Version), Selection: &selection,
	}
	for _, section := range []func() error{
		x.findTeam,
		x.findRemovals,
		x.findNames,
		x.findHidden,
		x.findEpochs,
		x.findErasures,
		x.findHorizons,
		x.findDecisionEnds,
		func() error { return x.writeHeader(to) },
		x.keyHistory,
		func() error { return x.each(x.keepsSource, assertion.KindSource) },
		func() error { return x.each(x.keepsEpoch, assertion.KindEpoch) },
		func() error {
			return addSorted(x, append(x.aliases, x.removed.aliases...), func(*assertion.Alias) bool { return true })
		},
		func() error {
			return x.each(x.keepsClaim, assertion.KindAssertion, assertion.KindCosignature)
		},
		func() error { return x.each(x.keepsStatus, assertion.KindSourceStatus) },
		func() error { return x.each(x.keepsSupersession, assertion.KindSupersession, assertion.KindImportStep) },
		func() error { return x.each(x.keepsVote, assertion.KindVote) },
		x.trust,
		func() error { return x.each(x.keepsReview, assertion.KindDecision) },
		func() error { return x.each(x.keepsDescription, assertion.KindPredicate) },
		x.decisions,
		x.writeErasures,
		x.horizons,
	} {
		if err := section(); err != nil {
			return nil, err
		}
	}
	return x.to.Close()
}

func (x *exportRun) writeHeader(to io.Writer) (err error) {
	if len(x.removed.aliases)+len(x.removed.labels)+len(x.removed.schemas) > 0 {
		x.needNewestFormat()
	}

	x.to, err = export.NewWriter(to, x.header)
	if err == nil && x.Unsound != nil {
		x.to.Check()
	}
	return err
}

// needNewestFormat must be called before the header is written, for all that the first version of the format lacks.
func (x *exportRun) needNewestFormat() { x.header.Version = export.Version }

// each writes the events of some kinds that are to be kept, in the order of the
// log; all if keep is nil.
func (x *exportRun) each(keep func(*assertion.Event) (bool, error), kinds ...assertion.Kind) error {
	return x.records(x.Since, func(e *assertion.Event) (err error) {
		kept := true
		if t, ok := e.Entry.(*assertion.Tombstone); ok {
			kept, err = x.keepsTombstone(t, kinds)
		} else if keep != nil {
			kept, err = keep(e)
		}
		if err != nil || !kept {
			return err
		}
		return x.add(e)
	}, append(slices.Clone(kinds), assertion.KindTombstone)...)
}

// records visits the events of some kinds after a log index.
func (x *exportRun) records(since uint64, visit func(*assertion.Event) error, kinds ...assertion.Kind) error {
	for after := assertion.EndOf(since); ; {
		events, more, err := x.view.Records(after, exportPage, kinds...)
		if err != nil {
			return err
		}
		for i := range events {
			after = events[i].Commit.Position
			if err := visit(&events[i]); err != nil {
				return err
			}
		}
		if !more {
			return nil
		}
	}
}

// keepsTombstone keeps those of some kinds. Where claims are chosen, only tombstones that
// bear on them are needed.
func (x *exportRun) keepsTombstone(t *assertion.Tombstone, kinds []assertion.Kind) (bool, error) {
	kind := t.ErasedKind()
	switch {
	case !slices.Contains(kinds, kind):
		return false, nil
	case kind == assertion.KindSupersession && t.Supersedes != nil:
		return x.kept(*t.Supersedes)
	case kind == assertion.KindAssertion && x.narrowed(): // an erased original keeps its copies one voice
		derived, err := x.view.Derived(t.Hash, v1.MaxLimit+1)
		selected := slices.ContainsFunc(derived, func(c *assertion.Claim) bool { return x.about(c.Subject, c.Predicate) })
		return selected || len(derived) > v1.MaxLimit, err
	}
	return !x.narrowed() || kind == assertion.KindEpoch && x.epochs[t.Hash], nil
}

// add writes a record.
func (x *exportRun) add(e *assertion.Event) error {
	err := x.to.Add(e)
	if unsound := (*export.Unsound)(nil); errors.As(err, &unsound) {
		x.Unsound(unsound)
		x.left[unsound.Hash] = true
		return nil
	}
	if cosigned, ok := e.Entry.(*assertion.Cosignature); ok { // the claim is there by this signature
		delete(x.left, cosigned.Hash)
	}
	return err
}

// kept reports whether a claim is exported, now or by an export of what was
// before.
func (x *exportRun) kept(h assertion.Hash) (bool, error) {
	c, err := x.view.Get(h)
	if errors.Is(err, cluster.ErrErased) { // an erasure is under way
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return x.about(c.Subject, c.Predicate) && !x.withheld(c) && !x.left[h], nil
}

// keepsClaim leaves out what is withheld, later signatures of what is hidden, and transitions
// of what is left out: they could not be stored.
func (x *exportRun) keepsClaim(e *assertion.Event) (bool, error) {
	var claim *assertion.Assertion
	var hash assertion.Hash
	if e.Claim != nil && !x.withheld(e.Claim) {
		claim, hash = &e.Claim.Assertion, e.Claim.Hash
	} else if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
		if c, err := x.view.Get(cosigned.Hash); err != nil || c.Review.Hides() || x.withheld(c) {
			return false, err
		}
		claim, hash = cosigned.Assertion, cosigned.Hash
	}
	if claim == nil || !x.about(claim.Subject, claim.Predicate) {
		return false, nil
	}
	if claim.ParentHash == nil {
		return true, nil
	}
	kept, err := x.kept(*claim.ParentHash)
	if err == nil && !kept {
		x.left[hash] = true
	}
	return kept, err
}

func (x *exportRun) keepsVote(e *assertion.Event) (bool, error) {
	v, ok := e.Entry.(*assertion.Vote)
	if !ok {
		return false, nil
	}
	return x.kept(v.AssertionHash)
}

// keepsSupersession keeps the supersessions of an exported claim. A replacement is in effect even if
// the replacing claim is left out. A refinement says nothing without the refining claim. The steps of
// imports withdraw and restore claims too, and are kept with their source.
func (x *exportRun) keepsSupersession(e *assertion.Event) (_ bool, err error) {
	if step, ok := e.Entry.(*assertion.ImportStep); ok {
		if _, known := x.imported[step.Source]; !known {
			x.imported[step.Source], err = x.includesSource(step.Source, true)
		}
		if !x.imported[step.Source] || err != nil {
			return false, err
		}
		return x.keepsStep(e, step)
	}
	s, ok := e.Entry.(*assertion.Supersession)
	if !ok {
		return false, nil
	}
	if s.By != nil && !s.Type.Hides() {
		if kept, err := x.kept(*s.By); err != nil || !kept {
			return false, err
		}
	}
	return x.kept(s.Superseded)
}

// keepsReview keeps the approval that is in effect for an exported claim, and the rejections that findHidden has chosen.
func (x *exportRun) keepsReview(e *assertion.Event) (bool, error) {
	d, ok := e.Entry.(*assertion.QuarantineReview)
	if !ok || !d.Approved && !x.rejections[d.Claim] {
		return false, nil
	}
	all, err := x.view.ReviewsOf(d.Claim)
	if err != nil || all[len(all)-1].Commit != e.Commit {
		return false, err
	}
	if !d.Approved {
		return true, nil
	}
	return x.kept(d.Claim)
}

func (x *exportRun) keepsEpoch(e *assertion.Event) (bool, error) {
	epoch, ok := e.Entry.(*assertion.Epoch)
	return ok && (!x.narrowed() || x.epochs[epoch.Hash()]), nil
}

// keepsDescription keeps the current descriptions of the selected predicates. That includes one whose name has
// become an alias, because it may bring other names along.
func (x *exportRun) keepsDescription(e *assertion.Event) (bool, error) {
	p, ok := e.Entry.(*assertion.Schema)
	if !ok {
		return false, nil
	}
	if p.Removed {
		return x.removed.schemas[e.Commit.Position] != "", nil
	}
	stored, err := x.view.WrittenDescription(p.Name)
	if stored == nil || stored.Commit != e.Commit {
		return false, err
	}

	stated := func(name string) bool { return x.stated[name] }
	if !x.narrowed() || slices.ContainsFunc(p.Names(), stated) {
		return true, nil
	}
	owner, err := x.view.Predicate(p.Name)
	return owner != nil && slices.ContainsFunc(owner.Entry.Names(), stated), err
}

func (x *exportRun) findDecisionEnds() error {
	return x.eachDecision(func(_ *assertion.Event, s *assertion.Settlement) error {
		if s.ValidUntil != 0 {
			x.needNewestFormat()
		}
		return nil
	})
}

func (x *exportRun) decisions() error {
	return x.eachDecision(func(e *assertion.Event, s *assertion.Settlement) error {
		if !x.showsState(s.State()) {
			e.Entry = s.WithoutState()
		}
		return x.add(e)
	})
}

// eachDecision visits every decision and reopening on a selected question. With Since, it visits the whole
// history of each question that has a later one, because an import adds only to a history that it can compare.
func (x *exportRun) eachDecision(selected func(*assertion.Event, *assertion.Settlement) error) error {
	visit := func(since uint64, do func(*assertion.Event, assertion.Question) error) error {
		return x.records(since, func(e *assertion.Event) error {
			if s, ok := e.Entry.(*assertion.Settlement); ok && x.about(s.Subject, s.Predicate) {
				return do(e, assertion.Question{Subject: s.Subject, Predicate: s.Predicate})
			}
			return nil
		}, assertion.KindSettlement)
	}
	changed := map[assertion.Question]bool{}
	if x.Since > 0 {
		err := visit(x.Since, func(_ *assertion.Event, q assertion.Question) error { changed[q] = true; return nil })
		if err != nil || len(changed) == 0 {
			return err
		}
	}
	return visit(0, func(e *assertion.Event, q assertion.Question) error {
		if x.Since > 0 && !changed[q] {
			return nil
		}
		return selected(e, e.Entry.(*assertion.Settlement))
	})
}

// showsState reports whether the export has the state of a decision, which may be nil. That of a team has
// none that is about claims outside its prefix.
func (x *exportRun) showsState(s *assertion.DecisionState) bool {
	return s != nil && (x.team == nil || x.team.HasSubject(s.Within))
}

// keepsSource keeps the description that counts, with the text that an earlier one has stored.
func (x *exportRun) keepsSource(e *assertion.Event) (bool, error) {
	s, ok := e.Entry.(*assertion.Source)
	if !ok {
		return false, nil
	}
	record, err := x.source(s.Hash)
	if err != nil || record.Source == nil || record.Source.Commit != e.Commit {
		return false, err
	}
	e.Entry, e.Authority = record.Source.Entry, ""
	return x.includesSource(s.Hash, true)
}

// keepsStatus keeps the status that counts. A source stands unless it is retracted, so a
// reinstatement is needed only where an earlier export may have had the retraction.
func (x *exportRun) keepsStatus(e *assertion.Event) (bool, error) {
	s, ok := e.Entry.(*assertion.SourceStatus)
	if !ok || !s.Retracted && x.Since == 0 {
		return false, nil
	}
	record, err := x.source(s.Source)
	if err != nil || record.Statuses[len(record.Statuses)-1].Commit != e.Commit {
		return false, err
	}
	e.Entry = record.Statuses[len(record.Statuses)-1].Entry
	return x.includesSource(s.Source, record.Source != nil)
}

// includesSource reports whether a source belongs to the export: a registered one to one
// of everything, else if an exported claim rests on it.
func (x *exportRun) includesSource(h assertion.Hash, registered bool) (bool, error) {
	if registered && !x.narrowed() {
		return true, nil
	}
	on := x.Filter
	on.Source, on.Quarantined = &h, !x.narrowed()
	limit := 1
	if len(x.otherSubjects) > 0 || len(x.predicates) > 1 { // no filter selects several names
		on.Subject, on.SubjectPrefix, on.Predicate, limit = "", false, "", exportPage
	}
	for cursor := ""; ; {
		claims, next, err := x.view.Page(on, cursor, limit)
		found := slices.ContainsFunc(claims, func(c *assertion.Claim) bool { return x.about(c.Subject, c.Predicate) && !x.withheld(c) })
		if err != nil || found || next == "" {
			return found, err
		}
		cursor = next
	}
}

// trust writes what trust rests on: endorsements, gold labels and seeds. All but
// the labels are about agents, and left out if claims are chosen.
func (x *exportRun) trust() error {
	if !x.narrowed() {
		if err := x.each(nil, assertion.KindEndorsement); err != nil {
			return err
		}
	}
	labels, err := x.view.Labels()
	if err != nil {
		return err
	}
	if err := addSorted(x, append(labels, x.removed.labels...), func(l *assertion.Label) bool { return x.about(l.Subject, l.Predicate) }); err != nil || x.narrowed() {
		return err
	}
	var newest *assertion.Event
	err = x.each(func(e *assertion.Event) (bool, error) { newest = e; return false, nil }, assertion.KindSeeds)
	if err != nil || newest == nil {
		return err
	}
	return x.add(newest)
}

// addSorted writes entries in the order of the log.
func addSorted[E assertion.Entry](x *exportRun, all []assertion.Recorded[E], keep func(E) bool) error {
	slices.SortFunc(all, func(a, b assertion.Recorded[E]) int { return a.Commit.Compare(b.Commit.Position) })
	for _, r := range all {
		if r.Commit.Index <= x.Since || !keep(r.Entry) {
			continue
		}
		if err := x.add(&assertion.Event{Commit: r.Commit, Kind: r.Entry.Kind(), Entry: r.Entry, Authority: r.Authority}); err != nil {
			return err
		}
	}
	return nil
}
