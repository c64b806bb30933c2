package client_test

import (
	"context"
	"crypto/ed25519"
	"log"
	"net/http"
	"testing"

	"go.uber.org/goleak"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// exampleNode is shared by the examples, which cannot be given arguments. The first one starts it.
var exampleNode *localcluster.TemporaryCluster

func TestMain(m *testing.M) { goleak.VerifyTestMain(withExampleNode{m}) }

// withExampleNode stops the node before goleak looks for goroutines.
type withExampleNode struct{ *testing.M }

func (m withExampleNode) Run() int {
	code := m.M.Run()
	if exampleNode != nil {
		check(exampleNode.Close())
		http.DefaultClient.CloseIdleConnections()
	}
	return code
}

func nodeURL() string {
	if exampleNode == nil {
		var err error
		exampleNode, err = localcluster.Temporary(context.Background(), 1, nil)
		check(err)
	}
	return exampleNode.URLs()[0]
}

// connect returns a client and a new signing key.
func connect() (*client.Client, ed25519.PrivateKey) {
	db, err := client.New([]string{nodeURL()})
	check(err)
	key, err := client.GenerateKey()
	check(err)
	return db, key
}

// state stores a claim with a number.
func state(db *client.Client, key ed25519.PrivateKey, subject, predicate string, value float64, source string) {
	claim, err := client.NewClaim(subject, predicate, assertion.Number(value)).Source(source, assertion.Expert).Sign(key)
	check(err)
	_, err = db.AssertWithSource(context.Background(), claim, source)
	check(err)
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}
