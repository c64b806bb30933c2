package peerbench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path/filepath"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// auditEntries is the default of the setting audit-max-entries.
const auditEntries = 100_000

// stemedbSettings are those of the system, together with what its deployment needs.
func (c *cluster) stemedbSettings() map[string]string {
	settings := map[string]string{}
	if c.deployment != bare {
		settings["tls-cert"], settings["tls-key"], settings["tls-ca"] = c.tls.CertFile, c.tls.KeyFile, c.tls.CAFile
		settings["http-tls-cert"], settings["http-tls-key"] = c.tls.CertFile, c.tls.KeyFile
	}
	if c.deployment == production {
		settings["auth-enabled"], settings["root-api-key"] = "true", c.rootSecret
	}

	maps.Copy(settings, c.settings)
	return settings
}

// asOperator are the options of a Go client that may ask for everything.
func (c *cluster) asOperator() []client.Option {
	return []client.Option{client.WithRootCAs(c.tls.Roots), client.WithAPIKey(c.rootSecret)}
}

// fillAuditLog gives a node that has not started yet the records of as many answers as it keeps.
// Sending those reads to each node would take longer than the loads.
func fillAuditLog(n *localcluster.Node) (err error) {
	log, err := auditlog.Open(filepath.Join(n.DataDir, "audit"), auditlog.Options{MaxEntries: auditEntries, Queue: auditEntries})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()

	record := v1.AuditRecord{
		Node: n.Name, KeyID: "5f2c8e1a9b3d7c40", AskedAt: uint64(time.Now().Unix()), Path: "/v1/answer",
		Consistency: "linearizable", Claims: make([]assertion.Hash, 1),
	}
	for i := range auditEntries {
		record.Query = fmt.Sprintf("predicate=status&subject=device-%d", i%applicationQuestions)
		rand.Read(record.Claims[0][:])
		data, err := json.Marshal(record)
		if err != nil {
			return err
		}

		if _, queued := log.Record("", data); !queued {
			return fmt.Errorf("the audit log of %s has dropped record %d", n.Name, i)
		}
	}
	return nil
}

// admitToStemeDB makes the keys of the tenants and of the application. The root key would skip the quotas.
// Each watch belongs to another tenant.
func (c *cluster) admitToStemeDB(ctx context.Context) (secret string, watch Watch, err error) {
	db, err := client.New([]string{c.operators[c.leader].url}, c.asOperator()...)
	if err != nil {
		return "", nil, err
	}
	defer db.Close()

	tenants := make([]string, otherKeys)
	addTenant := func(ctx context.Context, _ int, k uint64) error {
		name := fmt.Sprint("tenant-", k)
		key, err := db.CreateAPIKey(ctx, v1.KeyRequest{Name: name, Role: assertion.RoleWrite, SubjectPrefix: name + "/"})
		if err != nil {
			return err
		}

		tenants[k] = key.Secret
		return nil
	}
	if _, err := harness.Measure(ctx, loadtest.Load{Workers: defaultClients, Count: otherKeys, Do: addTenant}, 1); err != nil {
		return "", nil, fmt.Errorf("make the API keys of the tenants: %w", err)
	}

	key, err := db.CreateAPIKey(ctx, v1.KeyRequest{Name: applicationJob, Role: assertion.RoleWrite, QuotaPerHour: assertion.MaxKeyQuota})
	if err != nil {
		return "", nil, fmt.Errorf("make the API key of the application: %w", err)
	}

	watch = func(ctx context.Context, i int) (func() error, error) {
		tenant := c.operators[c.leader]
		tenant.apiKey = tenants[i]
		return watchAsTenant(ctx, tenant, i)
	}
	return key.Secret, watch, nil
}

// watchAsTenant follows an answer if i is even, and otherwise the claims under a prefix.
func watchAsTenant(ctx context.Context, node endpoint, i int) (wait func() error, err error) {
	path := fmt.Sprintf("/v1/watch?lens=default&predicate=status&subject=tenant-%d/device", i)
	if i%2 == 1 {
		path = fmt.Sprintf("/v1/watch?subject=tenant-%d/*", i)
	}

	response, err := node.open(ctx, request{path: path}) //nolint:bodyclose // wait closes it
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		problem, err := io.ReadAll(response.Body)
		return nil, errors.Join(fmt.Errorf("GET %s: %s %s", path, response.Status, problem), err, response.Body.Close())
	}

	return func() error {
		_, err := io.Copy(io.Discard, response.Body)
		return errors.Join(err, response.Body.Close())
	}, nil
}
