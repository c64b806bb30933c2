package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// ErrUnchanged comes with the error of an edition or a load of which nothing counts.
var ErrUnchanged = errors.New("nothing was changed")

// NotAtomic is what a user is told while the cluster cannot stage.
const NotAtomic = "this is not atomic until the cluster's format is raised (stemectl cluster raise-format): " +
	"readers may see a part of it, and if it is interrupted, running it again completes it"

// Transaction makes the editions of several files, and whatever else is written in its Context, one
// import. The cluster stages it, and Publish makes all of it count at once. It is not safe for concurrent use.
type Transaction struct {
	ID assertion.Hash
	// Job, unless it is zero, comes to own what the transaction makes. Owned are the sources that it owns
	// already. Any other source gets an edition even if its file is unchanged.
	Job   assertion.Hash
	Owned map[assertion.Hash]bool
	// Progress, if set, hears how many records the cluster has published, and of how many.
	Progress func(stored, records uint64)

	node *client.Client
	// bases are the editions that the sources were last compared with, and names those of the sources.
	bases map[assertion.Hash]assertion.Hash
	names map[assertion.Hash]string
	// pinned are the sources whose bases stay as they are.
	pinned map[assertion.Hash]bool
	// spellings are the names that the claims were staged under, which the cluster cannot tell yet.
	spellings map[spelled]string
	// end signs the last step, unless the transaction has no source or an edition is that step.
	end   func(context.Context) (assertion.ImportStep, error)
	ended bool
	begun bool
}

