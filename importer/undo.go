package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

// MinIDDigits is how many digits of an import's id Find needs.
const MinIDDigits = 8

// ErrNoImport means that no import has an id.
var ErrNoImport = errors.New("no such import")

// Find returns the import whose id begins with some digits.
func Find(ctx context.Context, node *client.Client, digits string) (found *v1.Import, err error) {
	ambiguous := false
	_, err = basis.EachImport(ctx, node, nil, func(made *v1.Import) (bool, error) {
		if strings.HasPrefix(made.ID.String(), strings.ToLower(digits)) {
			found, ambiguous = made, found != nil
		}
		return !ambiguous, nil
	})
	switch {
	case err != nil:
		return nil, err
	case ambiguous:
		return nil, fmt.Errorf("the ids of several imports begin with %s: give more digits", table.Quote(digits))
	case found == nil:
		return nil, fmt.Errorf("%w: %s; stemectl source imports lists them", ErrNoImport, table.Quote(digits))
	}
	return found, nil
}

// ErrNotUndone means that an undo was not begun.
var ErrNotUndone = errors.New("nothing was undone")

// ErrKeyMissing comes with ErrNotUndone if the import was signed with other keys.
var ErrKeyMissing = errors.New("the keyring lacks the signing key")

// Undone says what Undo has done.
type Undone struct {
	// Removed and Restored count the claims that it has taken out of the answers and brought back.
	Removed  int `json:"removed"`
	Restored int `json:"restored"`
	// Aliases and Descriptions count those that are again as they were before a load.
	Aliases      int `json:"aliases,omitempty"`
	Descriptions int `json:"descriptions,omitempty"`
	// Kept names those that stay, because somebody has changed them since.
	Kept []string `json:"kept,omitempty"`
	// Warnings tell of the names that a restored description shares with another one.
	Warnings []string `json:"warnings,omitempty"`
	// Reopened counts the answers on pairs that were withdrawn, because their ids name the earlier things again.
	Reopened int `json:"reopened_pairs,omitempty"`
	// Discarded says that the import was only staged, so that nothing of it ever counted.
	Discarded bool `json:"discarded,omitempty"`
	// Unsure says that the cluster has no notes of which claims the import sent, as with a client of
	// version 0.3. If the import was interrupted, its steps may then lack the last ones.
	Unsure bool `json:"-"`
	// Begun comes with an error, and says that the undo may take effect all the same.
	Begun bool `json:"-"`
}

// Undo removes what an import added, and restores what it withdrew or changed. It signs with the import's
// own keys, or with a new key if asAdmin is set, which needs no keyring. All of it takes effect at once.
func Undo(ctx context.Context, node *client.Client, id assertion.Hash, keys *client.Keyring, asAdmin bool) (Undone, error) {
	return undo(ctx, node, id, newFolder(keys, node), asAdmin)
}

// undoing is one undo while it is planned.
type undoing struct {
	node *client.Client
	id   assertion.Hash
	keys signers
	// admin is nil unless an administrator's new key signs.
	admin *signer
	// successors has each signer of the import, followed by its successors.
	successors map[assertion.AgentID][]assertion.AgentID
	// steps are those that are not undone yet, and listed the claims that any step has added.
	steps  []undoableStep
	listed map[assertion.Hash]bool
	// since has the log index at which the import began on each source.
	since map[assertion.Hash]uint64
	// unrecorded are those of the steps that are not stored yet, and names a load's aliases and descriptions.
	unrecorded []assertion.ImportStep
	names      []v1.ImportRecord
	// noted says that the cluster has notes of the import beside its steps.
	noted bool
}

func undo(ctx context.Context, node *client.Client, id assertion.Hash, keys signers, asAdmin bool) (out Undone, err error) {
	u := &undoing{node: node, id: id, keys: keys, successors: map[assertion.AgentID][]assertion.AgentID{}, listed: map[assertion.Hash]bool{}, since: map[assertion.Hash]uint64{}}
	if asAdmin {
		key, err := client.GenerateKey()
		if err != nil {
			return out, err
		}
		u.admin = new(signerOf(key))
	}
	if _, err := readState(ctx, node, assertion.Hash{}); err != nil {
		return out, err
	}
	out.Discarded, err = u.discard(ctx)
	if err != nil || out.Discarded {
		return out, err
	}
	missing := u.readSteps(ctx)
	if missing == nil || errors.Is(missing, client.Code(v1.CodeNotFound)) {
		if err := u.readRecords(ctx); err != nil {
			return out, err
		}
	}
	if len(u.steps) == 0 {
		return out, missing
	}
	out.Unsure = !u.noted
	t := newTransaction(node, keys)
	undos, err := u.sign(ctx, t, &out)
	if err != nil {
		return Undone{}, err
	}
	if err := u.checkSchemas(ctx); err != nil {
		return Undone{}, fmt.Errorf("%w: %w", ErrNotUndone, err)
	}
	if err := sendSteps(ctx, keys, node, u.unrecorded, asAdmin); err != nil {
		return Undone{}, err
	}
	if err := u.send(ctx, t, undos, &out); err != nil {
		return Undone{Begun: true}, err
	}
	return out, nil
}

