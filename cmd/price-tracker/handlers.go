package main

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const maxBodyBytes = 64 << 10

type tracker struct {
	db *client.Client
	// key is the same in all replicas, so that each replaces what the others have written.
	key   ed25519.PrivateKey
	cache *cache
}

func (t *tracker) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /shops/{shop}/products/{sku}/price", t.forShop(putPrice))
	mux.Handle("DELETE /shops/{shop}/products/{sku}/price", t.forShop(deletePrice))
	mux.Handle("PUT /shops/{shop}/products/{sku}/note", t.forShop(putNote))
	mux.Handle("GET /products/{sku}", handler(t.getPrice))
	mux.Handle("GET /products", handler(t.listPrices))
	return http.MaxBytesHandler(mux, maxBodyBytes)
}

// forShop runs a write in the name of the request's shop. The response says whether it counts, which
// it does not if the shop has reported a later price.
func (t *tracker) forShop(write func(context.Context, *client.Writer, string, io.Reader) (*client.Written, error)) handler {
	return func(r *http.Request) (any, error) {
		shop, err := t.db.Writer(r.PathValue("shop"), assertion.Observational, t.key)
		if err != nil {
			return nil, err
		}

		written, err := write(r.Context(), shop, prefix+r.PathValue("sku"), r.Body)
		if err != nil {
			return nil, err
		}
		return map[string]any{"claim": written.Hashes[0], "counts": written.Counts}, nil
	}
}

func putPrice(ctx context.Context, shop *client.Writer, subject string, body io.Reader) (*client.Written, error) {
	var offer struct {
		Price  *float64  `json:"price"`
		SeenAt time.Time `json:"seen_at"`
	}
	if err := json.NewDecoder(body).Decode(&offer); err != nil {
		return nil, fmt.Errorf("%w: %w", errBadBody, err)
	}
	if offer.Price == nil {
		return nil, fmt.Errorf(`%w: send a price, as in {"price": 20}`, errBadBody)
	}

	written, err := shop.Set(ctx, subject, "price", *offer.Price, client.Dated(offer.SeenAt))
	if err != nil {
		return nil, fmt.Errorf("set the price: %w", err)
	}
	return written, nil
}

func deletePrice(ctx context.Context, shop *client.Writer, subject string, _ io.Reader) (*client.Written, error) {
	return shop.Unset(ctx, subject, "price")
}

func putNote(ctx context.Context, shop *client.Writer, subject string, body io.Reader) (*client.Written, error) {
	var note string
	if err := json.NewDecoder(body).Decode(&note); err != nil {
		return nil, fmt.Errorf("%w: %w", errBadBody, err)
	}
	return shop.Set(ctx, subject, "note", note)
}

func (t *tracker) getPrice(r *http.Request) (any, error) {
	p, err := readPrice(r.Context(), t.db, prefix+r.PathValue("sku"))
	if err != nil {
		return nil, err
	}
	if p == nil {
		return nil, errNoPrice
	}
	return p, nil
}

func (t *tracker) listPrices(*http.Request) (any, error) {
	prices := t.cache.all()
	if prices == nil {
		return nil, errors.New("the prices are being loaded")
	}
	return prices, nil
}

// handler answers with its result as JSON, or with its error.
type handler func(*http.Request) (any, error)

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	result, err := h(r)
	if err != nil {
		http.Error(w, err.Error(), statusOf(err))
		return
	}

	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(result); err != nil {
		slog.Warn("a response was not sent", "error", err)
	}
}

var (
	errBadBody = errors.New("the body is invalid")
	errNoPrice = errors.New("no shop has a price for this product")
)

// statusOf separates the caller's mistakes from outages. The client has already retried whatever is worth retrying.
func statusOf(err error) int {
	var invalid *assertion.Error
	var refused *client.Error
	switch {
	case errors.Is(err, errNoPrice):
		return http.StatusNotFound
	case errors.Is(err, errBadBody), errors.As(err, &invalid):
		return http.StatusBadRequest
	case errors.As(err, &refused) && isInvalidInput(refused):
		return http.StatusBadRequest
	case errors.Is(err, client.Code("quarantined")):
		return http.StatusUnprocessableEntity
	default:
		return http.StatusServiceUnavailable
	}
}

// isInvalidInput reports whether a refusal is about what the caller has sent, and not about this service's API key.
func isInvalidInput(refused *client.Error) bool {
	if refused.Status == http.StatusUnauthorized || refused.Status == http.StatusForbidden {
		return false
	}
	return refused.Field != ""
}
