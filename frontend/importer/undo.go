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
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// MinIDDigits is how many digits of an import's id Find needs.
const MinIDDigits = 8

// ErrNoImport means that no import has an id.
var ErrNoImport = errors.New("no such import")

// Find returns the import whose id begins with some digits.
func Find(ctx context.Context, node *client.Client, digits string) (found *v1.Import, err error) {
	ambiguous := false
	err = eachImport(ctx, node, nil, func(made *v1.Import) bool {
		if strings.HasPrefix(made.ID.String(), strings.ToLower(digits)) {
			found, ambiguous = made, found != nil
		}
		return !ambiguous
	})
	switch {
	case err != nil:
		return nil, err
	case ambiguous:
		return nil, fmt.Errorf("the ids of several imports begin with %s: give more digits", table.Quote(digits))
	case found == nil:
		return nil, fmt.Errorf("%w: %s; stemectl imports lists them", ErrNoImport, table.Quote(digits))
	}
	return found, nil
}

// ErrNotUndone means that an undo was not begun.
var ErrNotUndone = errors.New("nothing was undone")

// ErrKeyMissing comes with ErrNotUndone if the import was signed with other keys.
var ErrKeyMissing = errors.New("the keyring lacks the signing key")

// Undone counts the claims of an import that Undo has taken out of the answers and brought back.
type Undone struct {
	Removed  int `json:"removed"`
	Restored int `json:"restored"`
}

// Undo removes what an import added, and restores what it withdrew. It signs with the import's own
// keys, or with a new key if asAdmin is set, which needs no keyring. If it is interrupted, running it
// again completes it.
func Undo(ctx context.Context, node *client.Client, id assertion.Hash, keys *client.Keyring, asAdmin bool) (Undone, error) {
	return undo(ctx, node, id, newFolder(keys), asAdmin)
}

func undo(ctx context.Context, node *client.Client, id assertion.Hash, keys holder, asAdmin bool) (out Undone, err error) {
	steps, err := standingSteps(ctx, node, id)
	if err != nil {
		return out, err
	}
	keyOf, err := undoKeys(keys, asAdmin)
	if err != nil {
		return out, err
	}
	// Editions go last, so that an interrupted undo is still the newest of its sources.
	var added, editions []assertion.ImportStep
	checked, heirsOf := map[assertion.Hash]bool{}, map[assertion.AgentID][]assertion.AgentID{}
	for _, step := range steps {
		if heirsOf[step.agent] == nil {
			if heirsOf[step.agent], err = heirs(ctx, node, step.agent); err != nil {
				return Undone{}, err
			}
		}
		by, err := keyOf(heirsOf[step.agent])
		if err == nil && !checked[step.source] {
			checked[step.source], err = true, noLaterEdition(ctx, node, id, step.source, heirsOf[step.agent])
		}
		if err != nil {
			return Undone{}, err
		}
		undo := by.step(assertion.ImportStep{Import: id, Source: step.source, Action: assertion.ImportUndo, Hashes: []assertion.Hash{step.hash}, Timestamp: uint64(time.Now().Unix())})
		if step.edition {
			editions, out.Restored = append(editions, undo), out.Restored+step.claims
		} else {
			added, out.Removed = append(added, undo), out.Removed+step.claims
		}
	}
	// An undo is small, but the node has to go through all the claims of the step that it names.
	for _, all := range [][]assertion.ImportStep{added, editions} {
		for n, perRequest := 0, max(len(all)*assertion.MaxStepClaims/(out.Removed+out.Restored+1), 1); n < len(all); n += perRequest {
			if err := sendSteps(ctx, keys, node, all[n:min(n+perRequest, len(all))], asAdmin); err != nil {
				return Undone{}, fmt.Errorf("%w (undoing it again does the rest)", err)
			}
		}
	}
	return out, nil
}

// standingStep is a step that can be undone, with the number of claims that this would turn.
type standingStep struct {
	hash, source assertion.Hash
	agent        assertion.AgentID
	edition      bool
	claims       int
}

func standingSteps(ctx context.Context, node *client.Client, id assertion.Hash) (standing []standingStep, _ error) {
	var all []standingStep
	gone, undone := map[assertion.Hash]int{}, map[assertion.Hash]bool{}
	for step, err := range node.ImportSteps(ctx, id) {
		if err != nil {
			return nil, err
		}
		one := standingStep{hash: step.Hash, source: step.Source, agent: step.AgentID, claims: len(step.Hashes)}
		switch step.Action {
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
			standing = append(standing, step)
		}
	}
	return standing, nil
}

// heirs returns a key and its successors, in that order.
func heirs(ctx context.Context, node *client.Client, agent assertion.AgentID) ([]assertion.AgentID, error) {
	keys, err := node.SigningKeys(ctx, &agent, client.Consistency{})
	if _, refused := refusalOf(err); refused { // the node is too old to tell
		err = nil
	}
	line := []assertion.AgentID{agent}
	for _, key := range keys {
		if key.Predecessor != nil && key.Predecessor.AgentID == line[len(line)-1] {
			line = append(line, key.AgentID)
		}
	}
	return line, err
}

// undoKeys returns a function that gives the key with which to undo a step: the newest at hand of
// its signer's heirs, since the older ones may be revoked.
func undoKeys(keys holder, asAdmin bool) (func(heirs []assertion.AgentID) (*signer, error), error) {
	if asAdmin {
		key, err := client.GenerateKey()
		return func([]assertion.AgentID) (*signer, error) { return new(signerOf(key)), nil }, err
	}
	return func(heirs []assertion.AgentID) (*signer, error) {
		for _, agent := range slices.Backward(heirs) {
			if by, err := keys.byAgent(agent); by != nil || err != nil {
				return by, err
			}
		}
		return nil, fmt.Errorf("%w: %w %.12s, which made the import; use the keyring of the import, or have an administrator add --as-admin",
			ErrNotUndone, ErrKeyMissing, heirs[0].String())
	}, nil
}

// LaterEditionError comes with ErrNotUndone if another import has to be undone first.
type LaterEditionError struct{ Later *v1.Import }

func (e *LaterEditionError) Error() string {
	return fmt.Sprintf("a later edition of the source %s rests on this import; undo that first: stemectl imports undo %.12s",
		table.Quote(e.Later.Sources[0].Name), e.Later.ID.String())
}

// noLaterEdition asks in advance what the node would refuse, so that an import of several sources is
// not undone in part.
func noLaterEdition(ctx context.Context, node *client.Client, id, source assertion.Hash, heirs []assertion.AgentID) error {
	var later *v1.Import
	rests := false // the editions of another signer do so only if it has taken the source over
	err := eachImport(ctx, node, &source, func(made *v1.Import) bool {
		if e := made.Sources[0].Edition; made.ID != id && made.State != v1.ImportUndone && e != nil {
			later, rests = cmp.Or(later, made), slices.Contains(heirs, e.AgentID) || e.Authority != ""
		}
		return made.ID != id && !rests
	})
	if rests {
		return fmt.Errorf("%w: %w", ErrNotUndone, &LaterEditionError{later})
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
		if signer := step.AgentID; step.Action == assertion.ImportAdded || step.Action == assertion.ImportRestored {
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
		for i := range page.Claims { // a step can list anything, so only its signer's claims count
			if c := &page.Claims[i]; signerOf[c.Hash] != nil && c.Signed().HasSigner(*signerOf[c.Hash]) {
				waiting = append(waiting, c.Hash)
			}
		}
		cursor = page.NextCursor
	}
	return waiting, nil
}
