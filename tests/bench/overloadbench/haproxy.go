package overloadbench

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/tests/testkit/debian"
)

// shippedMaxconn is how many requests each backend of the prepared file gives a node at once.
const shippedMaxconn = 256

// haproxy is a running HAProxy in front of the cluster.
type haproxy struct {
	url, statistics string
	stop            func()
}

// startHAProxy changes only the paths, the user and the listening addresses of the prepared file, and the
// number of requests that a backend gives a node at once.
func (c *cluster) startHAProxy(ctx context.Context, maxconn int) (*haproxy, error) {
	prepared, err := os.ReadFile(c.path("haproxy.cfg"))
	if err != nil {
		return nil, err
	}
	port := c.blocks[c.size].Port
	front, statistics := fmt.Sprint("127.0.0.1:", port), fmt.Sprint("127.0.0.1:", port+2)
	config := strings.NewReplacer(
		"/etc/ssl/stemedb-ca.pem", c.path("ca.pem"), "/etc/haproxy/stemedb.pem", c.path("pair.pem"),
		"bind :443", "bind "+front, "127.0.0.1:18404", statistics, "user haproxy", "", "group haproxy", "",
	).Replace(withMaxconn(string(prepared), maxconn))
	if err := os.WriteFile(c.path("local.cfg"), []byte(config), 0o600); err != nil {
		return nil, err
	}
	process, err := debian.Command(ctx, ".", "haproxy", "-db", "-f", c.path("local.cfg"))
	if err != nil {
		return nil, err
	}
	process.Stderr = os.Stderr // which says when a server goes down
	if err := process.Start(); err != nil {
		return nil, err
	}
	proxy := &haproxy{url: "https://" + front, statistics: "http://" + statistics + "/;csv"}
	proxy.stop = func() {
		_ = process.Process.Kill()
		_ = process.Wait()
	}
	starting, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for {
		_, err := proxy.outages(starting)
		if err == nil {
			return proxy, nil
		}
		if timing.Sleep(starting, 50*time.Millisecond) != nil {
			proxy.stop()
			return nil, fmt.Errorf("HAProxy does not answer: %w", err)
		}
	}
}

// withMaxconn replaces shippedMaxconn throughout a file, as the manual says to do for small nodes.
func withMaxconn(config string, maxconn int) string {
	return regexp.MustCompile(fmt.Sprintf(` %d\b`, shippedMaxconn)).ReplaceAllString(config, fmt.Sprint(" ", maxconn))
}

// outages asks HAProxy how often one of its backends has had no server left.
func (p *haproxy) outages(ctx context.Context) (int, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.statistics, nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	return countOutages(response.Body)
}

func countOutages(statistics io.Reader) (total int, err error) {
	rows, err := csv.NewReader(statistics).ReadAll()
	if err != nil {
		return 0, err
	}
	if len(rows) == 0 || !slices.Contains(rows[0], "chkdown") {
		return 0, errors.New("HAProxy's statistics lack the column chkdown")
	}
	column := slices.Index(rows[0], "chkdown")
	for _, row := range rows[1:] {
		if row[1] != "BACKEND" {
			continue
		}
		count, err := strconv.Atoi(row[column])
		if err != nil {
			return 0, err
		}
		total += count
	}
	return total, nil
}
