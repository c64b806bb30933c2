package heavyread

import (
	"context"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

func meterIn(t *testing.T, p *Pool, weight Weight) *Meter {
	t.Helper()
	r := &Read{Pool: p, From: Name("reader"), Weight: weight}
	t.Cleanup(r.End)
	return r.Meter(t.Context())
}

// expectCode wants no error if the code is empty.
func expectCode(t *testing.T, err error, code string) {
	t.Helper()
	if (err == nil) != (code == "") || err != nil && fault.Of(err).Code != code || overloaded(err) != (code == v1.CodeOverloaded) {
		t.Fatalf("got %v, want the code %q", err, code)
	}
}

func TestDecodedBytesMakeAReadHeavy(t *testing.T) {
	m, told := meterIn(t, NewPool(8, 0), Small), 0
	m.read.BeforeHeavy = func() { told++ }

	expectCode(t, m.Add(freeBytes-1), "")
	expectCode(t, m.Step(t.Context()), "")
	if !m.read.Light() {
		t.Fatal("it is heavy too soon")
	}

	expectCode(t, m.Add(1), "")
	if m.read.Light() || told != 1 {
		t.Fatalf("light: %t, and its owner was told %d times", m.read.Light(), told)
	}
}

func TestAReadMayHoldAnEighthOfTheMemory(t *testing.T) {
	m := meterIn(t, NewPool(8, 1<<30), Small)
	for range 3 {
		expectCode(t, m.Add(128<<20), "")
		expectCode(t, m.Step(t.Context()), "")
	}

	expectCode(t, m.Keep(64<<20), "")
	expectCode(t, m.Step(t.Context()), "")
	expectCode(t, m.Fork().Add(64<<20), "")
	expectCode(t, m.Add(freeBytes), v1.CodeInvalidParameter)
}

func TestOfReadsThatCompeteForMemoryOneFinishes(t *testing.T) {
	p := NewPool(8, 0)
	first, second := meterIn(t, p, Small), meterIn(t, p, Small)
	expectCode(t, first.Add(minBudget/2), "")
	expectCode(t, second.Add(minBudget/2), "")

	expectCode(t, first.Add(freeBytes), v1.CodeOverloaded)
	expectCode(t, second.Add(minBudget/2), "")
	expectCode(t, meterIn(t, p, Small).Add(freeBytes-1), "")

	second.read.End()
	expectCode(t, meterIn(t, p, Small).Add(minBudget), "")
}

func TestOnlyADownloadGivesMemoryBackBeforeItEnds(t *testing.T) {
	for weight, code := range map[Weight]string{Heavy: v1.CodeOverloaded, Unlimited: ""} {
		p := NewPool(8, 0)
		m := meterIn(t, p, weight)
		expectCode(t, m.Add(minBudget), "")
		expectCode(t, m.Step(t.Context()), "")
		expectCode(t, meterIn(t, p, Small).Add(freeBytes), code)
	}
}

func TestADownloadOutlastsTheContextThatItBeganWith(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		ctx, cancel := context.WithCancel(t.Context())
		download := meterIn(t, p, Unlimited).read
		expectCode(t, download.Begin(ctx), "")
		m := download.Meter(ctx).Fork()
		cancel()

		expectCode(t, meterIn(t, p, Heavy).read.Begin(t.Context()), "") // takes the only time slice
		expectCode(t, m.Add(freeBytes), "")
	})
}