// sign makes the undo of each step, once it is known that no later edition rests on it. Editions go last,
// so that an interrupted undo is still the newest of its sources.
func (u *undoing) sign(ctx context.Context, t *Transaction, out *Undone) ([]assertion.ImportStep, error) {
	var added, editions []assertion.ImportStep
	checked := map[assertion.Hash]bool{}
	for _, step := range u.steps {
		by, err := u.signer(ctx, step.agent, step.source)
		if err == nil && !checked[step.source] {
			checked[step.source], err = true, u.noLaterEdition(ctx, t, step.source, u.successors[step.agent])
		}
		if err != nil {
			return nil, err
		}
		undo := by.step(assertion.ImportStep{Import: u.id, Source: step.source, Action: assertion.ImportUndo, Hashes: []assertion.Hash{step.hash}, Timestamp: uint64(time.Now().Unix())})
		if step.edition {
			editions, out.Restored = append(editions, undo), out.Restored+step.claims
		} else {
			added, out.Removed = append(added, undo), out.Removed+step.claims
		}
	}
	return append(added, editions...), nil
}

// send stages the undos together with the earlier aliases and descriptions, and publishes them.
func (u *undoing) send(ctx context.Context, t *Transaction, undos []assertion.ImportStep, out *Undone) error {
	if u.keys.signsRemotely() { // the steps will come without a stage, and the node publishes those of one request together
		if err := u.sendInRequests(ctx, undos, v1.MaxImportSteps); err != nil {
			return fmt.Errorf("%w (undoing it again does the rest)", err)
		}
		return nil
	}
	// An undo is small, but the node has to read the step that it names, so a request covers a bounded number of claims.
	perRequest := max(len(undos)*assertion.MaxStepClaims/(out.Removed+out.Restored+1), 1)
	err := u.sendInRequests(t.Context(ctx), undos, perRequest)
	if err == nil {
		err = u.restoreNames(t.Context(ctx), out)
	}
	if err != nil {
		return t.Abandon(ctx, err)
	}
	return t.Publish(ctx)
}

func (u *undoing) sendInRequests(ctx context.Context, undos []assertion.ImportStep, perRequest int) error {
	for some := range slices.Chunk(undos, perRequest) {
		if err := sendSteps(ctx, u.keys, u.node, some, u.admin != nil); err != nil {
			return err
		}
	}
	return nil
}

// undoableStep is a step that can be undone, with the number of claims that undoing it would remove or restore.
type undoableStep struct {
	hash, source assertion.Hash
	agent        assertion.AgentID
	edition      bool
	claims       int
}

func (u *undoing) readSteps(ctx context.Context) error {
	var all []undoableStep
	gone, undone := map[assertion.Hash]int{}, map[assertion.Hash]bool{}
	for step, err := range u.node.ImportSteps(ctx, u.id) {
		if err != nil {
			return err
		}
		u.since[step.Source] = cmp.Or(u.since[step.Source], step.LogIndex)
		one := undoableStep{hash: step.Hash, source: step.Source, agent: step.AgentID, claims: len(step.Hashes)}
		switch step.Action {
		case assertion.ImportAdded:
			for _, h := range step.Hashes {
				u.listed[h] = true
			}
		case assertion.ImportRepeated:
			one.claims = 0
		case assertion.ImportGone:
			gone[step.Hash] = len(step.Hashes)
			continue
		case assertion.ImportUndo:
			undone[step.Hashes[0]] = true
			continue
		case assertion.ImportEdition:
			one.edition, one.claims = true, 0
			for _, h := range step.Hashes {
				one.claims += gone[h]
			}
		}
		all = append(all, one)
	}
	for _, step := range all {
		if !undone[step.hash] {
			u.steps = append(u.steps, step)
		}
	}
	return nil
}

