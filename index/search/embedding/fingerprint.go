package embedding

import (
	"bytes"
	"context"
	"math"
	"time"
)

// Fingerprint is a model's vector for the probe, with one signed byte for each component.
type Fingerprint []byte

const (
	// probe must not change, or every stored fingerprint would look like another model's.
	probe = "Which of the 12 sources says that the old bridge was closed in winter?"
	// sameModel is a cosine that leaves room for the rounding of other hardware and batches.
	sameModel = 0.99
	// A fingerprint is used again for so long, unless a request fails or a length changes. A change
	// that is noticed late costs the index nothing, since it embeds everything again, but misleads a query.
	indexTrustsFor = 5 * time.Second
	queryTrustsFor = time.Second
)

func fingerprintOf(vector []float32) Fingerprint {
	largest := math.SmallestNonzeroFloat32
	for _, x := range vector {
		largest = max(largest, math.Abs(float64(x)))
	}
	f := make(Fingerprint, len(vector))
	for i, x := range vector {
		f[i] = byte(int8(math.Round(float64(x) / largest * math.MaxInt8)))
	}
	return f
}

// Matches reports whether the vectors of two models can be compared. An empty fingerprint matches none.
func (f Fingerprint) Matches(other Fingerprint) bool {
	if len(f) == 0 || len(f) != len(other) {
		return false
	}
	var dot, ff, oo float64
	for i := range f {
		x, y := float64(int8(f[i])), float64(int8(other[i]))
		dot, ff, oo = dot+x*y, ff+x*x, oo+y*y
	}
	return bytes.Equal(f, other) || dot > sameModel*math.Sqrt(ff*oo)
}

// Model returns the fingerprint of the service's model. It tries until the service works or ctx ends.
func (c *Client) Model(ctx context.Context) (Fingerprint, error) {
	model, _, err := c.awaitModel(ctx)
	return model, err
}

// Forget makes the next call of Model ask the service.
func (c *Client) Forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.model = nil
}

// awaitModel also reports whether the service was out of order meanwhile.
func (c *Client) awaitModel(ctx context.Context) (model Fingerprint, outage bool, err error) {
	for attempt := 0; ; attempt++ {
		model, failed := c.tryModel(ctx, indexTrustsFor)
		if failed == nil {
			return model, outage, nil
		}
		outage = outage || !failed.mustWait()
		if err := c.pause(ctx, failed, attempt); err != nil {
			return nil, outage, err
		}
	}
}

func (c *Client) tryModel(ctx context.Context, trustFor time.Duration) (Fingerprint, *failure) {
	c.mu.Lock()
	model, trusted := c.model, c.state == OK && time.Since(c.modelSeen) < trustFor
	c.mu.Unlock()
	if model != nil && trusted {
		return model, nil
	}
	vectors, failed := c.request(ctx, c.service.PassagePrefix+probe)
	if failed != nil {
		return nil, failed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.model, c.modelSeen = fingerprintOf(vectors[0]), time.Now()
	return c.model, nil
}
