package clusterbench

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	predicate = "value"
	// few is how many claims the question has that the one with many is compared
	// with.
	few = 1000
	// differentValues is how many values each of these two questions has.
	differentValues = 16
	// onSubject is how many claims every other subject has.
	onSubject = 100
	// inRequest is how many claims a request of store has.
	inRequest = 250
)

// source makes claims by their number: the first on the question with many, then
// those on the one with few, the others on ever new subjects.
type source struct {
	keys       []ed25519.PrivateKey
	hot        int
	valueBytes int
	sent       atomic.Int64 // bytes of the claims' JSON
}

func newSource(c *config) (*source, error) {
	s := &source{hot: c.hot, valueBytes: c.valueBytes}
	for range 64 {
		key, err := client.GenerateKey()
		if err != nil {
			return nil, err
		}
		s.keys = append(s.keys, key)
	}
	return s, nil
}

// The subjects of the two questions.
const (
	hotSubject = "Stored:many"
	fewSubject = "Stored:few"
)

func (s *source) claim(i int) *client.ClaimBuilder {
	subject, value := hotSubject, assertion.Number(float64(i%differentValues))
	switch {
	case i >= s.hot+few:
		subject, value = fmt.Sprint("Stored:", i/onSubject), assertion.Text(loadtest.Prose(uint64(i), s.valueBytes))
	case i >= s.hot:
		subject = fewSubject
	}
	return client.NewClaim(subject, predicate, value).
		Source(fmt.Sprint("source ", i), assertion.Observational).At(1_700_000_000 + uint64(i/inRequest))
}

// signed is claim i, signed by one of the keys.
func (s *source) signed(i int) (*assertion.Assertion, error) {
	return s.claim(i).Sign(s.keys[i%len(s.keys)])
}

// hash is the content hash of claim i.
func (s *source) hash(i int) (assertion.Hash, error) {
	claim, err := s.claim(i).Build()
	if err != nil {
		return assertion.Hash{}, err
	}
	return claim.ContentHash(), nil
}

// store stores so many claims from first on through all nodes, in requests of a size. The rate
// is in claims a second; 0 is as fast as possible.
func (s *source) store(ctx context.Context, n *nodes, first, claims, size int, rate float64) error {
	var dbs []*client.Client
	for i := range n.Nodes {
		db, err := client.New(n.URLs(), client.StartAt(i))
		if err != nil {
			return err
		}
		defer db.Close()
		dbs = append(dbs, db)
	}
	load := loadtest.Load{Workers: clients, Rate: rate / float64(size), Count: uint64((claims + size - 1) / size), Do: func(ctx context.Context, worker int, k uint64) error {
		sent, err := send(ctx, dbs[worker%len(dbs)], s.signed, first+int(k)*size, min(size, claims-int(k)*size))
		s.sent.Add(int64(sent))
		return err
	}}
	m, err := harness.Measure(ctx, load, size)
	if err != nil {
		return err
	}
	if sent := int(m.Operations) * size; sent < claims { // an open loop that falls behind gives up
		return s.store(ctx, n, first+sent, claims-sent, size, 0)
	}
	return nil
}

// send sends one request, which starts with claim first, and returns its bytes.
func send(ctx context.Context, db *client.Client, signed func(int) (*assertion.Assertion, error), first, size int) (int, error) {
	var body bytes.Buffer
	for i := first; i < first+size; i++ {
		claim, err := signed(i)
		if err != nil {
			return 0, err
		}
		line, err := json.Marshal(claim)
		if err != nil {
			return 0, err
		}
		body.Write(append(line, '\n'))
	}
	answer, err := db.AssertNDJSON(ctx, body.Bytes())
	if err != nil {
		return 0, err
	}
	if err := harness.CheckBatch(answer, size); err != nil {
		return 0, fmt.Errorf("the claims from %d on: %w", first, err)
	}
	return body.Len(), nil
}