// withSuccessors returns a key and its successors, in that order.
func withSuccessors(ctx context.Context, node *client.Client, agent assertion.AgentID) ([]assertion.AgentID, error) {
	keys, err := node.SigningKeys(ctx, &agent, client.Consistency{})
	chain := []assertion.AgentID{agent}
	for _, key := range keys {
		if key.Predecessor != nil && key.Predecessor.AgentID == chain[len(chain)-1] {
			chain = append(chain, key.AgentID)
		}
	}
	return chain, err
}

// signer returns the key with which to undo a step of an agent on a source.
func (u *undoing) signer(ctx context.Context, agent assertion.AgentID, source assertion.Hash) (by *signer, err error) {
	if u.successors[agent] == nil {
		u.successors[agent], err = withSuccessors(ctx, u.node, agent)
		if err != nil {
			return nil, err
		}
	}

	if u.admin != nil {
		return u.admin, nil
	}

	by, err = newestAtHand(u.keys, u.successors[agent], source)
	if errors.Is(err, ErrKeyMissing) {
		return nil, fmt.Errorf("%w: %w, which made the import; use the keyring of the import, or put that key into STEMEDB_SIGNING_KEY, or have an administrator add --as-admin", ErrNotUndone, err)
	}
	return by, err
}

// newestAtHand returns the newest key at hand of a key and its successors, since the older ones may be revoked.
func newestAtHand(keys signers, successors []assertion.AgentID, source assertion.Hash) (*signer, error) {
	for _, agent := range slices.Backward(successors) {
		if by, err := keys.byAgent(agent, source); by != nil || err != nil {
			return by, err
		}
	}
	return nil, fmt.Errorf("%w %.12s", ErrKeyMissing, successors[0].String())
}

// LaterEditionError comes with ErrNotUndone if another import has to be undone first.
type LaterEditionError struct{ Later *v1.Import }

func (e *LaterEditionError) Error() string {
	return fmt.Sprintf("a later edition of the source %s rests on this import; undo that first: stemectl source imports undo %.12s",
		table.Quote(e.Later.Sources[0].Name), e.Later.ID.String())
}

// noLaterEdition asks in advance what the node would refuse, so that an import of several sources is
// not undone in part. It tells the transaction the current edition of the source.
func (u *undoing) noLaterEdition(ctx context.Context, t *Transaction, source assertion.Hash, successors []assertion.AgentID) error {
	var newest *v1.Import
	rests := false
	current, err := basis.EachImport(ctx, u.node, &source, func(made *v1.Import) (bool, error) {
		e := made.Sources[0].Edition
		if made.State == v1.ImportUndone || e == nil {
			return true, nil
		}
		newest = cmp.Or(newest, made)
		later := made.ID != u.id && e.LogIndex > u.since[source]
		// The edition of another signer rests on the import only if an administrator has taken the source over.
		rests = later && (slices.Contains(successors, e.AgentID) || e.Authority != "")
		return later && !rests, nil
	})
	switch {
	case rests:
		return fmt.Errorf("%w: %w", ErrNotUndone, &LaterEditionError{newest})
	case newest == nil:
		t.setBasis(source, source.Short(), current)
	default:
		t.setBasis(source, newest.Sources[0].Name, current)
	}
	return err
}

// Quarantined returns the claims of an import that wait for a review.
func Quarantined(ctx context.Context, node *client.Client, id assertion.Hash) (waiting []assertion.Hash, _ error) {
	signerOf := map[assertion.Hash]*assertion.AgentID{}
	for step, err := range node.ImportSteps(ctx, id) {
		if err != nil {
			return nil, err
		}
		signer := step.AgentID
		if step.Action == assertion.ImportAdded || step.Action == assertion.ImportRestored {
			for _, h := range step.Hashes {
				signerOf[h] = &signer
			}
		}
	}
	for cursor, more := "", true; more; more = cursor != "" {
		page, err := node.Quarantine(ctx, assertion.ReviewPending, cursor, v1.MaxLimit)
		if err != nil {
			return nil, err
		}
		for i := range page.Claims { // a step can list any hash, so only the claims of its own signer count
			if c := &page.Claims[i]; signerOf[c.Hash] != nil && c.Signed().HasSigner(*signerOf[c.Hash]) {
				waiting = append(waiting, c.Hash)
			}
		}
		cursor = page.NextCursor
	}
	return waiting, nil
}
