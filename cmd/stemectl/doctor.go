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
		Use: "doctor", Short: "Examine the cluster and say what is wrong and what to do", Args: cobra.NoArgs,
		Long: `Examine the cluster and say what is wrong and what to do: readiness, leader, quorum, digests, lag, clocks, versions, certificates,
ports, exposure, disks. Give the --url of every node. Ends with exit code 7 if something fails; warnings do not count.`,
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
