package api

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func exportRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/export", access: auth.Admin, handler: (*Server).export, // of everything, at the cost of one read
		id: "export", tag: tagHistory, summary: "Everything signed, as a file that verifies offline",
		description: "Streams the claims with all signatures, and what else answers rest on, at one log index, as NDJSON: a header, records, a trailer with counts and hashes. An answer that ends without a trailer is not whole. Claims that the content defence hides are left out, but not hidden transitions of exported claims, which are in effect. docs/use/export.md has the format.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Only claims on this subject, or prefix with `*`, and what bears on them."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Only claims on this predicate, and what bears on them."},
			{in: inQuery, name: "since", schema: `{"type":"integer","minimum":0}`, example: "0", description: "Only what was committed after this log index, such as that of an earlier export."},
		}, consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The lines of an export.", v1.MediaNDJSON, ""}},
		codes:   append(readCodes(), v1.CodeOverloaded),
	}
}

const (
	// exportSlots bounds the exports that run at once: each keeps a state of the
	// index alive until it ends.
	exportSlots = 2
	// exportPiece is how much is written at once.
	exportPiece = 64 << 10
	// exportPage bounds the records that are in memory.
	exportPage = 256
)

// export is GET /v1/export: everything that is signed, and what else answers
// rest on, at one log index, in the form of package export. It ends without a
// trailer if it cannot end well.
func (s *Server) export(c *call) error {
	demand, x := c.query.consistency(), newExporting(&c.query)
	if c.query.err != nil {
		return c.query.err
	}
	if err := c.ready(); err != nil {
		return err
	}
	select {
	case s.exports <- struct{}{}:
	default:
		return &fault.Error{Code: v1.CodeOverloaded, Detail: fmt.Sprintf("%d exports are running on this node", exportSlots), Fix: "wait for one to end, or ask another node"}
	}
	defer func() { <-s.exports }()
	s.metrics.queries.WithLabelValues("export").Inc()
	var err error
	demand.After = x.selection.Since
	if x.view, err = c.store.Read(c.bounded(), demand); err != nil {
		return err
	}
	defer x.view.Close()
	index := x.view.Applied().Index
	if err := s.record(c, index, demand.Level, nil); err != nil {
		return err
	}
	setIndex(c, index)
	c.Response().Header()[v1.HeaderConsistency] = []string{demand.Level.String()}
	if !begin(c, v1.MediaNDJSON) {
		return nil
	}
	to := &exportStream{server: s, call: c}
	if _, err = x.run(to, s.config.Version); err == nil {
		err = to.push()
	}
	if err != nil {
		s.config.Logger.WarnContext(c.Request().Context(), "an export ended before its end", "error", err)
	}
	return nil
}

// Export writes everything that a view has, as GET /v1/export does. version is that of
// the software. What a disk or memory has damaged would have the whole file refused: it is
// left out, and told to unsound.
func Export(view View, to io.Writer, version string, unsound func(*export.Unsound)) (*export.Trailer, error) {
	x := newExporting(new(query))
	x.view, x.unsound = view, unsound
	return x.run(to, version)
}

// exporting is one export on its view.
type exporting struct {
	view View
	to   *export.Writer

	selection export.Selection
	filter    assertion.Filter // of every claim that is selected
	// left are the claims that are left out since what they are about is.
	left map[assertion.Hash]bool
	// unsound, if not nil, is told of records that do not verify and are left out.
	unsound func(*export.Unsound)
}

// newExporting reads what is exported: everything, if q does not choose.
func newExporting(q *query) *exporting {
	x := &exporting{left: map[assertion.Hash]bool{}, filter: q.selection()}
	x.filter.Lifecycles, x.filter.Superseded, x.filter.Retracted = assertion.Lifecycles(), true, true
	x.selection = export.Selection{Subject: x.filter.Subject, Predicate: x.filter.Predicate}
	if x.filter.SubjectPrefix {
		x.selection.Subject += "*"
	}
	if q.Has("since") {
		var err error
		if x.selection.Since, err = strconv.ParseUint(q.Get("since"), 10, 64); err != nil {
			q.refuse(fault.Invalid("since", "not a log index", "give the index of an earlier export"))
		}
	}
	return x
}

// narrowed reports whether claims are chosen by what they are about.
func (x *exporting) narrowed() bool {
	return x.filter.Subject != "" || x.filter.SubjectPrefix || x.filter.Predicate != ""
}

// about reports whether claims on a question are selected.
func (x *exporting) about(subject, predicate string) bool {
	return x.filter.Match(&assertion.Claim{Assertion: assertion.Assertion{Subject: subject, Predicate: cmp.Or(predicate, x.filter.Predicate)}})
}

