package archive

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func VerifyCommand(a *shell.App) *cobra.Command {
	var keys shell.NodeKeyFlags
	var signatureFile string
	var require bool
	cmd := &cobra.Command{
		Use: "verify FILE", Short: "Check the hashes and signatures of an export offline",
		Long: `Check a file written by "stemectl backup export" without contacting a node. FILE may be - for standard
input.

The command checks the hash and signatures of every claim, vote, epoch, supersession and
endorsement, as well as the order, number and overall hash of the lines. If it fails, it reports the
line of the first error and the number of errors.

Only the node's signature, in FILE.sig, shows that nothing was left out. Without that file the
command passes and says "not signed". With --require-signature it fails instead, and the signer must
be in the list given by --keys, or equal --node-key. Either of those implies --require-signature.`,
		Example: `  stemectl backup verify-export all.ndjson
  stemectl cluster keys -o json > node-keys.json
  stemectl backup verify-export all.ndjson --require-signature --keys node-keys.json`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.Required(signatureFile != "-", "--signature takes a file"); err != nil {
				return err
			}
			in, err := shell.OpenInput(cmd, args[0])
			if err != nil {
				return err
			}
			defer in.Close()
			signature, err := readSignature(cmd, args[0], signatureFile)
			switch {
			case err != nil:
				return err
			case signature == nil && (require || keys.Given()):
				return fmt.Errorf("the export is not signed: its signature must be beside it, with %s added to the name, or be named by --signature", signatureSuffix)
			case require && !keys.Given():
				return shell.Usage(errors.New("say which node keys to trust: --keys FILE, as printed by stemectl cluster keys -o json, or --node-key KEY"))
			}
			x, err := readExport(cmd, in, false)
			if err == nil && signature != nil {
				err = x.checkSignature(string(signature), &keys)
			}
			if err != nil {
				return err
			}
			return showExport(a, cmd, cmd.OutOrStdout(), x, x.sayValid)
		},
	}
	keys.Add(cmd)
	cmd.Flags().StringVar(&signatureFile, "signature", "", "file with the node's signature (default: FILE"+signatureSuffix+")")
	cmd.Flags().BoolVar(&require, "require-signature", false, "fail unless a trusted node key has signed the export")
	return cmd
}

// The warnings on exports and receipts that are valid.
const (
	legacyWarning    = "%d signatures are of version 1 and do not cover the value"
	ownerlessWarning = "%d signatures are not valid, because nobody owns their keys; they do not count"
)

// signatureSuffix is added to the name of an export for that of its signature.
const signatureSuffix = ".sig"

// signaturePath is where the signature of an export is, "" if it has no place.
func signaturePath(exportPath, named string) string {
	if exportPath == "-" {
		return named
	}
	return cmp.Or(named, exportPath+signatureSuffix)
}

// readSignature returns nil if the user has named no file, and there is none beside the export.
func readSignature(cmd *cobra.Command, exportPath, named string) ([]byte, error) {
	path := signaturePath(exportPath, named)
	if path == "" {
		return nil, nil
	}
	raw, err := shell.ReadInput(cmd, path, proof.MaxSignatureBytes)
	if named == "" && errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return append([]byte{}, raw...), err
}

// checkedExport is an export that holds.
type checkedExport struct {
	*export.Report
	sum assertion.Hash
	// signer is nil if it is not signed, and node is empty unless the user trusts the signer.
	signer *assertion.AgentID
	node   string
	// signatureFile is where the command has written the signature.
	signatureFile string
}

// readExport checks an export. trusted skips the signatures of its records.
func readExport(cmd *cobra.Command, in io.Reader, trusted bool) (*checkedExport, error) {
	meter, sum := shell.NewMeter(cmd.ErrOrStderr()), sha256.New()
	defer meter.EndLine()
	report, err := export.Read(io.TeeReader(in, sum), export.Options{Trusted: trusted, Each: func(_ []export.Record, through int) error {
		meter.Count(through-1, "records")
		return cmd.Context().Err()
	}})
	if err != nil {
		return nil, err
	}
	return &checkedExport{Report: report, sum: assertion.Hash(sum.Sum(nil))}, report.Err()
}

func (x *checkedExport) checkSignature(signature string, keys *shell.NodeKeyFlags) error {
	signer, err := proof.CheckExport(signature, x.Header.ClusterID, x.sum)
	if err != nil {
		return fmt.Errorf("the node's signature: %w", err)
	}
	x.signer = &signer
	x.node, err = keys.NodeOf("the export", x.Header.ClusterID, signer)
	return err
}
