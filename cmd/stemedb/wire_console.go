package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/frontend/console"
	"github.com/stemedb/stemedb/frontend/console/openid"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/node"
)

// console makes the web pages.
func (p *process) console(server *httpapi.Server) (*console.Console, error) {
	var provider *openid.Provider
	if p.settings.OpenID.Issuer != "" {
		provider = openid.New(p.settings.OpenID.Config)
	}
	return console.New(console.Config{
		API: server, Bodies: p.bodies, AuthEnabled: p.settings.AuthEnabled, OpenID: provider, Examine: p.examine, Logger: p.log,
		Private: p.private != nil, Overruling: ingest.Overruling, RefusesKeys: p.settings.OpenByDefault,
		TempDir: p.settings.Node.DataDir, // the only writable folder in a container
	})
}

// examine asks a member for its report, for the cluster page.
func (p *process) examine(ctx context.Context, name string) (*doctor.Report, error) {
	n := p.node.Load()
	if n == nil {
		return nil, errors.New("this node is still opening its state")
	}
	raw, err := n.Examine(ctx, name)
	if err != nil {
		return nil, err
	}
	report := new(doctor.Report)
	if err := json.Unmarshal(raw, report); err != nil {
		return nil, fmt.Errorf("read the report of %s: %w", name, err)
	}
	return report, nil
}

// reporter returns the function by which this node answers examine.
func (p *process) reporter(httpAddr string, metrics prometheus.Gatherer) func(context.Context, *node.Node) ([]byte, error) {
	url := "http://" + httpAddr
	if p.settings.HTTPCertificate != nil {
		url = "https://" + httpAddr
	}
	return func(ctx context.Context, n *node.Node) ([]byte, error) {
		families, err := metrics.Gather()
		if err != nil {
			return nil, fmt.Errorf("gather the metrics: %w", err)
		}
		var text strings.Builder
		for _, family := range families {
			if _, err := expfmt.MetricFamilyToText(&text, family); err != nil {
				return nil, fmt.Errorf("write the metrics: %w", err)
			}
		}
		s := store{n}
		return json.Marshal(doctor.Report{
			URL: url, Health: s.Health(ctx), Ready: s.Ready(ctx), Cluster: s.Cluster(ctx),
			Metrics: text.String(), Open: !p.settings.AuthEnabled, Clock: time.Now(),
		})
	}
}
