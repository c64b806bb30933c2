package delivery

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	minRequestBytes   = 2 << 10
	firstRequestBytes = 16 << 10
	maxRequestBytes   = 1 << 20
	// targetLatency leaves a wide margin to the 30 s in which a node wants a whole request.
	targetLatency = 4 * time.Second
	// Requests shrink only beyond slowLatency: smaller ones do not help against a rate limit.
	slowLatency = 10 * time.Second
	// giveUpAfter is when a request is cut into smaller ones instead of repeated as it is.
	giveUpAfter = 45 * time.Second
)

// Pacer sizes requests to the line, like TCP's slow start: they begin small, grow
// while answers come quickly, and shrink when they do not. It is safe for
// concurrent use.
type Pacer struct {
	to    *holdingBack
	bytes atomic.Int64
}

// NewPacer returns one that begins with small requests.
func NewPacer(to Sender) *Pacer {
	p := &Pacer{to: &holdingBack{to: to}}
	p.setBudget(firstRequestBytes)
	return p
}

// Budget is the size that a request should have at present.
func (p *Pacer) Budget() int { return int(p.bytes.Load()) }

func (p *Pacer) setBudget(bytes int) {
	p.bytes.Store(int64(min(max(bytes, minRequestBytes), maxRequestBytes)))
}

// WireSize estimates the JSON of a signed claim.
func WireSize(a *assertion.Assertion) int {
	const fixedFields, vectorComponent = 500, 12
	return fixedFields + len(a.Subject) + len(a.Predicate) + len(a.Object.String()) +
		len(a.SourceMetadata) + vectorComponent*len(a.Vector)
}

// Send stores claims in their order and returns one result for each.
func (p *Pacer) Send(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (
	results []v1.BatchResult, err error,
) {
	for len(claims) > 0 {
		n, size := 0, 0
		// Some slack, so that a batch just over the budget leaves no tiny remainder.
		for limit := p.Budget() * 3 / 2; n < len(claims) && size < limit; n++ {
			size += WireSize(claims[n])
		}
		began := time.Now()
		answer, tooSlow, err := p.request(ctx, claims[:n], sources)
		switch {
		case tooSlow:
			p.setBudget(min(size, p.Budget()) / 8)
			continue
		case err != nil:
			return nil, err
		}
		p.learn(size, time.Since(began))
		results, claims = append(results, answer.Results...), claims[n:]
	}
	return results, nil
}

func (p *Pacer) request(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (
	answer *v1.BatchResponse, tooSlow bool, err error,
) {
	if len(claims) == 1 || p.Budget() == minRequestBytes { // it cannot get smaller
		answer, err = p.to.AssertBatchWithSources(ctx, claims, sources)
		return answer, false, err
	}
	bounded, cancel := context.WithTimeout(ctx, giveUpAfter)
	defer cancel()
	answer, err = p.to.AssertBatchWithSources(bounded, claims, sources)
	tooSlow = err != nil && ctx.Err() == nil && (bounded.Err() != nil || errors.Is(err, client.Code(v1.CodeBodyUnreadable)))
	return answer, tooSlow, err
}

func (p *Pacer) learn(size int, took time.Duration) {
	fitting := int(float64(size) * min(targetLatency.Seconds()/took.Seconds(), 2))
	if took > slowLatency || fitting > p.Budget() {
		p.setBudget(fitting)
	}
}
