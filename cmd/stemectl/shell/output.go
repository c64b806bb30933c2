package shell

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

// outputFormats are those of any command, by the extension of a file.
var outputFormats = map[string]string{"txt": "table", "json": "json", "ndjson": "ndjson", "jsonl": "ndjson", "csv": "csv", "xlsx": "xlsx"}

// ownFormats is the annotation with the formats of a command that writes its own file.
const ownFormats = "stemectl-own-formats"

// WritesFile marks a command that writes rows to its argument FILE in a --format, so that -o can give both.
func (a *App) WritesFile(cmd *cobra.Command, formats ...string) *cobra.Command {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[ownFormats] = strings.Join(formats, " ")
	for _, step := range []*func(*cobra.Command, []string) error{&cmd.PreRunE, &cmd.RunE} {
		if run := *step; run != nil && strings.Contains(cmd.Use, "FILE") {
			*step = func(cmd *cobra.Command, args []string) error {
				if a.OutputFile(cmd) == "" {
					return run(cmd, args)
				}
				if err := Required(len(args) == 0, "name the file only once: as FILE or with -o"); err != nil {
					return err
				}
				return run(cmd, []string{a.file})
			}
		}
	}
	return cmd
}

// printsSecrets is the annotation of a command whose output may contain a secret.
const printsSecrets = "stemectl-prints-secrets"

// PrintsSecrets marks commands, and those below them, so that only its owner can read a file with their output.
func PrintsSecrets(commands ...*cobra.Command) {
	for _, cmd := range commands {
		if cmd.Annotations == nil {
			cmd.Annotations = map[string]string{}
		}
		cmd.Annotations[printsSecrets] = "true"
		PrintsSecrets(cmd.Commands()...)
	}
}

// OutputFile returns the file that -o names for a command. One that another command runs has none.
func (a *App) OutputFile(cmd *cobra.Command) string {
	if cmd != a.running {
		return ""
	}
	return a.file
}

// Streams reports whether what a command prints appears at once. A file and a sheet wait for its end.
func (a *App) Streams() bool { return a.file == "" && !a.isSheet() }

func (a *App) isSheet() bool { return a.format == "csv" || a.format == "xlsx" }

// TakeSheet returns csv or xlsx if --output asks for that, and otherwise "". The command must then write that
// format to its output itself, which lets it keep the types and the exact texts of cells.
func (a *App) TakeSheet(cmd *cobra.Command) string {
	out, converts := cmd.OutOrStdout().(*converter)
	if !converts || !a.isSheet() {
		return ""
	}
	out.format = "table" // which is passed on as it is
	return a.format
}

// chooseOutput reads --json and --output, and makes the command write there.
func (a *App) chooseOutput(cmd *cobra.Command) error {
	given := a.Output
	format := given
	own := strings.Fields(cmd.Annotations[ownFormats])
	if extension := filepath.Ext(given); extension != "" {
		a.file, format = given, strings.ToLower(extension[1:])
		if err := checkReplaceable(cmd, given); err != nil {
			return err
		}
	} else if filepath.Base(given) != given && atomicfile.IsStream(given) { // such as /dev/stdout, which gets what a pipe gets
		a.file = given
		switch {
		case a.json:
			format = "json"
		case len(own) > 0:
			format = own[0]
		default:
			format = "txt"
		}
	}
	plain := a.file == "" && (format == "table" || format == "json")
	if a.json && cmd.Flags().Changed("output") && !strings.Contains(format, "json") {
		return Usage(fmt.Errorf("--json and --output %s ask for different formats", Argument(given)))
	}
	a.Output = "table"
	if a.json || plain && format == "json" {
		a.Output = "json"
	}
	switch {
	case plain && (!a.json || len(own) > 0):
		return nil
	case plain:
		format = "json"
	case slices.Contains(own, format) && a.file == "":
		return cmd.Flags().Set("format", format)
	case slices.Contains(own, format):
		return nil
	case len(own) > 0:
		formats := strings.Join(own, ", ")
		if cmd.Name() != "table" {
			formats += "; stemectl table has the most formats"
		}
		return Usage(fmt.Errorf("--output %q is neither table nor json, nor a format or file of %s", given, formats))
	case outputFormats[format] == "":
		return Usage(fmt.Errorf("--output %q is neither table nor json, nor a format or file of csv, xlsx, ndjson or txt%s", given, otherOutput(cmd)))
	}
	a.format = outputFormats[format]
	if strings.Contains(a.format, "json") {
		a.Output = "json"
	}
	if run := cmd.RunE; run != nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			return a.redirect(cmd, func() error { return run(cmd, args) })
		}
	}
	return nil
}

