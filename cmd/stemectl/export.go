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
		Use: "export [FILE]", Short: "Export signed data, or write claims or answers to a spreadsheet",
		Long: `Export all claims with their signatures, and everything else that answers depend on. The result is
NDJSON, which "stemectl verify" checks offline and "stemectl import" loads into another cluster. The
file appears only once it is complete. FILE may be - for standard output, and may be left out with
--format csv or ndjson. A signed export needs an admin API key.

The command prints the content digest, which is equal for two clusters with the same content. To
compare clusters without keeping files, export to - and discard standard output.

As csv or xlsx, the export has a row for each claim that queries show. With --answers, in any
format, it has a row for each value of each answer. A read-only API key is enough for both.`,
		Example: "  stemectl export all.ndjson\n  stemectl export answers.xlsx --answers --lens authority",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := required(len(args) == 1 || format == "csv" || format == "ndjson", "FILE is missing: name a file, or - for standard output"); err != nil {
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
			answers = answers || lens != ""
			q.Consistency = f.consistency()
			c, err := a.client()
			if err != nil {
				return err
			}
			if format == "ndjson" && !answers {
				return a.exportSigned(cmd, c, q, path)
			}
			if err := required(q.Since == 0, "--since is for signed exports; stemectl diff shows which answers changed"); err != nil {
				return err
			}
			rows := tableExport{client: c, ofAnswers: answers, query: client.Query{
				Lens: lens, Subject: q.Subject, Predicate: q.Predicate, NoAliases: noAliases, Limit: v1.MaxLimit, Consistency: q.Consistency,
			}}
			return rows.run(cmd, path, format)
		},
	}
	f.add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&q.Subject, "subject", "", "only claims on this subject (a trailing * makes it a prefix), and related records")
	flags.StringVar(&q.Predicate, "predicate", "", "only claims on this predicate, and related records")
	flags.Uint64Var(&q.Since, "since", 0, "only what was committed after this log index, such as that of an earlier export")
	flags.StringVar(&format, "format", "", "csv, ndjson or xlsx (default: by the file's extension, else ndjson)")
	flags.BoolVar(&answers, "answers", false, "write resolved answers instead of claims")
	flags.StringVar(&lens, "lens", "", lensUsage+"; implies --answers")
	flags.BoolVar(&noAliases, "no-aliases", false, "in a table, do not include claims that were made under an alias")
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
