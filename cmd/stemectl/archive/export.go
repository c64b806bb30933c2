package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/proof"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/query/exporter"
)

func ExportCommand(a *shell.App) *cobra.Command {
	var f shell.ReadFlags
	var q client.ExportQuery
	var format, lens, signatureFile, since string
	var answers, noAliases bool
	var table read.Output
	cmd := &cobra.Command{
		Use: "export [FILE]", Short: "Export signed data, or write claims or answers to a spreadsheet",
		Long: `Export all claims with their signatures, and everything else that answers depend on. The result is
NDJSON, which "stemectl backup verify-export" checks offline and "stemectl import" loads into another cluster. The
file appears only once it is complete. Without FILE, or with -, it goes to standard output, but to a
terminal only with - or --format. A signed export needs an admin API key.

The node signs what it has sent, and the command writes that signature to FILE.sig. For an export to
standard output, name its file with --signature.

The command prints the content digest, which is equal for two clusters with the same content. To
compare clusters without keeping files, export to - and discard standard output.

As csv or xlsx, the export has a row for each claim that queries show. With --answers, in any
format, it has a row for each value of each answer. A read-only API key is enough for both.`,
		Example: "  stemectl backup export all.ndjson\n  stemectl backup export answers.xlsx --answers --lens authority",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.RefuseEmptySelection(cmd); err != nil {
				return err
			}
			if err := shell.Required(len(args) == 1 || format == "csv" || format == "ndjson" || shell.Redirected(cmd), "FILE is missing: name a file, or - for standard output"); err != nil {
				return err
			}
			path := "-"
			if len(args) == 1 {
				path = args[0]
			} else if format == "" {
				fmt.Fprintln(cmd.ErrOrStderr(), "note: the output is NDJSON; for a spreadsheet, or for the node's signature beside it, name the file: stemectl backup export FILE")
			}
			format = cmp.Or(format, formatOf(path))
			if err := shell.Required(format == "csv" || format == "ndjson" || format == "xlsx", "--format takes csv, ndjson or xlsx"); err != nil {
				return err
			}
			answers = answers || lens != ""
			q.Consistency = f.Consistency()
			c, err := a.Client()
			if err != nil {
				return err
			}
			if q.Since, err = indexBefore(cmd.Context(), c, since); err != nil {
				return err
			}
			if format == "ndjson" && !answers {
				return exportSigned(a, cmd, c, q, path, signatureFile)
			}
			if err := shell.Required(signatureFile == "", "--signature is for signed exports; nodes do not sign tables"); err != nil {
				return err
			}
			if err := shell.Required(since == "" || since == "0", "--since is for signed exports; stemectl answer diff shows which answers changed"); err != nil {
				return err
			}
			rows := tableExport{client: c, ofAnswers: answers, query: client.Query{
				Lens: lens, Subject: q.Subject, Predicate: q.Predicate, NoAliases: noAliases, Limit: v1.MaxLimit, Consistency: q.Consistency,
			}}
			table.Path, table.Format = path, format
			if err := rows.run(cmd, table); err != nil {
				return err
			}
			if !answers && cmd.CalledAs() != "" { // and not by a job
				fmt.Fprintf(cmd.ErrOrStderr(), "note: each row is a claim; for the answers, with a row for each subject, run stemectl table -o FILE.%s%s\n", format, a.Where())
			}
			return nil
		},
	}
	f.Add(cmd)
	table.AddCSVFlag(cmd)
	shell.AddStrictFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&q.Subject, "subject", "", "only claims on this subject (a trailing * makes it a prefix), and related records")
	flags.StringVar(&q.Predicate, "predicate", "", "only claims on this predicate, and related records")
	flags.StringVar(&since, "since", "", "only what was committed after this log index, such as that of an earlier export, or from a time on that is no plain number, such as 2024-01")
	flags.StringVar(&format, "format", "", "csv, ndjson or xlsx (default: by the file's extension, else ndjson)")
	flags.StringVar(&signatureFile, "signature", "", "file for the node's signature (default: FILE"+signatureSuffix+")")
	flags.BoolVar(&answers, "answers", false, "write resolved answers instead of claims")
	flags.StringVar(&lens, "lens", "", shell.LensUsage+"; implies --answers")
	flags.BoolVar(&noAliases, "no-aliases", false, "in a table, do not include claims that were made under an alias")
	return cmd
}

// indexBefore reads --since. A number is a log index, and anything else a time.
func indexBefore(ctx context.Context, c *client.Client, since string) (uint64, error) {
	if index, err := strconv.ParseUint(cmp.Or(since, "0"), 10, 64); err == nil {
		return index, nil
	}
	before, err := shell.StartOfFeed(ctx, c, "", since)
	if err != nil || before == "" {
		return 0, err
	}
	position, err := v1.ParsePosition(before)
	return position.Index, err
}

func formatOf(path string) string {
	if extension := strings.ToLower(filepath.Ext(path)); extension == ".csv" || extension == ".xlsx" {
		return extension[1:]
	}
	return "ndjson"
}

