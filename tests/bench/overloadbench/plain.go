package overloadbench

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// nodesName is in the certificate of every node. The clients name it in their handshakes, as the manual advises.
const nodesName = "nodes.stemedb.internal"

// plainClients send every request, whatever became of the others, and open a connection whenever none is idle.
// They write the requests themselves, because net/http's client takes more CPU time for a refusal than a node does.
type plainClients struct {
	pools    []*pool // one for each URL
	apiKey   string
	patience time.Duration
}

func newPlainClients(c *cluster, urls []string, apiKey string, patience time.Duration) (*plainClients, error) {
	p := &plainClients{apiKey: apiKey, patience: patience}
	for _, text := range urls {
		address, err := url.Parse(text)
		if err != nil {
			return nil, err
		}

		added := &pool{address: address.Host, dial: new(net.Dialer).DialContext}
		if address.Scheme == "https" {
			added.dial = (&tls.Dialer{Config: &tls.Config{RootCAs: c.roots, ServerName: nodesName}}).DialContext
		}
		p.pools = append(p.pools, added)
	}
	return p, nil
}

func (p *plainClients) send(ctx context.Context, r request) error {
	connections := p.pools[r.Client]
	message, err := p.encode(r, connections.address)
	if err != nil {
		return err
	}

	deadline := time.Now().Add(p.patience)
	for {
		conn, err := connections.take(ctx, deadline)
		if err != nil {
			return err
		}

		status, body, err := conn.exchange(message, deadline)
		if err == nil {
			connections.giveBack(conn)
			return errorOf(status, body)
		}

		// As in every HTTP library, a request moves on if the server has closed an idle connection.
		_ = conn.Close()
		if !conn.wasIdle || errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
}

func (p *plainClients) encode(r request, host string) ([]byte, error) {
	const head = "%s HTTP/1.1\r\nHost: %s\r\n" + v1.HeaderAPIKey + ": %s\r\n"
	if r.Claim == nil {
		return fmt.Appendf(nil, head+"\r\n", "GET /v1/answer?predicate=status&subject="+r.Subject, host, p.apiKey), nil
	}

	body, err := json.Marshal(r.Claim)
	return fmt.Appendf(nil, head+"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", "POST /v1/assert", host, p.apiKey, len(body), body), err
}

func errorOf(status int, body []byte) error {
	if status < http.StatusBadRequest {
		return nil
	}

	var problem struct{ Code, Detail string }
	if err := json.Unmarshal(body, &problem); err != nil {
		return fmt.Errorf("status %d: %s", status, body)
	}
	return &client.Error{Problem: v1.Problem{Status: status, Code: problem.Code, Detail: problem.Detail}}
}

func (p *plainClients) close() error {
	for _, connections := range p.pools {
		for _, conn := range connections.idle {
			_ = conn.Close() // the server may have closed it
		}
	}
	return nil
}

// pool holds the idle connections to one address.
type pool struct {
	address string
	dial    func(ctx context.Context, network, address string) (net.Conn, error)

	mu   sync.Mutex
	idle []*connection
}

// take returns the connection that was used last, or else a new one.
func (p *pool) take(ctx context.Context, deadline time.Time) (*connection, error) {
	p.mu.Lock()
	if last := len(p.idle) - 1; last >= 0 {
		defer p.mu.Unlock()
		conn := p.idle[last]
		p.idle = p.idle[:last]
		return conn, nil
	}
	p.mu.Unlock()

	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	conn, err := p.dial(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	return &connection{Conn: conn, responses: bufio.NewReader(conn)}, nil
}

func (p *pool) giveBack(conn *connection) {
	if conn.ended {
		_ = conn.Close()
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	conn.wasIdle = true
	p.idle = append(p.idle, conn)
}

type connection struct {
	net.Conn
	responses *bufio.Reader
	wasIdle   bool
	// ended says that the last response had "Connection: close".
	ended bool
}

// exchange returns the body only of an error.
func (c *connection) exchange(message []byte, deadline time.Time) (status int, body []byte, err error) {
	if err := c.SetDeadline(deadline); err != nil {
		return 0, nil, err
	}
	if _, err := c.Write(message); err != nil {
		return 0, nil, err
	}

	response, err := http.ReadResponse(c.responses, nil)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	c.ended = response.Close

	if response.StatusCode < http.StatusBadRequest {
		_, err = io.Copy(io.Discard, response.Body)
	} else {
		body, err = io.ReadAll(response.Body)
	}
	return response.StatusCode, body, err
}
