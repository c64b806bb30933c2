// Price-tracker is the example of docs/start/application.md: an HTTP service to which shops report
// their prices. It keeps no data of its own, so any number of replicas can run.
//
//	PUT    /shops/{shop}/products/{sku}/price   stores {"price": 20}, which may have a time "seen_at"
//	DELETE /shops/{shop}/products/{sku}/price   says that the shop no longer has a price
//	PUT    /shops/{shop}/products/{sku}/note    stores a JSON string
//	GET    /products/{sku}                      reads the price from the database
//	GET    /products                            lists all prices from a copy in memory
//
// It reads STEMEDB_URL, STEMEDB_API_KEY, STEMEDB_SIGNING_KEY and STEMECTL_CA. It does not authenticate its own callers.
package main

import (
	"cmp"
	"context"
	"flag"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/client"
)

// requestTimeout leaves the client time to retry during the election of a new leader.
const requestTimeout = 30 * time.Second

func main() {
	address := flag.String("listen", "127.0.0.1:8080", "address to serve on")
	flag.Parse()

	if err := run(*address); err != nil {
		slog.Error("the price tracker has failed", "error", err)
		os.Exit(1)
	}
}

func run(address string) error {
	key, err := client.KeyFromEnvironment()
	if err != nil {
		return err
	}
	urls := strings.Split(cmp.Or(os.Getenv("STEMEDB_URL"), "http://127.0.0.1:18180"), ",")
	db, err := client.New(urls, client.WithAPIKey(os.Getenv("STEMEDB_API_KEY")))
	if err != nil {
		return err
	}
	defer db.Close()

	var background sync.WaitGroup
	defer background.Wait()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	t := &tracker{db: db, key: key, cache: newCache(db)}
	background.Go(func() { t.cache.run(ctx) })

	handler := http.TimeoutHandler(t.routes(), requestTimeout, "the database has not answered")
	server := &http.Server{Addr: address, Handler: handler, ReadTimeout: requestTimeout}
	failed := make(chan error, 1)
	background.Go(func() { failed <- server.ListenAndServe() })

	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return server.Shutdown(context.Background())
	}
}