// run writes section after section.
func (x *exporting) run(to io.Writer, version string) (trailer *export.Trailer, err error) {
	applied := x.view.Applied()
	x.to, err = export.NewWriter(to, export.Header{
		ClusterID: x.view.ClusterID(), Index: applied.Index, CommittedAt: applied.CommittedAt, Software: strings.TrimSpace("stemedb " + version), Selection: &x.selection,
	})
	if err != nil {
		return nil, err
	}
	if x.unsound != nil {
		x.to.Check()
	}
	for _, section := range []func() error{
		func() error { return x.each(x.keepsSource, assertion.KindSource) },
		func() error { return x.each(nil, assertion.KindEpoch) },
		x.aliases,
		func() error {
			return x.each(x.keepsClaim, assertion.KindAssertion, assertion.KindCosignature)
		},
		func() error { return x.each(x.keepsStatus, assertion.KindSourceStatus) },
		func() error { return x.each(x.keepsSupersession, assertion.KindSupersession) },
		func() error { return x.each(x.keepsVote, assertion.KindVote) },
		x.trust,
		func() error { return x.each(x.keepsDecision, assertion.KindDecision) },
		func() error { return x.each(x.keepsDescription, assertion.KindPredicate) },
		func() error { return x.each(x.keepsSettlement, assertion.KindSettlement) },
	} {
		if err := section(); err != nil {
			return nil, err
		}
	}
	return x.to.Close()
}

// each writes the events of some kinds that are to be kept, in the order of the
// log; all if keep is nil.
func (x *exporting) each(keep func(*assertion.Event) (bool, error), kinds ...assertion.Kind) error {
	after := endOf(x.selection.Since)
	wanted := append(slices.Clone(kinds), assertion.KindTombstone)
	for {
		events, more, err := x.view.Records(after, exportPage, wanted...)
		if err != nil {
			return err
		}
		for i := range events {
			e := &events[i]
			after = e.Commit.Position
			kept := true
			if t, ok := e.Entry.(*assertion.Tombstone); ok {
				kept, err = x.keepsTombstone(t, kinds)
			} else if keep != nil {
				kept, err = keep(e)
			}
			if err != nil {
				return err
			}
			if kept {
				if err := x.add(e); err != nil {
					return err
				}
			}
		}
		if !more {
			return nil
		}
	}
}

// keepsTombstone keeps those of some kinds. Where claims are chosen, only tombstones that
// bear on them are needed.
func (x *exporting) keepsTombstone(t *assertion.Tombstone, kinds []assertion.Kind) (bool, error) {
	kind := t.ErasedKind()
	switch {
	case !slices.Contains(kinds, kind):
		return false, nil
	case kind == assertion.KindSupersession && t.Supersedes != nil:
		return x.kept(*t.Supersedes)
	}
	return kind == assertion.KindEpoch || !x.narrowed(), nil
}

