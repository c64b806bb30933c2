package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/bundle"
	"github.com/stemedb/stemedb/internal/process/exitcode"
)

func prepareCommand() *cobra.Command {
	var r bundle.Request
	var days validity
	cmd := &cobra.Command{
		Use: "prepare FOLDER [NAME=ADDRESS...]", Short: "Write the keys of a secure cluster, and a bundle for each node", SuggestFor: []string{"init", "cluster"},
		Long: `Write the keys of a secure cluster into FOLDER, with a bundle for each node, the file client.conf
for stemectl, and haproxy.cfg and nginx.conf for a load balancer. Run it on a machine that is not a
node, and install each bundle with "stemedb setup".

An ADDRESS is the IP address or host name by which the other nodes reach the node. It may have the
HTTP port, and the node then also uses the ports 2 and 3 above it. Further names for its certificate
follow after commas.

Run it again to add a node, to replace one, or to renew the certificates. The folder keeps its nodes,
certificate authority (CA) and settings, and gets new bundles, which hold no admin key and cannot
bootstrap a cluster. The procedures are in docs/operate/operations.md.

With --backup-url, the leader takes a full backup every day and a log backup every ten minutes. They
are encrypted for FOLDER/backup-identity.txt, which no node gets. The nodes do get the bucket's
endpoint, region and access key, from your AWS_… variables or profile. Give the flag again to replace
those, and use --set to change the schedule. See docs/operate/production.md.

With --kubernetes NAMESPACE, it writes FOLDER/secret for "kubectl create secret" instead of bundles.
Its certificate covers any number of pods. If the cluster's domain is not cluster.local, write
NAMESPACE.svc.DOMAIN. Further names follow after commas. See docs/operate/kubernetes.md.`,
		Example: `  stemedb prepare cluster db1=192.0.2.1 db2=192.0.2.2 db3=192.0.2.3
  stemedb prepare cluster db4=192.0.2.4,db4.example.com --read-replica db4
  stemedb prepare cluster --backup-url s3://my-bucket/stemedb
  stemedb prepare cluster --kubernetes db
  stemedb prepare cluster --rotate authority,gossip-key`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if r.Validity, err = days.duration(); err != nil {
				return err
			}
			r.Nodes = args[1:]
			if args[0] == "" || strings.Contains(filepath.Base(args[0]), "=") {
				return fmt.Errorf("name the folder first, as in: stemedb prepare cluster %s", strings.Join(args, " "))
			}
			if err := bundle.Prepare(cmd.Context(), args[0], r, cmd.OutOrStdout()); err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&r.Kubernetes, "kubernetes", "", "namespace of the pods, for which it writes a secret instead of bundles")
	flags.StringVar(&r.BackupURL, "backup-url", "", "s3://BUCKET/PREFIX or shared folder for encrypted backups with point-in-time recovery")
	flags.StringSliceVar(&r.Remove, "remove", nil, "nodes to forget; this does not take them out of the running cluster")
	flags.StringSliceVar(&r.Replicas, "read-replica", nil, "nodes that hold all data but never vote")
	flags.StringSliceVar(&r.Voters, "voter", nil, "read replicas that are to vote from now on")
	flags.StringArrayVar(&r.Settings, "set", nil, "setting for all nodes, as NAME=VALUE; NAME= removes it")
	flags.StringSliceVar(&r.Rotate, "rotate", nil, "take the next of three steps that replace the CA (authority), the gossip key (gossip-key) or both")
	flags.BoolVar(&r.Force, "force", false, "take the step of --rotate without asking the nodes whether they have taken the one before")
	flags.BoolVar(&r.Found, "found", false, "write bundles that bootstrap the cluster, if it has never started")
	flags.StringVar(&r.Adopt, "adopt", "", "folder with ca, gossip.key and root.key of a running cluster that was set up by hand")
	cmd.MarkFlagsMutuallyExclusive("found", "adopt", "rotate")
	days.flag(cmd, defaultNode)
	return cmd
}

func setupCommand() *cobra.Command {
	m := bundle.Machine{Systemctl: bundle.Systemctl, LookUp: net.DefaultResolver.LookupHost}
	cmd := &cobra.Command{
		Use: "setup BUNDLE", Short: "Install a node's bundle on this machine, and start the node", SuggestFor: []string{"install", "join"},
		Long: `Install a bundle from "stemedb prepare" on this machine, and start the node under systemd. Run it as
root. BUNDLE is a file, or - for standard input.

A running node is restarted, unless only its certificate and the settings of a first start change.
If it was ready, the command waits until it is ready again, unless its certificate had expired. The
bundle's settings become a block at the top of settings.env. Your own lines below it are kept, and
override it.`,
		Example: `  stemedb setup db1.bundle
  stemedb setup db1.bundle --no-start --settings-dir db1/settings --data-dir db1/data`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := install(cmd, args[0], &m); err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&m.SettingsDir, "settings-dir", "/etc/stemedb", "folder for the settings and keys, which its owner and group may read")
	flags.StringVar(&m.DataDir, "data-dir", "", "folder for the node's data, if settings.env names none (default "+bundle.DefaultDataDir+")")
	flags.BoolVar(&m.NoStart, "no-start", false, "only install the files, as on a machine without systemd")
	flags.BoolVar(&m.Force, "force", false, "accept an older bundle, one of another cluster, or one for an address that this machine lacks")
	return cmd
}

func install(cmd *cobra.Command, path string, m *bundle.Machine) (err error) {
	for _, dir := range []*string{&m.SettingsDir, &m.DataDir} {
		if *dir != "" {
			if *dir, err = filepath.Abs(*dir); err != nil {
				return err
			}
		}
	}
	if m.SettingsDir == "" {
		return errors.New("--settings-dir is empty: give a folder")
	}
	in := cmd.InOrStdin()
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("read the bundle: %w", err)
		}
		defer file.Close()
		in = file
	}
	b, err := bundle.Read(in)
	if err != nil {
		return err
	}
	m.Out = cmd.OutOrStdout()
	return m.Install(cmd.Context(), b)
}
