package restate

import (
	"crypto/rand"
	"encoding/hex"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// When says which responses make Store sign again.
type When int

const (
	// Never is for a dated claim, which keeps its hash.
	Never When = iota
	// IfOutdated is for an undated claim, which is its author's last word.
	IfOutdated
)

// maxTries allows for a withdrawn claim, and then for a faster clock that the first response did not mention.
const maxTries = 3

// Store signs a claim and calls send, which must store it. It changes the claim before each further try.
func Store(claim *assertion.Assertion, when When, keys []assertion.PrivateKey, send func() (*v1.AssertResponse, error)) (*v1.AssertResponse, error) {
	for try := 1; ; try++ {
		for _, key := range keys {
			claim.Sign(key, uint64(time.Now().Unix()))
		}
		stored, err := send()
		if err != nil {
			return nil, err
		}
		if try == maxTries || !when.applies(stored) {
			return stored, nil
		}

		claim.Signatures = nil
		if stored.WhyNot != nil {
			claim.Timestamp = max(claim.Timestamp, stored.WhyNot.WinsAt)
		}
		if err := claim.MarkEvent(newEvent()); err != nil {
			return nil, err
		}
	}
}

func (when When) applies(stored *v1.AssertResponse) bool {
	why := stored.WhyNot
	withdrawn := stored.Hint != "" || why != nil && why.Reason == v1.ReasonRetracted
	outdated := why != nil && why.WinsAt > 0

	return when == IfOutdated && (withdrawn || outdated)
}

func newEvent() string {
	var id [8]byte
	_, _ = rand.Read(id[:]) // it never fails
	return hex.EncodeToString(id[:])
}
