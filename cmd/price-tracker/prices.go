package main

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// prefix and a product's SKU make its subject.
const prefix = "product/"

// price is the best supported price of a product. The verdict says whether the shops agree on it.
type price struct {
	Amount  float64 `json:"price"`
	Verdict string  `json:"verdict"`
}

// priceOf returns nil if no shop has a price.
func priceOf(answer *v1.Answer) *price {
	if answer == nil || answer.Denied {
		return nil
	}
	amount, ok := answer.Value.Number()
	if !ok {
		return nil
	}
	return &price{Amount: amount, Verdict: answer.Verdict}
}

func readPrice(ctx context.Context, db *client.Client, subject string) (*price, error) {
	answer, err := db.Answer(ctx, client.Query{Subject: subject, Predicate: "price", OmitPreviously: true})
	if err != nil {
		return nil, err
	}
	return priceOf(&answer.Answer), nil
}

// readPrices returns the prices of some subjects, or of those under a prefix that ends in *, with one request.
func readPrices(ctx context.Context, db *client.Client, subjects ...string) (map[string]price, error) {
	table := client.TableQuery{Entities: subjects, With: v1.TableWithAnswers}
	table.Show = []string{"price"}

	prices := map[string]price{}
	skipHeader := func(*v1.TableHeader) error { return nil }
	_, err := db.Table(ctx, table, skipHeader, func(row *v1.TableRow) error {
		if p := priceOf(row.Cells["price"].Answer); p != nil {
			prices[row.Subject] = *p
		}
		return nil
	})
	return prices, err
}
