// Writer stands for an application in the tests of package kubernetes. It writes one new claim after
// another with the Go SDK at its defaults, and prints a line for each that begins with "ok" or "failed".
// It ends after SIGTERM, once the write under way has its answer, or after an hour.
package main

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	pause    = 100 * time.Millisecond
	lifetime = time.Hour
)

func main() {
	urls := flag.String("urls", "", "addresses of the cluster, separated by commas")
	ca := flag.String("ca", "", "file with the certificate authorities")
	flag.Parse()
	if err := run(strings.Split(*urls, ","), *ca); err != nil {
		fmt.Println("failed to start:", err)
		os.Exit(1)
	}
}

func run(urls []string, ca string) error {
	roots, err := client.ReadRootCAs(ca)
	if err != nil {
		return err
	}
	db, err := client.New(urls, client.WithRootCAs(roots), client.WithAPIKey(os.Getenv("STEMEDB_API_KEY")))
	if err != nil {
		return err
	}
	defer db.Close()
	key, err := client.GenerateKey()
	if err != nil {
		return err
	}
	alive, cancel := context.WithTimeout(context.Background(), lifetime)
	defer cancel()
	wanted, stop := signal.NotifyContext(alive, syscall.SIGTERM)
	defer stop()
	for timing.Sleep(wanted, pause) == nil {
		claim, err := client.NewClaim("Parcel "+rand.Text(), "weight", assertion.Number(1)).Source("scales", assertion.Expert).Confidence(0.9).Sign(key)
		if err != nil {
			return err
		}
		began := time.Now()
		_, err = db.Assert(alive, claim)
		if err != nil {
			fmt.Println("failed at", began.UTC().Format(time.TimeOnly), "after", time.Since(began), err)
			continue
		}
		fmt.Println("ok", time.Since(began).Milliseconds(), "ms")
	}
	return nil
}
