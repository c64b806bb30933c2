package importer

import (
	"context"
	"errors"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// Remote imports for somebody who keeps the signing keys elsewhere, such as in a browser, and who
// cannot be asked while the import runs. It takes two calls, between which nothing is kept here:
// Prepare says what to sign, and Run stores the claims with those signatures. The steps that record
// the import depend on the outcome, so the keys' owner signs and stores them as they come.
//
// A Remote serves one call.
type Remote struct {
	// Agents are the owner's signing keys, by the names of their sources.
	Agents map[string]assertion.AgentID
	// Own is the owner's personal key, if any. It signs for a source that has no key of its own and
	// on which it has made claims, since only their signer can replace those.
	Own *assertion.AgentID
	// OnlyOwn makes it sign for every source, as an API key that is bound to it demands.
	OnlyOwn bool
	// Signatures are those that Prepare has asked for, by the hashes of their claims.
	Signatures map[assertion.Hash]assertion.SignatureBytes
	// Journals are those of the owner's unfinished imports, by name.
	Journals map[string]Journal
	// Steps hears of steps that lack only their signatures. The owner must store them in the order of
	// the calls, which may be concurrent, and stop at the first that is refused.
	Steps func(steps []assertion.ImportStep, asAdmin bool) error

	// ownSource reports whether Own has made claims on a source, and ownSources caches that.
	ownSource  func(source string) (bool, error)
	ownSources map[string]bool
	held       map[assertion.AgentID]bool
}

// ToSign is what the owner of a Remote's keys has to do before Run.
type ToSign struct {
	Sources []SourceToSign `json:"sources"`
	// Journal is to be kept among the Journals under JournalName, until all steps are stored.
	JournalName string   `json:"journal_name,omitempty"`
	Journal     *Journal `json:"journal,omitempty"`

	// indexes has that of each source in Sources.
	indexes map[string]int
}

// SourceToSign has the hashes of one source's claims.
type SourceToSign struct {
	Name string `json:"name"`
	// Agent is the key that signs them. If it is nil, the owner makes one and adds it to the Agents.
	Agent  *assertion.AgentID `json:"agent,omitempty"`
	Hashes []assertion.Hash   `json:"hashes"`
}

var errUnsigned = errors.New("the file or the stored claims have changed since the claims were signed")

// begin completes the options, and finds out whether the personal key has made any claims. o.Node must be set.
func (k *Remote) begin(ctx context.Context, o *Options) error {
	k.ownSources, o.Adopt = map[string]bool{}, false
	o.Speller = &firstDOISpeller{Speller: o.Node, dois: map[string]string{}}
	if k.Own == nil || k.OnlyOwn {
		return nil
	}
	has := func(source *assertion.Hash) (bool, error) {
		page, err := o.Node.Query(ctx, client.Query{Subject: o.Scope, Agent: k.Own, Source: source, Limit: 1})
		return err == nil && len(page.Assertions) > 0, err
	}
	active, err := has(nil)
	if active {
		k.ownSource = func(source string) (bool, error) { return has(new(client.SourceHash(source))) }
	}
	return err
}

// Preview is the dry run of an edition, like the function of that name.
func (k *Remote) Preview(ctx context.Context, plan *mapping.Plan, o Options) (Summary, error) {
	if err := k.begin(ctx, &o); err != nil {
		return Summary{}, err
	}
	k.Journals = nil // nothing is signed yet
	return preview(ctx, plan, k, o)
}

// Prepare lists the claims that Run would store, and fails where Run would not begin.
func (k *Remote) Prepare(ctx context.Context, plan *mapping.Plan, o Options) (*ToSign, error) {
	if err := k.begin(ctx, &o); err != nil {
		return nil, err
	}
	out := &ToSign{Sources: []SourceToSign{}}
	prepare := k.preparePlain
	if o.Edition != nil {
		prepare = k.prepareEdition
	}
	err := prepare(ctx, plan, o, out)
	for i := 0; i < len(out.Sources) && err == nil; i++ {
		out.Sources[i].Agent, err = k.agentFor(ctx, out.Sources[i].Name)
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

func (k *Remote) preparePlain(ctx context.Context, plan *mapping.Plan, o Options, out *ToSign) error {
	p, err := openPlainImport(ctx, plan, k, o.Node, o)
	if err != nil {
		return err
	}
	out.JournalName, out.Journal = p.journalName, &p.stepWriter.Journal
	return p.adopter.each(ctx, nil, out.addRow)
}

func (k *Remote) prepareEdition(ctx context.Context, plan *mapping.Plan, o Options, out *ToSign) error {
	k.Journals = nil // the claims are signed anew, so the date of an earlier attempt does not bind
	e, err := newTransaction(o.Node, k).Compare(ctx, plan, o)
	if err != nil {
		return err
	}
	if err := e.CheckQuota(ctx, o); err != nil {
		return err
	}
	if err := e.adopter.each(ctx, e.Keep, out.addRow); err != nil {
		return err
	}
	for _, s := range e.Sources { // one that only withdraws needs a key too
		out.source(s.Name)
	}
	out.Journal = &Journal{Start: e.state.Index, StartedAt: e.state.CommittedAt, Date: e.Date}
	out.JournalName, err = journalName(plan, e.state, true)
	return err
}

func (t *ToSign) addRow(row *mapping.MappedRow) {
	for _, u := range row.Claims {
		s := t.source(u.Source)
		s.Hashes = append(s.Hashes, u.Claim.ContentHash())
	}
}

// source returns the entry of a source, which it adds if there is none. It is valid until the next call.
func (t *ToSign) source(name string) *SourceToSign {
	if t.indexes == nil {
		t.indexes = map[string]int{}
	}
	if _, known := t.indexes[name]; !known {
		t.indexes[name] = len(t.Sources)
		t.Sources = append(t.Sources, SourceToSign{Name: name, Hashes: []assertion.Hash{}})
	}
	return &t.Sources[t.indexes[name]]
}

// Run is like the function of that name, except that its report lacks the changed answers.
func (k *Remote) Run(ctx context.Context, plan *mapping.Plan, o Options) (Summary, error) {
	if err := k.begin(ctx, &o); err != nil {
		return Summary{}, err
	}
	importedBefore := plan.FileTime.Timestamp != "" // it may have been, since the owner remembers the times of files
	return runWith(ctx, plan, k, o.Node, o, importedBefore)
}

// Undo is like the function of that name, with the owner's keys.
func (k *Remote) Undo(ctx context.Context, node *client.Client, id assertion.Hash) (Undone, error) {
	return undo(ctx, node, id, k, false)
}

func (k *Remote) agentFor(_ context.Context, source string) (_ *assertion.AgentID, err error) {
	if k.OnlyOwn {
		return k.Own, nil
	}
	if agent, ok := k.Agents[source]; ok {
		return &agent, nil
	}
	own, known := k.ownSources[source]
	if !known && k.ownSource != nil {
		own, err = k.ownSource(source)
		k.ownSources[source] = own
	}
	if !own {
		return nil, err
	}
	return k.Own, nil
}

func (k *Remote) signersFor(ctx context.Context, sources []string) (map[string]signer, error) {
	found := map[string]signer{}
	for _, source := range sources {
		agent, err := k.agentFor(ctx, source)
		if err != nil {
			return nil, err
		}
		if agent == nil {
			return nil, fmt.Errorf("%w: the source %s has no signing key", errUnsigned, table.Quote(source))
		}
		found[source] = signer{agent: *agent}
	}
	return found, nil
}

func (k *Remote) byAgent(agent assertion.AgentID, _ assertion.Hash) (*signer, error) {
	if k.held == nil {
		k.held = map[assertion.AgentID]bool{}
		for _, held := range k.Agents {
			k.held[held] = true
		}
	}
	if !k.held[agent] && (k.Own == nil || *k.Own != agent) {
		return nil, nil
	}
	return &signer{agent: agent}, nil
}

func (k *Remote) sign(claim *assertion.Assertion, by signer) error {
	signature, ok := k.Signatures[claim.ContentHash()]
	if !ok {
		return errUnsigned
	}
	claim.Signatures = append(claim.Signatures,
		assertion.Signature{AgentID: by.agent, Signature: signature, Timestamp: claim.Timestamp, Version: assertion.SignatureV2})
	return nil
}

func (k *Remote) store(_ context.Context, _ *client.Client, steps []assertion.ImportStep, asAdmin bool) error {
	return k.Steps(steps, asAdmin)
}

func (*Remote) signsRemotely() bool { return true }

func (k *Remote) signedDate(plan *mapping.Plan, state *v1.ImportsResponse) compare.SignedDate {
	name, _ := journalName(plan, state, true) // without a name there is no journal, and the signatures will not fit
	return compare.SignedDate{Date: k.Journals[name].Date, Index: k.Journals[name].Start}
}

func (*Remote) dir() string { return "" }

func (k *Remote) readJournal(name string) (*Journal, error) {
	if j, ok := k.Journals[name]; ok {
		return &j, nil
	}
	return nil, nil
}

// The owner has the journal from Prepare, and only the owner knows when all steps are stored.
func (*Remote) saveJournal(string, Journal) error { return nil }
func (*Remote) dropJournal(string)                {}

// firstDOISpeller keeps to the first form that it has chosen for a DOI. A node would do so too once
// that form is stored, but Prepare must foresee it.
type firstDOISpeller struct {
	Speller
	dois map[string]string
}

func (s *firstDOISpeller) AdoptSpellings(ctx context.Context, how client.Spelling, names ...*client.Names) ([]string, error) {
	notes, err := s.Speller.AdoptSpellings(ctx, how, names...)
	for _, n := range names {
		if doi, ok := spelling.DOI(n.Source); ok && s.dois[doi] == "" {
			s.dois[doi] = n.Source
		} else if ok {
			n.Source = s.dois[doi]
		}
	}
	return notes, err
}