func exportSigned(a *shell.App, cmd *cobra.Command, c *client.Client, q client.ExportQuery, path, named string) error {
	signatureFile := signaturePath(path, named)
	isStream := atomicfile.IsStream(path)
	if isStream && named == "" {
		signatureFile = ""
		cmd.PrintErrln("note: the node's signature has no place beside a pipe or a device; to keep it, add --signature FILE")
	}
	if err := shell.Required(signatureFile != "-" && filepath.Clean(signatureFile) != filepath.Clean(path), "--signature takes a file of its own"); err != nil {
		return err
	}
	if _, err := atomicfile.Resolve(signatureFile); err != nil { // before the export is replaced
		return err
	}
	q.Signed = signatureFile != ""
	body, err := c.Export(cmd.Context(), q)
	if q.Since > 0 && errors.Is(err, client.Code(v1.CodeHistoryMismatch)) {
		return fmt.Errorf("%w\nstart a mirror anew on an empty database, because it may have records that this one has lost", err)
	}
	if err != nil {
		return err
	}
	defer body.Close()
	var x *checkedExport
	in := proof.SplitExport(body)
	err = shell.WriteOutput(cmd, path, atomicfile.Write, func(w io.Writer) (err error) {
		// The signatures of the records are those that the cluster has verified.
		if x, err = readExport(cmd, io.TeeReader(in, w), true); err == nil && in.Signature != "" {
			err = x.checkSignature(in.Signature, new(shell.NodeKeyFlags))
		}
		if err == nil && q.Signed && in.Signature == "" {
			err = errors.New("it ends without the node's signature")
		}
		if err != nil {
			return fmt.Errorf("receive the export: %w", err)
		}
		return nil
	})
	if err == nil && q.Signed {
		err = atomicfile.WriteOutputBytes(cmd.Context(), signatureFile, atomicfile.Write, []byte(in.Signature))
	}
	if err != nil {
		return err
	}
	if sent, ok := body.(*client.ExportBody); ok && sent.CompleteFrom != "" {
		cmd.PrintErrln(exporter.ExpiredNote(sent.CompleteFrom))
	}
	if x.signer != nil {
		x.signatureFile = signatureFile
	}
	summary := func(w io.Writer) { x.sayWritten(w, path) }
	if path == "-" || isStream { // which may be the standard output too
		return showExport(a, cmd, cmd.ErrOrStderr(), x, summary)
	}
	return showExport(a, cmd, cmd.OutOrStdout(), x, summary)
}

func leftOutText(left export.LeftOut) string {
	return fmt.Sprintf("%s in quarantine, and %d rejected", table.Count(left.Waiting, "claim"), left.Rejected)
}

// exportSummary is what export and verify print as JSON.
type exportSummary struct {
	export.Header
	Records    map[string]int `json:"records"`
	Signatures int            `json:"signatures"`
	// Legacy counts signatures that do not cover the object.
	Legacy int `json:"legacy_signatures"`
	// Ownerless counts those that are not valid, because nobody owns their keys.
	Ownerless int    `json:"ownerless_signatures"`
	Digest    string `json:"content_digest"`
	// Signed says that NodeKey has signed the export. Node is its node, if the user trusts it.
	Signed  bool               `json:"signed"`
	NodeKey *assertion.AgentID `json:"node_key,omitempty"`
	Node    string             `json:"node,omitempty"`
}

func showExport(a *shell.App, cmd *cobra.Command, to io.Writer, r *checkedExport, say func(io.Writer)) error {
	cmd.SetOut(to)
	summary := exportSummary{Header: r.Header, Records: r.Trailer.Records, Signatures: r.Trailer.Signatures, Legacy: r.Legacy, Ownerless: r.Ownerless, Digest: r.Trailer.Digest.String(),
		Signed: r.signer != nil, NodeKey: r.signer, Node: r.node}
	return a.Tell(cmd, summary, say, func(w io.Writer) {
		shell.Row(w, "cluster", r.Header.ClusterID)
		shell.Row(w, "log index", r.Header.Index)
		shell.Row(w, "state of", shell.Moment(r.Header.CommittedAt))
		if s := r.Header.Selection; s != nil {
			shell.Row(w, "selection", fmt.Sprintf("partial: subject %q, predicate %q, since log index %d", s.Subject, s.Predicate, s.Since))
		}
		if left := r.Header.LeftOut; left != (export.LeftOut{}) {
			shell.Row(w, "left out", leftOutText(left))
		}
		for _, kind := range slices.Sorted(maps.Keys(r.Trailer.Records)) {
			shell.Row(w, kind, r.Trailer.Records[kind])
		}
		shell.Row(w, "signatures", r.Trailer.Signatures)
		if r.Legacy > 0 {
			shell.Row(w, "beware", fmt.Sprintf(legacyWarning, r.Legacy))
		}
		if r.Ownerless > 0 {
			shell.Row(w, "beware", fmt.Sprintf(ownerlessWarning, r.Ownerless))
		}
		shell.Row(w, "content digest", r.Trailer.Digest)
		switch {
		case r.signer == nil:
			shell.Row(w, "export", "not signed, so nothing shows that it is complete")
		case r.signatureFile != "":
			shell.Row(w, "export", "signed by the node in "+r.signatureFile)
		case r.node == "":
			shell.Row(w, "export", fmt.Sprintf("signed by the key %s; give --keys to check that it is one of your nodes", r.signer))
		default:
			shell.Row(w, "export", "signed by "+r.node)
		}
	})
}
