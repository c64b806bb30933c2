package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/atomicfile"
)

func exportCommand(a *app) *cobra.Command {
	var f readFlags
	var q client.ExportQuery
	var format, lens string
	var answers, noAliases bool
	cmd := &cobra.Command{
		Use: "export FILE", Short: "Write everything signed to a file that verifies offline, or claims or answers to a spreadsheet", Args: cobra.MaximumNArgs(1),
		Long: `Writes the claims with all signatures, and what else answers rest on, to a
file (- for standard output): NDJSON that "stemectl verify" checks without a node and
"stemectl import" takes into another cluster. The file is there only once it is whole.
It takes an admin key.

What is printed is the content digest: two clusters that hold the same have the
same. To compare them without files, export to - and send that nowhere.

As csv or xlsx it writes a row for each claim that queries show, and with --answers,
in any format, a row for each answer. These take only a key that may read.`,
		Example: "  stemectl export all.ndjson\n  stemectl export answers.xlsx --answers --lens authority",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := required(len(args) == 1 || format == "csv" || format == "ndjson", "name a file, or - for standard output"); err != nil {
				return err
			}
			path := "-"
			if len(args) == 1 {
				path = args[0]
			}
			format = cmp.Or(format, formatOf(path))
			if err := required(format == "csv" || format == "ndjson" || format == "xlsx", "--format takes csv, ndjson or xlsx"); err != nil {
				return err
			}
			if answers {
				lens = cmp.Or(lens, "consensus")
			}
			q.Consistency = f.consistency()
			c, err := a.client()
			if err != nil {
				return err
			}
			if format == "ndjson" && lens == "" {
				return a.exportSigned(cmd, c, q, path)
			}
			if err := required(q.Since == 0, "--since is for signed exports; stemectl diff shows which answers changed"); err != nil {
				return err
			}
			rows := tableExport{client: c, lens: lens, query: client.Query{
				Subject: q.Subject, Predicate: q.Predicate, NoAliases: noAliases, Limit: v1.MaxLimit, Consistency: q.Consistency,
			}}
			return rows.run(cmd, path, format)
		},
	}
	f.add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&q.Subject, "subject", "", "only claims on this subject, or on those that begin with it if it ends in *, and what bears on them")
	flags.StringVar(&q.Predicate, "predicate", "", "only claims on this predicate, and what bears on them")
	flags.Uint64Var(&q.Since, "since", 0, "only what was committed after this log index, such as that of an earlier export")
	flags.StringVar(&format, "format", "", "csv, ndjson or xlsx (default: by the file's extension, else ndjson)")
	flags.BoolVar(&answers, "answers", false, "write resolved answers instead of claims")
	flags.StringVar(&lens, "lens", "", "the lens that resolves (default consensus); implies --answers")
	flags.BoolVar(&noAliases, "no-aliases", false, "in a table, read each question under the one name only")
	return cmd
}

func formatOf(path string) string {
	if extension := strings.ToLower(filepath.Ext(path)); extension == ".csv" || extension == ".xlsx" {
		return extension[1:]
	}
	return "ndjson"
}

func (a *app) exportSigned(cmd *cobra.Command, c *client.Client, q client.ExportQuery, path string) error {
	body, err := c.Export(cmd.Context(), q)
	if err != nil {
		return err
	}
	defer body.Close()
	var report *export.Report
	err = writeOutput(cmd, path, func(w io.Writer) (err error) {
		report, err = receive(cmd, w, body)
		return err
	})
	if err != nil {
		return err
	}
	if path == "-" {
		return a.showReport(cmd, cmd.ErrOrStderr(), report)
	}
	return a.showReport(cmd, cmd.OutOrStdout(), report)
}

// receive copies an export and checks that it is whole. Its signatures are those
// that the cluster has verified.
func receive(cmd *cobra.Command, to io.Writer, from io.Reader) (*export.Report, error) {
	counted := progressOf(cmd.ErrOrStderr(), "records")
	defer counted.finish()
	report, err := export.Read(io.TeeReader(from, to), export.Options{Trusted: true, Each: func(_ []export.Record, through int) error {
		counted.show(through - 1)
		return nil
	}})
	if err == nil {
		err = report.Err()
	}
	if err != nil {
		return nil, fmt.Errorf("receive the export: %w", err)
	}
	return report, nil
}

// writeOutput fills a file, whole or not at all, or the standard output for -.
func writeOutput(cmd *cobra.Command, path string, fill func(io.Writer) error) error {
	if path == "-" {
		return fill(cmd.OutOrStdout())
	}
	return atomicfile.Write(path, fill)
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
}

func (a *app) showReport(cmd *cobra.Command, to io.Writer, r *export.Report) error {
	cmd.SetOut(to)
	summary := exportSummary{Header: r.Header, Records: r.Trailer.Records, Signatures: r.Trailer.Signatures, Legacy: r.Legacy, Ownerless: r.Ownerless, Digest: r.Trailer.Digest.String()}
	return a.show(cmd, summary, func(w io.Writer) {
		row(w, "cluster", r.Header.ClusterID)
		row(w, "log index", r.Header.Index)
		row(w, "state of", moment(r.Header.CommittedAt))
		if s := r.Header.Selection; s != nil {
			row(w, "selection", fmt.Sprintf("partial: subject %q, predicate %q, since log index %d", s.Subject, s.Predicate, s.Since))
		}
		for _, kind := range slices.Sorted(maps.Keys(r.Trailer.Records)) {
			row(w, kind, r.Trailer.Records[kind])
		}
		row(w, "signatures", r.Trailer.Signatures)
		if r.Legacy > 0 {
			row(w, "beware", fmt.Sprintf("%d signatures are of version 1 and do not cover the value", r.Legacy))
		}
		if r.Ownerless > 0 {
			row(w, "beware", fmt.Sprintf("%d signatures are not valid, because nobody owns their keys; they do not count", r.Ownerless))
		}
		row(w, "content digest", r.Trailer.Digest)
	})
}
