package scalebench

import (
	"context"
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	// inTriple is how many claims a small question has: two of the successor, and one of the old key.
	inTriple = 3
	// oneLargeIn is how many triples there are for each one that is on the large question.
	oneLargeIn = 10
	// fewestKeyClaims are enough for the large question and for some small ones.
	fewestKeyClaims = inTriple * oneLargeIn
	// importers is how many requests of the import are under way: one is signed while one is stored.
	importers = 2
	// checkedQuestions is how many small questions each node is asked after each phase, at most.
	checkedQuestions = 500
	largeSubject     = "Keys:large"
)

// KeysCommand declares the flags of `bench keys`. It fails if a goal is missed.
func KeysCommand(flags *flag.FlagSet) harness.Run {
	return phasesCommand(flags, fewestKeyClaims, (*phasedRun).measureKeys)
}

// measureKeys measures what a rotation and a revocation do to a cluster, compared with the
// import of the claims that they concern.
func (r *phasedRun) measureKeys(ctx context.Context) error {
	k := newKeyed(r.claims / inTriple)
	r.say("%d claims, %d of them from one key", k.triples*inTriple, k.triples*(inTriple-1))

	var phases []phase
	for _, step := range []struct {
		name string
		do   func(context.Context, *client.Client) error
		want backing
	}{
		{"import", k.store, backing{voices: inTriple, agents: 2}},
		{"rotation", k.rotate, backing{voices: inTriple, agents: 1}},
		{"revocation", k.revoke, backing{voices: 1, agents: 1}},
	} {
		p, err := r.measurePhase(ctx, step.name, func(ctx context.Context) error {
			if err := step.do(ctx, r.db); err != nil {
				return err
			}
			return r.verify(ctx, k.expected(step.want, 1)) // the work has not ended until every node shows it
		}, k.expected(step.want, checkedQuestions))
		if err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		phases = append(phases, p)
	}

	r.judgeGaps(phases[0], phases[1:])
	r.judgeCosts(phases[0], phases[1:])
	return k.refused(ctx, r.db)
}

// keyed makes the claims of two keys by their number. They come in triples, which state one value
// on three sources. A triple has a question of its own, or is on the one large question.
type keyed struct {
	old, successor ed25519.PrivateKey
	triples        int
}

func newKeyed(triples int) keyed {
	return keyed{old: claimtest.Key("old"), successor: claimtest.Key("successor"), triples: triples}
}

func subjectOfTriple(triple int) string {
	if triple%oneLargeIn == 0 {
		return largeSubject
	}
	return fmt.Sprint("Keys:", triple)
}

func (k keyed) signed(i int) (*assertion.Assertion, error) {
	key, subject, source := k.successor, subjectOfTriple(i/inTriple), i%inTriple
	if source == inTriple-1 {
		key = k.old
	}
	if subject == largeSubject {
		source = i
	}
	return client.NewClaim(subject, phasePredicate, assertion.Number(1)).Source(fmt.Sprint("source ", source), assertion.Observational).At(1_700_000_000).Sign(key)
}

// store imports all claims. The first is stored alone, because the revocation begins with it.
func (k keyed) store(ctx context.Context, db *client.Client) error {
	if err := k.send(ctx, db, 0, 1); err != nil {
		return err
	}
	const size = v1.MaxBatchClaims
	claims := k.triples * inTriple
	load := loadtest.Load{Workers: importers, Count: uint64((claims - 1 + size - 1) / size), Do: func(ctx context.Context, _ int, request uint64) error {
		first := 1 + int(request)*size
		return k.send(ctx, db, first, min(size, claims-first))
	}}
	_, err := harness.Measure(ctx, load, size)
	return err
}

// send stores one batch, which begins with claim first.
func (k keyed) send(ctx context.Context, db *client.Client, first, size int) (err error) {
	claims := make([]*assertion.Assertion, size)
	for i := range claims {
		claims[i], err = k.signed(first + i)
		if err != nil {
			return err
		}
	}

	answer, err := db.AssertBatch(ctx, claims)
	if err != nil {
		return err
	}
	return harness.CheckBatch(answer, size)
}

// rotate makes the key with most of the claims the successor of the other.
func (k keyed) rotate(ctx context.Context, db *client.Client) error {
	succession := &assertion.Succession{Timestamp: uint64(time.Now().Unix())}
	succession.Sign(k.old, k.successor)
	if _, err := db.Succeed(ctx, succession); err != nil {
		return err
	}
	return db.AwaitRecount(ctx, nil)
}

// revoke voids all claims of the successor.
func (k keyed) revoke(ctx context.Context, db *client.Client) error {
	first, err := k.signed(0)
	if err != nil {
		return err
	}
	_, err = db.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: assertion.AgentOf(k.successor), From: new(first.ContentHash())})
	if err != nil {
		return err
	}
	return db.AwaitRecount(ctx, nil)
}

// refused makes sure that the successor can no longer write.
func (k keyed) refused(ctx context.Context, db *client.Client) error {
	claim, err := k.signed(k.triples * inTriple)
	if err != nil {
		return err
	}
	_, err = db.Assert(ctx, claim)
	switch {
	case err == nil:
		return errors.New("WRONG: the revoked key has stored a claim")
	case errors.Is(err, client.Code(v1.CodeSigningKeyRevoked)):
		return nil
	}
	return fmt.Errorf("write with the revoked key: %w", err)
}

// expected returns what the large question and up to so many small ones must show, if each
// triple counts as given. The small ones are spread evenly from the last to the first.
func (k keyed) expected(each backing, small int) map[string]backing {
	onLarge := uint64((k.triples + oneLargeIn - 1) / oneLargeIn)
	want := map[string]backing{largeSubject: {voices: onLarge * each.voices, agents: each.agents}}
	for i := range small {
		triple := (k.triples - 1) * (small - i) / small
		if subjectOfTriple(triple) == largeSubject {
			triple = max(triple-1, 1)
		}
		want[subjectOfTriple(triple)] = each
	}
	return want
}
