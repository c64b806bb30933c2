package webhook

import (
	"crypto/sha256"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Post is the body of a post: a *Change or an *Erasure.
type Post interface {
	// key is the Idempotency-Key, which is the same in every attempt and every run.
	key() string
}

// Change says that an answer has changed.
type Change struct {
	v1.ResolutionChange
	// At is when it was committed, or when a period began or ended, in unix seconds.
	At uint64 `json:"at"`
	// Text says it in a line, which is what chat services show.
	Text string `json:"text"`
	// Claims are those that After quotes, so that a receiver can follow an Erasure.
	Claims []assertion.Hash `json:"claims,omitempty"`
	// AfterErasure is the id of the erasure that has left this answer, which may be the same as before.
	AfterErasure string `json:"after_erasure,omitempty"`

	// stepIndex tells apart the changes of one second, while the relay goes by log indexes.
	stepIndex uint64
}

func (c *Change) key() string {
	if c.AfterErasure != "" {
		return keyOf(fmt.Sprintf("left by %s %q %q %q", c.Position, c.Subject, c.Predicate, c.Lens))
	}
	if c.stepIndex != 0 {
		return keyOf(fmt.Sprintf("up to %d at %d %q %q %q", c.stepIndex, c.At, c.Subject, c.Predicate, c.Lens))
	}
	return keyOf(fmt.Sprintf("%d %q %q %q", c.At, c.Subject, c.Predicate, c.Lens))
}

// Erasure tells a receiver what to delete. It has neither names nor values.
type Erasure struct {
	Erasure  *v1.ErasureEvent `json:"erasure"`
	Position string           `json:"position"`
	At       uint64           `json:"at"`
	Text     string           `json:"text"`
}

func (e *Erasure) key() string {
	return keyOf(fmt.Sprintf("erasure %q %s", e.Erasure.ID, e.Position))
}

func keyOf(identity string) string {
	sum := sha256.Sum256([]byte(identity))
	return fmt.Sprintf("%x", sum[:16])
}
