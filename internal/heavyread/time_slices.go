package heavyread

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// length is how long a turn lasts.
const length = 50 * time.Millisecond

// await returns when a read has a turn. One whose context has ended keeps its position in the line,
// since its other goroutines may still wait.
func (p *Pool) await(ctx context.Context, x *place) error {
	p.mu.Lock()
	if x.turn.Load() != 0 {
		p.mu.Unlock()
		return nil
	}
	if x.called == nil {
		x.called, p.line = make(chan struct{}), append(p.line, x)
	}
	called := x.called
	p.call()
	p.mu.Unlock()
	select {
	case <-called:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// call hands out the free turns: to the sender that has fewest, and then to the one whose last is longest ago.
func (p *Pool) call() {
	for p.running < p.turns && len(p.line) > 0 {
		x := slices.MinFunc(p.line, func(a, b *place) int {
			return cmp.Or(cmp.Compare(a.of.turns, b.of.turns), cmp.Compare(a.of.last, b.of.last))
		})
		remove(&p.line, x)
		p.running++
		p.given++
		turn := p.given
		x.of.turns, x.of.last = x.of.turns+1, turn
		x.turn.Store(turn)
		x.ends = time.AfterFunc(length, func() { p.giveUp(x, turn) })
		close(x.called)
		x.called = nil
	}
}

// giveUp ends a turn, unless it has ended already.
func (p *Pool) giveUp(x *place, turn uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if x.turn.Load() == turn {
		p.endTurn(x)
	}
}

func (p *Pool) endTurn(x *place) {
	if x.turn.Swap(0) != 0 {
		x.ends.Stop()
		p.running--
		x.of.turns--
		p.call()
	}
}
