package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/net/certs"
	"github.com/stemedb/stemedb/internal/process/exitcode"
)

const (
	day = 24 * time.Hour
	// maxDays bounds a validity: what is valid for longer is never renewed.
	maxDays     = 100 * 365
	defaultCA   = 10 * 365
	defaultNode = 365
)

func certsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "certs", Short: "Create a certificate authority and certificates for the nodes",
		Long: `Create a certificate authority (CA) and certificates for the nodes. A node uses one certificate for
HTTPS (--http-tls-cert) and for both ends of the connections between nodes (--tls-cert, --tls-ca).
The private keys are ECDSA P-256. The full setup is in docs/operate/security.md.`,
		Example: `  stemedb certs ca --out ca
  stemedb certs node --ca ca --name node1 --host db1.example.com --out node1`,
	}
	cmd.AddCommand(certsCACommand(), certsNodeCommand())
	return cmd
}

// validity is the flag of a time in days.
type validity int

func (v *validity) flag(cmd *cobra.Command, standard int) {
	cmd.Flags().IntVar((*int)(v), "days", standard, "validity in days")
}

func (v *validity) duration() (time.Duration, error) {
	if *v < 1 || *v > maxDays {
		return 0, fmt.Errorf("--days %d: 1 to %d are possible", *v, maxDays)
	}
	return time.Duration(*v) * day, nil
}

func certsCACommand() *cobra.Command {
	var out, name string
	var force bool
	var days validity
	cmd := &cobra.Command{
		Use: "ca --out DIR", Short: "Create the cluster's certificate authority",
		Long: `Create the cluster's certificate authority. Every node and client gets ca.pem. Keep its private key,
ca-key.pem, off the nodes: they do not need it, and anyone who has it can create a node that the
cluster accepts.`,
		Example: "  stemedb certs ca --out ca",
		RunE: func(cmd *cobra.Command, _ []string) error {
			valid, err := days.duration()
			if err != nil {
				return err
			}
			authority, err := certs.NewAuthority(name, time.Now(), valid)
			if err == nil {
				err = authority.Write(out, force)
			}
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: fmt.Errorf("make the CA: %w", err)}
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s/%s and %s, valid until %s\n", out, certs.CAFile, certs.CAKeyFile, authority.Expiry().UTC().Format(time.DateOnly))
			return err
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "folder for the files")
	cmd.Flags().StringVar(&name, "name", "StemeDB cluster CA", "name of the certificate authority")
	cmd.Flags().BoolVar(&force, "force", false, "replace an existing CA; the new one does not vouch for the old certificates")
	days.flag(cmd, defaultCA)
	return requireFlags(cmd, "out")
}

func certsNodeCommand() *cobra.Command {
	var ca, out, name string
	var hosts []string
	var force bool
	var days validity
	cmd := &cobra.Command{
		Use: "node --ca DIR --name NAME --host HOST --out DIR", Short: "Create or renew the certificate of a node",
		Long: `Create the certificate of a node. The command writes NAME.pem, NAME-key.pem (mode 0600) and ca.pem.
Repeat --host for every host name and IP address at which other nodes and clients reach the node.

Use --force to renew a certificate. A running node picks up the new files without a restart.`,
		Example: "  stemedb certs node --ca ca --name node1 --host 192.0.2.1 --host db1.example.com --out node1",
		RunE: func(cmd *cobra.Command, _ []string) error {
			valid, err := days.duration()
			if err != nil {
				return err
			}
			authority, err := certs.OpenAuthority(ca)
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			node, err := authority.NewNode(name, hosts, time.Now(), valid)
			if err == nil {
				err = node.Write(out, force)
			}
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: fmt.Errorf("make the certificate of %s: %w", name, err)}
			}
			cert, key, _ := node.Files(out)
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s and %s, valid until %s\n", cert, key, node.Expiry().UTC().Format(time.DateOnly))
			return err
		},
	}
	cmd.Flags().StringVar(&ca, "ca", "", "folder with "+certs.CAFile+" and "+certs.CAKeyFile)
	cmd.Flags().StringVar(&name, "name", "", "the node's name, which names the files")
	cmd.Flags().StringSliceVar(&hosts, "host", nil, "host name or IP address of the node; repeat it for each")
	cmd.Flags().StringVar(&out, "out", "", "folder for the files")
	cmd.Flags().BoolVar(&force, "force", false, "replace an existing certificate and private key")
	days.flag(cmd, defaultNode)
	return requireFlags(cmd, "ca", "name", "host", "out")
}

// requireFlags makes flags obligatory.
func requireFlags(cmd *cobra.Command, names ...string) *cobra.Command {
	for _, name := range names {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // a flag that was never declared
		}
	}
	return cmd
}
