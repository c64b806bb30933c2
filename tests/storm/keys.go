package storm

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// defaultKeyClaims is enough for a key change to take several slices.
	defaultKeyClaims = 3000
	// The old key needs sources to share, and one page must hold all marks.
	fewestKeyClaims, mostKeyClaims = 100, 20_000
	// markEvery is how many of a successor's claims there are for each one on a question of its own.
	markEvery = 25
	// oldClaims is how many claims the old key has on the large question.
	oldClaims = 40
	mark      = "marks"
	// How often in a second a pair is looked at, during a change and between two.
	busyLooks, idleLooks = 30, 2
)

// pair is two signing keys that go through all stages. Most of the successor's claims are on one
// large question, which the old key answers too, on some of the same sources. The others are
// marks: small questions from the successor's first claim to its last, which one request lists.
type pair struct {
	old, successor ed25519.PrivateKey
	large, marks   int            // the successor's claims of each kind
	first          assertion.Hash // the successor's first claim
	filled         uint64         // the log index by which all these claims were stored
	late           atomic.Int64   // how many single claims were sent since
	story          story
}

// changeKeys takes up to so many pairs through their stages, one after the other.
func (b *bulk) changeKeys(ctx context.Context, count, claims int) error {
	for number, storming := 0, true; number < count && storming; number++ {
		p, err := b.fill(ctx, fmt.Sprint(bulkPrefix, "pair", number), claims)
		if err != nil {
			return err
		}
		if storming, err = b.advance(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

// fill makes a pair whose successor has so many claims, and stores them.
func (b *bulk) fill(ctx context.Context, name string, count int) (*pair, error) {
	old, oldErr := client.GenerateKey()
	successor, err := client.GenerateKey()
	if err := errors.Join(oldErr, err); err != nil {
		return nil, err
	}
	p := &pair{old: old, successor: successor, story: story{name: name}}
	claims := make([]*assertion.Assertion, count+oldClaims)
	for i := range claims {
		switch {
		case i >= count: // a later time makes it a claim of its own, and no co-signature
			claims[i], err = bulkClaim(name, predicate, (i-count)*p.large/oldClaims).At(1_700_000_001).Sign(old)
		case i%markEvery == 0 || i == count-1:
			claims[i], err = bulkClaim(fmt.Sprint(name, ":", p.marks), mark, 0).Sign(successor)
			p.marks++
		default:
			claims[i], err = bulkClaim(name, predicate, p.large).Sign(successor)
			p.large++
		}
		if err != nil {
			return nil, err
		}
	}
	sent := b.note(name, claims)
	for sent.acked < len(claims) {
		if err := b.send(ctx, sent, claims[:min(sent.acked+inSmallBatch, len(claims))], true); err != nil {
			return nil, err
		}
	}
	p.first, p.filled = sent.lines[0], sent.index
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pairs = append(b.pairs, p)
	return p, nil
}

// advance makes the changes of a pair, each just before a fault, while other clients keep
// looking at it. It reports whether the storm still goes on.
func (b *bulk) advance(ctx context.Context, p *pair) (storming bool, err error) {
	defer b.watch(ctx, p, idleLooks)()
	now := uint64(time.Now().Unix())
	for to := rotated; to <= lastStage; to++ {
		storming = b.toChange.wait(ctx)
		p.story.changes = append(p.story.changes, keyChange{begun: time.Now()})
		c, stop := &p.story.changes[to-1], b.watch(ctx, p, busyLooks)
		err := b.insist(ctx, fmt.Sprintf("take %s to the stage %v", p.story.name, to), func(ctx context.Context, n *node) error {
			c.tries++
			return p.change(ctx, n, to, now)
		})
		ended := time.Now()
		stop()
		if err != nil {
			return false, err
		}
		c.acked = ended
		for _, each := range p.probes() { // now a stale answer is most likely
			b.glance(ctx, p, each, false)
		}
	}
	return storming, nil
}

// change asks a node for the change that leads to a stage. Every try sends the same.
func (p *pair) change(ctx context.Context, n *node, to stage, timestamp uint64) (err error) {
	switch to {
	case rotated:
		succession := &assertion.Succession{Timestamp: timestamp}
		succession.Sign(p.old, p.successor)
		_, err = n.db.Succeed(ctx, succession)
	case retired:
		revocation := &assertion.Revocation{Timestamp: timestamp}
		revocation.Sign(p.old)
		_, err = n.db.RevokeOwnKey(ctx, revocation)
	default:
		_, err = n.db.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: assertion.AgentOf(p.successor), From: &p.first})
	}
	return err
}

// watch looks at a pair so many times a second, until stop is called.
func (b *bulk) watch(ctx context.Context, p *pair, often rate.Limit) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for probes, pace := p.probes(), rate.NewLimiter(often, 1); pace.Wait(ctx) == nil; {
			b.glance(ctx, p, probes[rand.IntN(len(probes))], rand.IntN(4) == 0)
		}
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// glance asks any node once, and does not mind if no answer comes.
func (b *bulk) glance(ctx context.Context, p *pair, with probe, local bool) {
	try, cancel := context.WithTimeout(ctx, tryTime)
	defer cancel()
	if err := p.look(try, b.load.anyNode(), with, local); refused(err) {
		b.load.fail("%w", err)
	}
}

// lookAtAll reads with every probe from a node that is well, and whose log reaches up to an
// index. A node that is restored from a backup may lag, as a local read does.
func (p *pair) lookAtAll(ctx context.Context, n *node, upTo uint64) error {
	if p.filled > upTo {
		return nil
	}
	var errs []error
	for _, each := range p.probes() {
		if !each.writes {
			errs = append(errs, p.look(ctx, n, each, upTo != math.MaxUint64))
		}
	}
	return errors.Join(errs...)
}

// look asks a node, and adds its answer to the story.
func (p *pair) look(ctx context.Context, n *node, with probe, local bool) error {
	s, want := sighting{node: n.Name, by: byLinearizableRead, begun: time.Now()}, client.Consistency{}
	switch {
	case with.writes:
		s.by = byWrite
	case local:
		s.by, want = byLocalRead, client.Consistency{Level: "local", MinIndex: p.filled}
	}
	got, err := with.ask(ctx, n.db, want)
	if err != nil {
		return fmt.Errorf("ask %s for the %s of %s: %w", n.Name, with.name, p.story.name, err)
	}
	s.ended, s.shows = time.Now(), fmt.Sprintf("%s: %s", with.name, got)
	for at, right := range with.right {
		s.fits[at] = right == got || right == anything
	}
	p.story.add(s)
	return nil
}

// probe is a request whose answer depends on the stage. It is a single request, so that its
// answer comes from one state.
type probe struct {
	name   string
	writes bool
	ask    request
	right  [lastStage + 1]string
}

// request sends the request of a probe, and returns the answer in a few words.
type request func(context.Context, *client.Client, client.Consistency) (string, error)

// Answers of probes.
const (
	anything  = ""
	isStored  = "stored"
	isRefused = "refused"
)

func voicesOf(voices, agents int) string {
	return fmt.Sprintf("%d voices of %d agents", voices, agents)
}

// probes ask in the different ways in which a node keeps its claims.
func (p *pair) probes() []probe {
	name, old := p.story.name, assertion.AgentOf(p.old)
	two, one, left, marks := voicesOf(p.large, 2), voicesOf(p.large, 1), voicesOf(oldClaims, 1), fmt.Sprint(p.marks)
	return []probe{
		{name: "large question", ask: voices(client.Query{Subject: name, Predicate: predicate}), right: [...]string{two, one, one, left}},
		{name: "large question by agents", ask: voices(client.Query{Subject: name, Predicate: predicate, AgentVoices: true}),
			right: [...]string{voicesOf(p.large+oldClaims, 2), one, one, left}},
		{name: "marks", ask: listed(client.Query{Subject: name + ":*", Predicate: mark}), right: [...]string{marks, marks, marks, "0"}},
		{name: "marks in the voice of the old key", ask: listed(client.Query{Subject: name + ":*", Predicate: mark, Agent: &old}),
			right: [...]string{"0", marks, marks, "0"}},
		{name: "claim of the old key", writes: true, ask: p.writing(name+":old", p.old), right: [...]string{isStored, isStored, isRefused, isRefused}},
		{name: "claim of the successor", writes: true, ask: p.writing(name+":late", p.successor), right: [...]string{isStored, isStored, isStored, isRefused}},
		// These claims arrive while the changes are made, and must be void like the others.
		{name: "late claims of the successor", ask: voices(client.Query{Subject: name + ":late", Predicate: predicate}),
			right: [...]string{anything, anything, anything, voicesOf(0, 0)}},
	}
}

// voices asks what stands behind the one value of a question.
func voices(q client.Query) request {
	return func(ctx context.Context, db *client.Client, want client.Consistency) (string, error) {
		q.Consistency = want
		answer, err := db.Skeptic(ctx, q)
		if err != nil {
			return "", err
		}
		agents := 0
		for _, value := range answer.Claims {
			agents += int(value.Keys)
		}
		return voicesOf(int(answer.Voices), agents), nil
	}
}

// listed asks how many claims a query selects.
func listed(q client.Query) request {
	return func(ctx context.Context, db *client.Client, want client.Consistency) (string, error) {
		q.Consistency, q.Limit = want, v1.MaxLimit
		answer, err := db.Query(ctx, q)
		if err != nil {
			return "", err
		}
		return fmt.Sprint(len(answer.Assertions)), nil
	}
}

// writing asks whether a key can store a new claim.
func (p *pair) writing(subject string, key ed25519.PrivateKey) request {
	return func(ctx context.Context, db *client.Client, _ client.Consistency) (string, error) {
		claim, err := bulkClaim(subject, predicate, int(p.late.Add(1))).Sign(key)
		if err == nil {
			_, err = db.Assert(ctx, claim)
		}
		if errors.Is(err, client.Code(v1.CodeSigningKeyRevoked)) {
			return isRefused, nil
		}
		return isStored, err
	}
}
