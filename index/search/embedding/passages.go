package embedding

import "context"

// Keep takes the vectors of the texts from the index first on, and the model that made them.
// The vector of a text that the service refuses is nil.
type Keep func(first int, vectors [][]float32, model Fingerprint) error

// Passages embeds texts for the index, and hands them to keep in order, as soon as they arrive.
// It waits out rate limits and outages, so it only fails with the error of ctx or of keep.
// A batch that a working service does not take is halved until the texts at fault are alone.
func (c *Client) Passages(ctx context.Context, texts []string, keep Keep) error {
	if len(texts) == 0 {
		return nil
	}
	prefixed := make([]string, len(texts))
	for i, text := range texts {
		prefixed[i] = c.service.PassagePrefix + text
	}
	return c.batch(ctx, 0, prefixed, keep)
}

func (c *Client) batch(ctx context.Context, first int, texts []string, keep Keep) error {
	for round := 1; ; round++ {
		vectors, failed, err := c.insist(ctx, texts)
		if err != nil {
			return err
		}
		if failed != nil && failed.refused && len(texts) > 1 {
			break
		}
		if failed != nil {
			c.Forget()
		}
		model, outage, err := c.awaitModel(ctx)
		switch {
		case err != nil:
			return err
		case failed == nil:
			return keep(first, vectors, model)
		case outage && round < attempts: // the texts are not at fault, unless they bring it down each time
			continue
		case len(texts) == 1:
			c.log.Warn("the embedding service refuses a text, which is found by words only", "bytes", len(texts[0]), "error", failed.Error())
			return keep(first, [][]float32{nil}, model)
		}
		break
	}
	half := len(texts) / 2
	if err := c.batch(ctx, first, texts[:half], keep); err != nil {
		return err
	}
	return c.batch(ctx, first+half, texts[half:], keep)
}

// insist repeats a request until it succeeds, is refused, or has used up its attempts. Being
// told to wait uses up none.
func (c *Client) insist(ctx context.Context, texts []string) ([][]float32, *failure, error) {
	for attempt, faults := 0, 0; ; attempt++ {
		vectors, failed := c.request(ctx, texts...)
		if failed == nil {
			return vectors, nil, nil
		}
		if !failed.mustWait() {
			faults++
			if failed.refused || faults == attempts {
				return nil, failed, ctx.Err()
			}
		}
		if err := c.pause(ctx, failed, attempt); err != nil {
			return nil, nil, err
		}
	}
}
