package main

import (
	"context"
	"crypto/x509"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/doctor"
)

// errUnhealthy means that doctor found something that fails.
var errUnhealthy = errors.New("something is wrong: see the findings that fail")

func doctorCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Check the cluster for problems and say how to fix them",
		Long: `Check the cluster for problems and say how to fix them. The checks cover readiness, leader, quorum,
digests, lag, clocks, versions, certificates, ports, exposure and disks.

Give the --url of every node, and an API key that is not restricted to a prefix if the cluster
requires one. The exit code is 7 if a check fails; warnings do not count.`,
		Example: "  stemectl doctor --url http://localhost:18180,http://localhost:18190,http://localhost:18200",
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, d, err := a.examine(cmd.Context())
			if err != nil {
				return err
			}
			err = a.show(cmd, d, func(w io.Writer) {
				row(w, "VERDICT", "CHECK", "NODE", "FINDING")
				for _, f := range d {
					row(w, f.Verdict, f.Check, f.About, f.Detail)
					if f.Fix != "" {
						row(w, "", "", "", "→ "+f.Fix)
					}
				}
			})
			if err == nil && d.Worst() == doctor.Fail {
				err = errUnhealthy
			}
			return err
		},
	}
}

// examine looks at every node given by --url.
func (a *app) examine(ctx context.Context) ([]doctor.Sighting, doctor.Diagnosis, error) {
	c, err := a.client()
	if err != nil {
		return nil, nil, err
	}
	defer c.Close()
	var roots *x509.CertPool
	if a.ca != "" {
		if roots, err = client.ReadRootCAs(a.ca); err != nil {
			return nil, nil, &usageError{err}
		}
	}
	plain := doctor.HTTPClient(roots)
	defer plain.CloseIdleConnections()
	var seen []doctor.Sighting
	for i := range c.Endpoints() {
		seen = append(seen, doctor.Look(ctx, c, i, plain))
	}
	return seen, doctor.Diagnose(ctx, seen), nil
}
