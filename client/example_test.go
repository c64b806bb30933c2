package client_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// This signs a claim, stores it and asks its question. In all examples, nodeURL is an address
// such as http://localhost:18180, and check stops at an error. The others begin with connect,
// which returns a client and a signing key, and some store a claim with state.
func Example() {
	ctx := context.Background()
	folder, err := os.MkdirTemp("", "keys")
	check(err)
	defer os.RemoveAll(folder) // a real program keeps its keys, so that it can correct its claims

	db, err := client.New([]string{nodeURL()}, client.ReadYourWrites())
	check(err)
	defer db.Close()
	keys, err := client.OpenKeyring(folder)
	check(err)
	key, err := keys.Key("surveyor")
	check(err)

	claim, err := client.NewClaim("Everest", "height", assertion.Number(8849)).
		Source("survey of 2020", assertion.Expert).Confidence(0.95).Sign(key)
	check(err)
	stored, err := db.AssertWithSource(ctx, claim, "survey of 2020")
	check(err)
	answer, err := db.Answer(ctx, client.Query{Subject: "Everest", Predicate: "height"})
	check(err)
	fmt.Println(stored.Status, answer.Text, answer.Verdict)
	// Output: created 8849 single_source
}

// The last value counts, however quickly the values follow each other.
func ExampleClient_Writer() {
	ctx := context.Background()
	db, key := connect()
	defer db.Close()

	shop, err := db.Writer("shop.example", assertion.Observational, key)
	check(err)
	for _, price := range []int{20, 24, 20} {
		_, err = shop.Set(ctx, "kettle", "price", price)
		check(err)
	}
	answer, err := db.Answer(ctx, client.Query{Subject: "kettle", Predicate: "price"})
	check(err)
	fmt.Println(answer.Text, "from", answer.Shown[0].Sources[0].Name)
	// Output: 20 from shop.example
}

// A row with a date does not replace what the source has said since.
func ExampleWriter_SetMany() {
	ctx := context.Background()
	db, key := connect()
	defer db.Close()
	shop, err := db.Writer("shop.example", assertion.Observational, key)
	check(err)

	march := time.Date(2025, 3, 1, 0, 0, 0, 0, time.UTC)
	_, err = shop.Set(ctx, "teapot", "price", 12, client.During(march, march.AddDate(0, 1, 0)))
	check(err)
	_, err = shop.Unset(ctx, "teapot", "stock")
	check(err)
	results, err := shop.SetMany(ctx, []client.Row{
		{Subject: "teapot", Predicate: "colours", Value: []string{"red", "white"}},
		{Subject: "teapot", Predicate: "colours", Value: "blue", Timestamp: march},
	})
	check(err)
	fmt.Println(results[0].Counts, results[1].Counts, results[1].WhyNot.Reason)
	// Output: true false later_date
}

// Two replicas have seen a free device, and only one of them gets it.
func ExampleWriter_UnchangedSince() {
	ctx := context.Background()
	db, key := connect()
	defer db.Close()
	inventory, err := db.Writer("inventory", assertion.Expert, key)
	check(err)

	seen, err := db.Answer(ctx, client.Query{Subject: "phone-7", Predicate: "holder"})
	check(err)
	_, err = inventory.UnchangedSince(seen.Index).Set(ctx, "phone-7", "holder", "Ann")
	check(err)

	_, err = inventory.UnchangedSince(seen.Index).Set(ctx, "phone-7", "holder", "Bob")
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		fmt.Println(refusal.Code, refusal.Questions)
	}
	// Output: changed_since [{phone-7 holder}]
}

// A claim is identified by its content, so sending it twice stores it once.
func ExampleClient_AssertBatch() {
	db, key := connect()
	defer db.Close()

	claim, err := client.NewClaim("Nile", "length", assertion.Text("6650 km")).Source("atlas", assertion.Expert).Sign(key)
	check(err)
	for range 2 {
		batch, err := db.AssertBatch(context.Background(), []*assertion.Assertion{claim})
		check(err)
		for _, result := range batch.Results {
			fmt.Println(result.Line, result.Status)
		}
	}
	// Output:
	// 1 created
	// 1 exists
}

