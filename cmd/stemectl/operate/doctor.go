package operate

import (
	"context"
	"crypto/x509"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/doctor"
)

func DoctorCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Check the cluster for problems and say how to fix them",
		Long: `Check the cluster for problems and say how to fix them. The checks cover readiness, leader, quorum,
digests, lag, clocks, versions, certificates, ports, exposure, disks, backups, expiry and settings. With an
admin or auditor key, it also names the API keys that a quota, a rate or a circuit breaker is refusing.
With an admin key, it warns if most of the claims that should expire are held.
A check without recent data warns that it is unknown. If the quorum is lost, only that is reported.

Give the --url of every node, and an API key that is not restricted to a prefix if the cluster
requires one. The exit code is 7 if a check fails; warnings do not count.`,
		Example: "  stemectl cluster doctor --url http://localhost:18180,http://localhost:18190,http://localhost:18200",
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, d, err := examine(cmd.Context(), a)
			if err != nil {
				return err
			}
			err = a.Show(cmd, d, func(w io.Writer) {
				if a.Brief(cmd) {
					sayDiagnosis(w, d)
				} else {
					printFindings(w, d)
				}
			})
			if err == nil && d.Worst() == doctor.Fail {
				err = shell.ErrUnhealthy
			}
			return err
		},
	}
}

func printFindings(w io.Writer, d doctor.Diagnosis) {
	shell.Row(w, "VERDICT", "CHECK", "NODE", "FINDING")
	for _, f := range d {
		shell.Row(w, f.Verdict, f.Check, f.About, f.Detail)
		if f.Fix != "" {
			shell.Row(w, "", "", "", "→ "+f.Fix)
		}
	}
}

// examine looks at every node given by --url.
func examine(ctx context.Context, a *shell.App) ([]doctor.Sighting, doctor.Diagnosis, error) {
	c, err := a.Client()
	if err != nil {
		return nil, nil, err
	}
	defer c.Close()
	var roots *x509.CertPool
	if a.CA != "" {
		if roots, err = client.ReadRootCAs(a.CA); err != nil {
			return nil, nil, shell.Usage(err)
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