// Begin returns a Transaction, or nil if the cluster's format is too low for one.
func Begin(ctx context.Context, node *client.Client) (*Transaction, error) {
	state, err := node.Imports(ctx, &assertion.Hash{}, "", 1)
	if refusal, _ := errors.AsType[*client.Error](err); refusal != nil && refusal.Status == http.StatusNotFound || err == nil && !state.Positions {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return newTransaction(node, assertion.NewStageID()), nil
}

func newTransaction(node *client.Client, id assertion.Hash) *Transaction {
	return &Transaction{ID: id, node: node, bases: map[assertion.Hash]assertion.Hash{}, names: map[assertion.Hash]string{},
		pinned: map[assertion.Hash]bool{}, spellings: map[spelled]string{}}
}

// Context returns a context in which writes become part of the transaction.
func (t *Transaction) Context(ctx context.Context) context.Context {
	t.begun = true
	return client.Stage(ctx, t.ID)
}

// Compared reports whether a file of the transaction is an edition of a source.
func (t *Transaction) Compared(source assertion.Hash) bool {
	_, compared := t.bases[source]
	return compared
}

// compared notes the edition that a source was compared with, which is zero if it had none.
func (t *Transaction) compared(source assertion.Hash, name string, edition assertion.Hash) {
	if !t.pinned[source] {
		t.bases[source], t.names[source] = edition, name
	}
}

// Pin makes the transaction rest on the edition that a source has now, whichever a later comparison finds.
func (t *Transaction) Pin(ctx context.Context, name string) error {
	source := client.SourceHash(name)
	page, err := t.node.Imports(ctx, &source, "", 1)
	if err == nil {
		t.compared(source, name, page.Edition)
		t.pinned[source] = true
	}
	return err
}

// endOn offers a source for the last step. If no source changes, that step is an edition like the source's
// latest, so that loads which change only aliases or descriptions overtake each other and are undone in order too.
func (t *Transaction) endOn(r *record, s *sourceEdition) {
	if t.end != nil && !s.due {
		return
	}
	last := assertion.ImportStep{Source: s.hash, Action: assertion.ImportAdded, Last: true}
	if !s.due {
		last.Action, last.Timestamp, last.KeepsDates, last.Position = assertion.ImportEdition, s.latest.Timestamp, s.latest.KeepsDates, s.latest.Position
	}
	name := s.name
	t.end = func(ctx context.Context) (assertion.ImportStep, error) {
		signers, err := r.keys.signersFor(ctx, []string{name})
		return r.sign(last, signers[name]), err
	}
}

func (t *Transaction) basisList() (bases []assertion.Basis) {
	for _, source := range slices.SortedFunc(maps.Keys(t.bases), func(a, b assertion.Hash) int { return slices.Compare(a[:], b[:]) }) {
		bases = append(bases, assertion.Basis{Source: source, Edition: t.bases[source]})
	}
	return bases
}

// Publish makes all that was staged count, and returns when it does. The cluster finishes that even if
// ctx ends. If nothing was staged, it does nothing.
func (t *Transaction) Publish(ctx context.Context) error {
	if !t.begun {
		return nil
	}
	if t.end != nil && !t.ended {
		last, err := t.end(ctx)
		if err == nil {
			_, err = t.node.RecordImport(t.Context(ctx), []assertion.ImportStep{last}, false)
		}
		if err != nil {
			return t.Abandon(ctx, fmt.Errorf("record the import: %w", err))
		}
	}
	got, err := t.node.Publish(ctx, t.ID, t.Job, t.basisList(), func(so *v1.StageResponse) {
		if t.Progress != nil {
			t.Progress(so.Stored, so.Records)
		}
	})
	if err != nil {
		return t.Abandon(ctx, fmt.Errorf("publish the import %s: %w", t.ID.Short(), err))
	}
	return t.outcome(got)
}

func (t *Transaction) outcome(got *v1.StageResponse) error {
	switch {
	case got.State == v1.StageOvertaken:
		return fmt.Errorf("%w: the source %s has got another edition since it was compared; run the command again",
			ErrUnchanged, table.Quote(t.names[got.Overtaking]))
	case got.State == v1.StageKeyRevoked:
		return fmt.Errorf("%w: one of the signing keys was revoked meanwhile; sign with its successor", ErrUnchanged)
	case got.State != v1.StagePublished:
		return fmt.Errorf("%w: what was staged has been discarded, by an erasure, an undo or a long pause; run the command again", ErrUnchanged)
	case got.Refused > 0:
		return fmt.Errorf("the import %s is published, but an erasure or a revocation has kept a part of it out meanwhile; run the command again", t.ID.Short())
	}
	return nil
}

// Abandon discards what was staged because of an error, even if ctx has ended. It adds to the error what
// has become of the transaction.
func (t *Transaction) Abandon(ctx context.Context, cause error) error {
	const patience = 3 * time.Second
	state := v1.StageDiscarded
	if t.begun {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
		defer cancel()
		got, err := t.node.DecideStage(ctx, t.ID, v1.StageRequest{Action: v1.StageDiscard})
		if err == nil {
			state = got.State
		} else if !errors.Is(err, client.Code(v1.CodeNotFound)) {
			state = ""
		}
	}
	switch state {
	case v1.ImportPublishing, v1.StagePublished:
		return fmt.Errorf("%w; publishing had begun, so the cluster finishes it (stemectl imports undo %s takes it back)", cause, t.ID.Short())
	case "":
		return fmt.Errorf("%w; either all of it counts or none, and stemectl imports shows which", cause)
	}
	return fmt.Errorf("%w: %w", ErrUnchanged, cause)
}

// respell gives a name the spelling under which the transaction has staged it first.
func (t *Transaction) respell(field int, key func(string) string, name *string) {
	at := spelled{field, key(*name)}
	if first, known := t.spellings[at]; known {
		*name = first
	} else {
		t.spellings[at] = *name
	}
}

// Withdraw stages an empty edition of a source, whose last one an agent has signed.
func (t *Transaction) Withdraw(ctx context.Context, source v1.ImportSource, keyring *client.Keyring) error {
	r := &record{Journal: Journal{ID: t.ID}, node: t.node, keys: newFolder(keyring), opened: time.Now()}
	line, err := heirs(ctx, t.node, source.AgentID)
	if err != nil {
		return err
	}
	by, err := newestHeld(r.keys, line)
	if err != nil {
		return err
	}
	var latest *v1.ImportStep
	var basis assertion.Hash
	if err := eachImportOn(ctx, t.node, &source.SourceHash, &basis, func(made *v1.Import) bool {
		if made.State != v1.ImportUndone {
			latest = made.Sources[0].Edition
		}
		return latest == nil
	}); err != nil {
		return err
	}
	t.compared(source.SourceHash, source.Name, basis)
	edition := assertion.ImportStep{Source: source.SourceHash, Timestamp: uint64(r.opened.Unix())}
	if latest != nil {
		edition.Timestamp = max(edition.Timestamp, latest.Timestamp)
	}
	var held []assertion.Hash
	for a, err := range t.node.All(ctx, client.Query{Source: &source.SourceHash, Agent: &by.agent, IncludeRetracted: true, Limit: v1.MaxLimit}) {
		if err != nil {
			return fmt.Errorf("read its claims: %w", err)
		}
		held = append(held, a.Hash)
	}
	edition.Removed = uint64(len(held))
	gone, editions := r.withdrawing(edition, held, *by)
	t.end = func(context.Context) (assertion.ImportStep, error) { return r.ending(source.SourceHash, *by)(), nil }
	return sendInTurn(t.Context(ctx), r, false, gone, editions)
}