func ExampleClient_CorrectClaim() {
	ctx := context.Background()
	db, key := connect()
	defer db.Close()

	wrong, err := client.NewClaim("Elm Bridge", "span", assertion.Number(124)).Source("notes", assertion.Expert).Sign(key)
	check(err)
	_, err = db.Assert(ctx, wrong)
	check(err)

	right, err := client.NewClaim("Elm Bridge", "span", assertion.Number(142)).Source("survey", assertion.Expert).Sign(key)
	check(err)
	_, err = db.CorrectClaim(ctx, key, right, "survey", "swapped digits", wrong.ContentHash())
	check(err)

	answer, err := db.Answer(ctx, client.Query{Subject: "Elm Bridge", Predicate: "span"})
	check(err)
	fmt.Println(answer.Text, answer.Verdict)
	// Output: 142 single_source
}

// Two sources of equal weight are tied until a reviewer decides.
func ExampleClient_Settle() {
	ctx := context.Background()
	db, key := connect()
	defer db.Close()
	state(db, key, "W-1", "depth", 41.5, "survey")
	state(db, key, "W-1", "depth", 48, "drilling log")

	question := client.Query{Subject: "W-1", Predicate: "depth"}
	before, err := db.Answer(ctx, question)
	check(err)
	_, err = db.Settle(ctx, &assertion.Settlement{
		Subject: "W-1", Predicate: "depth", Value: new(assertion.Number(48)), Reason: "measured again",
	})
	check(err)
	after, err := db.Answer(ctx, question)
	check(err)
	fmt.Println(before.Verdict, "and then", after.Text, after.Verdict)
	// Output: tied and then 48 settled
}

// Search needs neither the exact names nor their right spelling.
func ExampleClient_Search() {
	db, key := connect()
	defer db.Close()
	state(db, key, "Kestrel Viaduct", "max_train_speed", 80, "line handbook")

	found, err := db.Search(context.Background(), client.Search{Text: "kestral speed"})
	check(err)
	for _, hit := range found.Hits {
		fmt.Println(hit.Subject, hit.Predicate, hit.Answer.Text)
	}
	// Output: Kestrel Viaduct max_train_speed 80
}

// The rows arrive one by one, so a table need not fit into memory.
func ExampleClient_Table() {
	db, key := connect()
	defer db.Close()
	state(db, key, "Alder Hut", "beds", 12, "alpine club")
	state(db, key, "Birch Hut", "beds", 30, "alpine club")
	state(db, key, "Cold Hut", "beds", 8, "alpine club")

	large := client.TableQuery{FindQuery: client.FindQuery{Where: []string{"beds>10"}, Sort: "-beds"}}
	_, err := db.Table(context.Background(), large,
		func(*v1.TableHeader) error { return nil },
		func(row *v1.TableRow) error {
			fmt.Println(row.Subject, row.Cells["beds"].Value)
			return nil
		})
	check(err)
	// Output:
	// Birch Hut 30
	// Alder Hut 12
}

// With a lens, a watch yields the present answer and then every change of it.
func ExampleClient_Watch() {
	db, key := connect()
	defer db.Close()
	state(db, key, "Rowan Weir", "level", 2.1, "gauge")

	question := client.Query{Subject: "Rowan Weir", Predicate: "level", Lens: "default"}
	for change, err := range db.Watch(context.Background(), "", question) {
		check(err)
		verdict := change.Resolution.After.Answer.Verdict
		fmt.Println(verdict)
		if verdict != "single_source" {
			break
		}
		state(db, key, "Rowan Weir", "level", 2.1, "second gauge")
	}
	// Output:
	// single_source
	// confirmed
}

func ExampleCode() {
	db, _ := connect()
	defer db.Close()

	_, err := db.Get(context.Background(), assertion.Hash{1}, client.Consistency{})
	switch {
	case errors.Is(err, client.Code(v1.CodeAssertionNotFound)):
		fmt.Println("there is no such claim")
	case errors.Is(err, client.ErrUnreachable):
		fmt.Println("no node answered")
	}
	// Output: there is no such claim
}
