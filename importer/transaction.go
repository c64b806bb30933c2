package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
)

// ErrAborted is wrapped in the error of a transaction that failed before any of it took effect.
var ErrAborted = errors.New("nothing was changed")

// Transaction makes the editions of one or more files, and whatever else is written in its Context, one
// import. The cluster stages it, and Publish makes all of it count at once. It is not safe for concurrent use.
//
// Each file goes through Recall or Compare, and then through Stage. In the end the caller calls Publish or Abandon.
type Transaction struct {
	ID assertion.Hash
	// Job identifies the import job that runs the transaction, or is zero. The job becomes the owner of what is
	// published. Owned has the sources that it owns already, and is nil without a job. With a job, any other source
	// gets an edition even if its file is unchanged, to record the new owner.
	Job   assertion.Hash
	Owned map[assertion.Hash]bool
	// Progress, if set, hears how many records the cluster has published, and of how many.
	Progress func(stored, records uint64)

	node *client.Client
	keys signers
	// bases are the editions that must still be the current ones when the transaction is published, by source.
	bases     map[assertion.Hash]sourceBasis
	spellings stagedSpellings
	// pending is the last edition so far. It is nil until one is staged.
	pending *pendingEdition
	// unchanged is the first source that was compared and has an edition, for RepeatEdition. unchangedFile is its file.
	unchanged     *compare.Source
	unchangedFile string
	// begun says that the cluster may have a stage with the ID.
	begun bool
}

// sourceBasis is the edition that a source was compared with, which is zero if it had none.
type sourceBasis struct {
	name    string
	edition assertion.Hash
	// pinned says that a later comparison does not replace it.
	pinned bool
}

// Begin returns a Transaction whose editions are signed with the keys of a keyring. It sends nothing yet.
func Begin(node *client.Client, keyring *client.Keyring) *Transaction {
	return newTransaction(node, newFolder(keyring, node))
}

func newTransaction(node *client.Client, keys signers) *Transaction {
	return &Transaction{ID: assertion.NewStageID(), node: node, keys: keys, bases: map[assertion.Hash]sourceBasis{}, spellings: stagedSpellings{}}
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

// ComparedSources returns those for which Compared is true.
func (t *Transaction) ComparedSources() []assertion.Hash {
	return slices.SortedFunc(maps.Keys(t.bases), compareHashes)
}

func (t *Transaction) setBasis(source assertion.Hash, name string, edition assertion.Hash) {
	if !t.bases[source].pinned {
		t.bases[source] = sourceBasis{name: name, edition: edition}
	}
}

// recordBases records the editions that e was compared with. Publishing fails if one of them is no longer current.
func (t *Transaction) recordBases(e *Edition) {
	for i, s := range e.Sources {
		t.setBasis(s.Hash, s.Name, s.Basis)
		if t.unchanged != nil && t.unchanged.Hash == s.Hash { // it was compared again, and may have got another edition since
			t.unchanged = nil
		}
		if t.unchanged == nil && s.Latest != nil {
			t.unchanged, t.unchangedFile = &e.Sources[i], fileName(e.plan.Path)
		}
	}
}

// Pin records the edition that a source has now as the one that must still be current at publication, whichever a
// later comparison finds.
func (t *Transaction) Pin(ctx context.Context, name string) error {
	source := client.SourceHash(name)
	page, err := t.node.Imports(ctx, &source, "", 1)
	if err == nil && !t.bases[source].pinned {
		t.bases[source] = sourceBasis{name: name, edition: page.Edition, pinned: true}
	}
	return err
}

func (t *Transaction) basisList() (bases []assertion.Basis) {
	for _, source := range t.ComparedSources() {
		bases = append(bases, assertion.Basis{Source: source, Edition: t.bases[source].edition})
	}
	return bases
}

// Open opens the stage, and tells the cluster which editions were compared with so far. Any write in the
// Context would open it too, so this is only needed to learn early whether the API key may publish.
func (t *Transaction) Open(ctx context.Context) error {
	_, err := t.node.DecideStage(ctx, t.ID, v1.StageRequest{Action: v1.StageNote, Bases: t.basisList()})
	if _, refused := delivery.RefusalOf(err); !refused {
		t.begun = true
	}
	return err
}

// stepWriterFor returns a stepWriter for those steps of the transaction that list no new claims.
func (t *Transaction) stepWriterFor(file string) *stepWriter {
	return &stepWriter{Journal: Journal{ID: t.ID}, node: t.node, keys: t.keys, file: file, opened: time.Now()}
}

// beginEdition prepares for another edition, so the pending one is not the last and can be sent.
func (t *Transaction) beginEdition(ctx context.Context) error {
	if t.keys.signsRemotely() { // the steps will come without the id of the stage, and join it only if it is open
		if err := t.Open(ctx); err != nil {
			return err
		}
	}
	if t.pending == nil {
		return nil
	}
	name := t.pending.name
	if err := t.sendPending(ctx, false); err != nil {
		return fmt.Errorf("complete the earlier edition of the source %s: %w", table.Quote(name), err)
	}
	return nil
}

func (t *Transaction) sendPending(ctx context.Context, last bool) error {
	p := t.pending
	t.pending = nil
	return p.stepWriter.send(t.Context(ctx), append(p.before, p.sign(last)))
}

// RepeatEdition gives a transaction that has made no edition one that changes nothing, for the first of its
// sources that has an earlier one. Loads that change only aliases or descriptions are then listed as imports,
// overtake each other, and are undone in order too. It reports whether the transaction has an edition now.
func (t *Transaction) RepeatEdition(ctx context.Context) (bool, error) {
	if t.pending != nil || t.unchanged == nil {
		return t.pending != nil, nil
	}
	s := t.unchanged
	keys, err := t.keys.signersFor(ctx, []string{s.Name})
	if err != nil {
		return false, err
	}
	t.pending = &pendingEdition{stepWriter: t.stepWriterFor(t.unchangedFile), name: s.Name, by: keys[s.Name], step: assertion.ImportStep{
		Source: s.Hash, Action: assertion.ImportEdition, Timestamp: s.Latest.Timestamp, KeepsDates: s.Latest.KeepsDates, Position: s.Latest.Position,
	}}
	if parts, ok := stepsettings.Split(s.Settings); ok {
		t.pending.before = t.pending.stepWriter.signSettings(s.Hash, parts, keys[s.Name], true)
	}
	return true, nil
}

// Publish makes all that was staged count, and returns when it does. The cluster finishes that even if
// ctx ends. If nothing was staged, it does nothing.
func (t *Transaction) Publish(ctx context.Context) error {
	if t.pending != nil {
		if err := t.sendPending(ctx, true); err != nil {
			return t.Abandon(ctx, err)
		}
	}
	if !t.begun || t.keys.signsRemotely() { // in which case the last step publishes
		return nil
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
			ErrAborted, table.Quote(t.bases[got.Overtaking].name))
	case got.State == v1.StageKeyRevoked:
		return fmt.Errorf("%w: one of the signing keys was revoked meanwhile; sign with its successor", ErrAborted)
	case got.State != v1.StagePublished:
		return fmt.Errorf("%w: what was staged has been discarded, by an erasure, an undo or a long pause; run the command again", ErrAborted)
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
		return fmt.Errorf("%w; publishing had begun, so the cluster finishes it (stemectl source imports undo %s takes it back)", cause, t.ID.Short())
	case "":
		return fmt.Errorf("%w; either all of it counts or none, and stemectl source imports shows which", cause)
	}
	return fmt.Errorf("%w: %w", ErrAborted, cause)
}
