package importer

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/internal/spelling"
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
}

// SourceToSign has the hashes of one source's claims.
type SourceToSign struct {
	Name string `json:"name"`
	// Agent is the key that signs them. If it is nil, the owner makes one and adds it to the Agents.
	Agent  *assertion.AgentID `json:"agent,omitempty"`
	Hashes []assertion.Hash   `json:"hashes"`
}

var errUnsigned = errors.New("the file or the stored claims have changed since the claims were signed")

// begin completes the options. o.Node must be set.
func (k *Remote) begin(ctx context.Context, o Options) (*run, error) {
	k.ownSources, o.Adopt = map[string]bool{}, false
	o.Speller = &steadySpeller{Speller: o.Node, dois: map[string]string{}}
	r := &run{options: o, keys: k, deferred: true}
	if k.Own == nil || k.OnlyOwn {
		return r, nil
	}
	has := func(source *assertion.Hash) (bool, error) {
		page, err := o.Node.Query(ctx, client.Query{Subject: o.Scope, Agent: k.Own, Source: source, Limit: 1})
		return err == nil && len(page.Assertions) > 0, err
	}
	active, err := has(nil)
	if active {
		k.ownSource = func(source string) (bool, error) { return has(new(client.SourceHash(source))) }
	}
	return r, err
}

// Compare is the dry run of an edition, like the function of that name.
func (k *Remote) Compare(ctx context.Context, plan *mapping.Plan, o Options) (*EditionReport, error) {
	r, err := k.begin(ctx, o)
	if err != nil {
		return nil, err
	}
	return r.compare(ctx, plan)
}

// Prepare lists the claims that Run would store, and fails where Run would not begin.
func (k *Remote) Prepare(ctx context.Context, plan *mapping.Plan, o Options) (*ToSign, error) {
	r, err := k.begin(ctx, o)
	if err == nil {
		err = r.prepare(ctx, plan)
	}
	if err == nil {
		err = r.checkQuota(ctx, plan, o.Node, 0)
	}
	if err != nil {
		return nil, err
	}
	out, places := &ToSign{Sources: []SourceToSign{}}, map[string]int{}
	add := func(source string, hashes ...assertion.Hash) {
		if _, known := places[source]; !known {
			places[source], out.Sources = len(out.Sources), append(out.Sources, SourceToSign{Name: source, Hashes: []assertion.Hash{}})
		}
		of := &out.Sources[places[source]]
		of.Hashes = append(of.Hashes, hashes...)
	}
	if err := r.eachAdopted(ctx, plan, r.edition.filter(), func(row *mapping.MappedRow) {
		for _, u := range row.Claims {
			add(u.Source, u.Claim.ContentHash())
		}
	}); err != nil {
		return nil, err
	}
	if r.edition != nil {
		for _, s := range r.edition.byName() { // one that only withdraws needs a key too
			add(s.name)
		}
	}
	for i := range out.Sources {
		if out.Sources[i].Agent, err = k.agentFor(out.Sources[i].Name); err != nil {
			return nil, err
		}
	}
	if r.record != nil {
		out.JournalName, out.Journal = r.record.name, &r.record.Journal
	}
	return out, nil
}

// Run is like the function of that name, except that its report lacks the changed answers.
func (k *Remote) Run(ctx context.Context, plan *mapping.Plan, o Options) (Summary, error) {
	r, err := k.begin(ctx, o)
	if err != nil {
		return Summary{}, err
	}
	r.repeats = plan.FileTime.Timestamp != "" // the owner remembers the times of files
	r.resumesStage = true
	return r.run(ctx, plan, o.Node)
}

// Undo is like the function of that name, with the owner's keys.
func (k *Remote) Undo(ctx context.Context, node *client.Client, id assertion.Hash) (Undone, error) {
	return undo(ctx, node, id, k, false)
}

func (k *Remote) agentFor(source string) (_ *assertion.AgentID, err error) {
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

func (k *Remote) signersFor(_ context.Context, sources []string) (map[string]signer, error) {
	signers := map[string]signer{}
	for _, source := range sources {
		agent, err := k.agentFor(source)
		if err != nil {
			return nil, err
		}
		if agent == nil {
			return nil, fmt.Errorf("%w: the source %s has no signing key", errUnsigned, table.Quote(source))
		}
		signers[source] = signer{agent: *agent}
	}
	return signers, nil
}

func (k *Remote) byAgent(agent assertion.AgentID) (*signer, error) {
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

func (k *Remote) readJournal(name string) (*Journal, error) {
	if j, ok := k.Journals[name]; ok {
		return &j, nil
	}
	return nil, nil
}

// The owner has the journal from Prepare, and only the owner knows when all steps are stored.
func (*Remote) saveJournal(string, Journal) error { return nil }
func (*Remote) dropJournal(string)                {}

// steadySpeller keeps to the first form that it has chosen for a DOI. A node would do so too once
// that form is stored, but Prepare must foresee it.
type steadySpeller struct {
	Speller
	dois map[string]string
}

func (s *steadySpeller) AdoptSpellings(ctx context.Context, how client.Spelling, names ...*client.Names) ([]string, error) {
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