// checkReplaceable refuses a folder, which would show only once the command has run, and a file that the
// command is also given to read.
func checkReplaceable(cmd *cobra.Command, path string) error {
	is := func(name string, test func(os.FileInfo) bool) bool {
		info, err := os.Stat(name)
		return err == nil && test(info)
	}
	if is(path, os.FileInfo.IsDir) {
		return Usage(fmt.Errorf("--output %s is a folder: name a file%s", Argument(path), otherOutput(cmd)))
	}
	named := slices.Clone(cmd.Flags().Args())
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			named = append(named, list.GetSlice()...)
		} else if flag.Name != "output" {
			named = append(named, flag.Value.String())
		}
	})
	isUsed := func(target os.FileInfo) bool {
		return slices.ContainsFunc(named, func(name string) bool {
			return is(name, func(other os.FileInfo) bool { return os.SameFile(target, other) })
		})
	}
	return Required(!is(path, isUsed), "--output would replace a file that the command is also given: name another one")
}

// otherOutput names the flag by which a command is told where to put what it makes.
func otherOutput(cmd *cobra.Command) string {
	if cmd.Flag("dir") == nil {
		return ""
	}
	return "; for the folder of backups, run " + cmd.CommandPath() + " --dir FOLDER"
}

// redirect runs a command with its output in the chosen format and file. The file is begun first, so that a
// wrong path changes nothing. It is kept only if the command runs to its end.
func (a *App) redirect(cmd *cobra.Command, run func() error) (failure error) {
	fill := func(w io.Writer) error {
		out := &converter{to: w, format: a.format}
		cmd.SetOut(out)
		failure = run()
		switch {
		case failure == nil:
		case !out.begun:
			return failure
		case a.file != "" && !atomicfile.IsStream(a.file) && !isFinding(failure):
			failure = fmt.Errorf("%w\n%s was not written, because the output may be incomplete; without --output you see it", failure, Argument(a.file))
			return failure
		}
		return out.finish(cmd.ErrOrStderr())
	}
	var err error
	switch {
	case a.file == "":
		err = fill(cmd.OutOrStdout())
	case cmd.Annotations[printsSecrets] != "":
		err = WriteOutput(cmd, a.file, atomicfile.Write, fill)
	default:
		err = WriteOutput(cmd, a.file, atomicfile.WriteDocument, fill)
	}
	if err == nil || errors.Is(err, failure) {
		return failure
	}
	return errors.Join(failure, fmt.Errorf("--output: %w", err))
}

// isFinding reports whether an error only sums up a complete report, as that of an import with refused rows.
func isFinding(err error) bool {
	return slices.Contains([]int{ExitPartial, ExitUnhealthy, ExitQuarantined}, ExitCode(err))
}

// converter passes on what is already in its format, and keeps the rest until the end.
type converter struct {
	to            io.Writer
	format        string
	begun, passes bool
	kept          bytes.Buffer
}

func (c *converter) Write(p []byte) (int, error) {
	if !c.begun && len(p) > 0 {
		isJSON := p[0] == '{' || json.Valid(p)
		c.begun, c.passes = true, c.format == "table" || strings.Contains(c.format, "json") && isJSON
	}
	if c.passes {
		return c.to.Write(p)
	}
	return c.kept.Write(p)
}

func (c *converter) finish(notes io.Writer) error {
	text := strings.TrimSuffix(c.kept.String(), "\n")
	switch {
	case c.passes || !c.begun:
		return nil
	case strings.Contains(c.format, "json"): // as of a command that prints a document
		return json.NewEncoder(c.to).Encode(map[string]string{"text": text})
	default:
		return writeSheet(c.to, notes, c.format, text)
	}
}

var heading = regexp.MustCompile(`^[A-Z][A-Z ]*\t`)

// writeSheet writes lines whose cells are separated by tabs. If they have a table under headings, that is the
// sheet, and the lines around it are notes.
func writeSheet(to, notes io.Writer, format, text string) error {
	lines := strings.Split(text, "\n")
	header, start := []string{"field", "value"}, slices.IndexFunc(lines, heading.MatchString)
	var rows [][]string
	for i, ended := 0, false; i < len(lines); i++ {
		cells := strings.Split(lines[i], "\t")
		ended = ended || start >= 0 && i > start && lines[i] == ""
		switch {
		case i == start:
			header = cells
		case i > start && !ended && len(cells) > 1:
			rows = append(rows, cells)
		case lines[i] != "":
			fmt.Fprintln(notes, strings.Join(cells, "  "))
		}
	}
	for _, row := range rows {
		for len(header) < len(row) {
			header = append(header, fmt.Sprint("column ", len(header)+1))
		}
	}
	out, err := sheet.New(to, sheet.Format{Name: format}, sheet.Texts(header...))
	if err != nil {
		return err
	}
	for _, row := range rows {
		cells := make([]any, len(header))
		for i, cell := range row {
			cells[i] = cell
		}
		if err := out.Row(cells...); err != nil {
			out.Abort()
			return err
		}
	}
	if strings.Contains(text, "…") {
		fmt.Fprintln(notes, "note: cells with … are shortened as on the screen; a .json file has them whole")
	}
	for _, note := range sheet.Notes(out) {
		fmt.Fprintln(notes, "note:", strings.Split(note, ";")[0]) // the rest names a flag of other commands
	}
	return out.Close()
}