// add writes a record.
func (x *exporting) add(e *assertion.Event) error {
	err := x.to.Add(e)
	if unsound := (*export.Unsound)(nil); errors.As(err, &unsound) {
		x.unsound(unsound)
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
func (x *exporting) kept(h assertion.Hash) (bool, error) {
	c, err := x.view.Get(h)
	if errors.Is(err, cluster.ErrErased) { // an erasure is under way
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return x.about(c.Subject, c.Predicate) && !withheld(c) && !x.left[h], nil
}

// withheld reports whether the content defence keeps a claim out of exports. It never keeps a
// transition out, which has changed the stage of its parent whatever a reviewer thinks of it.
func withheld(c *assertion.Claim) bool { return c.Review.Hides() && !c.Transition() }

// keepsClaim leaves out what is withheld, later signatures of what is hidden, and transitions
// of what is left out: they could not be stored.
func (x *exporting) keepsClaim(e *assertion.Event) (bool, error) {
	var claim *assertion.Assertion
	var hash assertion.Hash
	if e.Claim != nil && !withheld(e.Claim) {
		claim, hash = &e.Claim.Assertion, e.Claim.Hash
	} else if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
		if c, err := x.view.Get(cosigned.Hash); err != nil || c.Review.Hides() {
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

func (x *exporting) keepsVote(e *assertion.Event) (bool, error) {
	v, ok := e.Entry.(*assertion.Vote)
	if !ok {
		return false, nil
	}
	return x.kept(v.AssertionHash)
}

// keepsSupersession keeps the supersessions of an exported claim. A replacement is in effect even if
// the replacing claim is left out. A refinement says nothing without the refining claim.
func (x *exporting) keepsSupersession(e *assertion.Event) (bool, error) {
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

// keepsDecision keeps the word that counts on a claim that it shows.
func (x *exporting) keepsDecision(e *assertion.Event) (bool, error) {
	d, ok := e.Entry.(*assertion.Decision)
	if !ok || !d.Approved {
		return false, nil
	}
	all, err := x.view.Decisions(d.Claim)
	if err != nil || all[len(all)-1].Commit != e.Commit {
		return false, err
	}
	return x.kept(d.Claim)
}

// keepsDescription keeps the description of a selected predicate that counts.
func (x *exporting) keepsDescription(e *assertion.Event) (bool, error) {
	p, ok := e.Entry.(*assertion.Predicate)
	if !ok || x.filter.Predicate != "" && !p.Has(x.filter.Predicate) {
		return false, nil
	}
	held, err := x.view.Predicate(p.Name)
	return held != nil && held.Commit == e.Commit, err
}

// keepsSettlement keeps the decision on a selected question that counts.
func (x *exporting) keepsSettlement(e *assertion.Event) (bool, error) {
	s, ok := e.Entry.(*assertion.Settlement)
	if !ok || !x.about(s.Subject, s.Predicate) {
		return false, nil
	}
	held, err := x.view.Settlement(s.Subject, s.Predicate)
	return held != nil && held.Commit == e.Commit, err
}

// keepsSource keeps the description that counts.
func (x *exporting) keepsSource(e *assertion.Event) (bool, error) {
	s, ok := e.Entry.(*assertion.Source)
	if !ok {
		return false, nil
	}
	record, err := x.view.Source(s.Hash)
	if err != nil || record.Source == nil || record.Source.Commit != e.Commit {
		return false, err
	}
	return x.rests(s.Hash, true)
}

// keepsStatus keeps the status that counts if it retracts: a source stands
// otherwise.
func (x *exporting) keepsStatus(e *assertion.Event) (bool, error) {
	s, ok := e.Entry.(*assertion.SourceStatus)
	if !ok || !s.Retracted {
		return false, nil
	}
	record, err := x.view.Source(s.Source)
	if err != nil || record.Statuses[len(record.Statuses)-1].Commit != e.Commit {
		return false, err
	}
	return x.rests(s.Source, record.Source != nil)
}

// rests reports whether a source belongs to the export: a registered one to one
// of everything, else if an exported claim rests on it.
func (x *exporting) rests(h assertion.Hash, registered bool) (bool, error) {
	if registered && !x.narrowed() {
		return true, nil
	}
	on := x.filter
	on.Source = &h
	for cursor := ""; ; {
		claims, next, err := x.view.Page(on, cursor, 1)
		if err != nil || len(claims) > 0 || next == "" {
			return len(claims) > 0, err
		}
		cursor = next
	}
}

// aliases writes those that hold, and lead to or from a selected subject.
func (x *exporting) aliases() error {
	all, err := x.view.AliasPage(nil, math.MaxInt)
	if err != nil {
		return err
	}
	return addSorted(x, all, func(a *assertion.Alias) bool { return x.about(a.Name, "") || x.about(a.Canonical, "") })
}

// trust writes what trust rests on: endorsements, gold labels and seeds. All but
// the labels are about agents, and left out if claims are chosen.
func (x *exporting) trust() error {
	if !x.narrowed() {
		if err := x.each(nil, assertion.KindEndorsement); err != nil {
			return err
		}
	}
	labels, err := x.view.Labels()
	if err != nil {
		return err
	}
	if err := addSorted(x, labels, func(l *assertion.Label) bool { return x.about(l.Subject, l.Predicate) }); err != nil || x.narrowed() {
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
func addSorted[E assertion.Entry](x *exporting, all []assertion.Recorded[E], keep func(E) bool) error {
	slices.SortFunc(all, func(a, b assertion.Recorded[E]) int { return a.Commit.Compare(b.Commit.Position) })
	for _, r := range all {
		if r.Commit.Index <= x.selection.Since || !keep(r.Entry) {
			continue
		}
		if err := x.add(&assertion.Event{Commit: r.Commit, Kind: r.Entry.Kind(), Entry: r.Entry, Authority: r.Authority}); err != nil {
			return err
		}
	}
	return nil
}

// exportStream is the answer that an export is written to.
type exportStream struct {
	server *Server
	call   *call
	piece  bytes.Buffer
}

// Write implements io.Writer: it collects a piece and sends it.
func (x *exportStream) Write(b []byte) (int, error) {
	x.piece.Write(b)
	if x.piece.Len() < exportPiece {
		return len(b), nil
	}
	return len(b), x.push()
}

// push sends what is collected, as long as the client takes it, its key is good
// and the node is not stopping.
func (x *exportStream) push() error {
	if err := x.server.draining.Err(); err != nil {
		return fmt.Errorf("the node is stopping: %w", err)
	}
	if err := x.server.stillAllowed(x.call); err != nil {
		return err
	}
	return push(x.call, &x.piece)
}
