package search

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/stemedb/stemedb/assertion"
)

// Embedder is a service that speaks the /v1/embeddings protocol.
type Embedder struct {
	// URL is the whole address of the route; "" is no service.
	URL string
	// Model and APIKey are sent if they are not empty.
	Model, APIKey string
}

// errRefused means that the service answered with an error, which one text may have caused.
var errRefused = errors.New("the embedding service refused the request")

// maxEmbeddingBytes bounds the JSON of one vector.
const maxEmbeddingBytes = 64 * assertion.MaxVectorLen

// identity changes when stored embeddings can no longer be compared with new ones.
func (e Embedder) identity() string {
	switch {
	case e.URL == "":
		return ""
	case e.Model != "":
		return e.Model
	}
	return fmt.Sprintf("%x", hashOf(e.URL)) // the URL may hold a secret
}

// embed returns one vector for each text.
func (e Embedder) embed(ctx context.Context, texts ...string) ([][]float32, error) {
	body, err := json.Marshal(struct {
		Model string   `json:"model,omitempty"`
		Input []string `json:"input"`
	}{e.Model, texts})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.URL, bytes.NewReader(body))
	if err != nil {
		return nil, withoutURL(err)
	}
	request.Header.Set("Content-Type", "application/json")
	if e.APIKey != "" {
		request.Header.Set("Authorization", "Bearer "+e.APIKey)
	}
	// Texts go to the address that the operator named, and nowhere else.
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return nil, withoutURL(err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return readEmbeddings(response.Body, len(texts))
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity, http.StatusInternalServerError:
		return nil, fmt.Errorf("%w with status %d: check embedding-model and the service's log", errRefused, response.StatusCode)
	}
	return nil, fmt.Errorf("the embedding service answered with status %d: check embedding-url and embedding-api-key", response.StatusCode)
}

func readEmbeddings(body io.Reader, count int) ([][]float32, error) {
	var answer struct {
		Data []struct {
			Index     *int
			Embedding []float32
		}
	}
	if err := json.NewDecoder(io.LimitReader(body, int64(count)*maxEmbeddingBytes)).Decode(&answer); err != nil {
		return nil, fmt.Errorf("read the answer of the embedding service: %w", err)
	}
	if len(answer.Data) != count {
		return nil, fmt.Errorf("the embedding service returned %d vectors for %d texts", len(answer.Data), count)
	}
	vectors := make([][]float32, count)
	for i, item := range answer.Data {
		if item.Index != nil {
			i = *item.Index
		}
		if i < 0 || i >= count || vectors[i] != nil {
			return nil, fmt.Errorf("the embedding service returned the index %d twice or out of range", i)
		}
		if n := len(item.Embedding); n == 0 || n > assertion.MaxVectorLen {
			return nil, fmt.Errorf("the embedding service returned a vector of %d components, not 1 to %d", n, assertion.MaxVectorLen)
		}
		vectors[i] = item.Embedding
	}
	return vectors, nil
}

// withoutURL keeps an address, which may hold a secret, out of the log.
func withoutURL(err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err
	}
	return fmt.Errorf("reach the embedding service: %w", err)
}
