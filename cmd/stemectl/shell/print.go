package shell

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
)

// Show prints an answer: as JSON for programs, or by table for people.
func (a *App) Show(cmd *cobra.Command, answer any, table func(w io.Writer)) error {
	if a.isSheet() {
		if err := RefuseIncomplete(cmd, answer); err != nil {
			return err
		}
	}

	defer a.warnIfIncomplete(cmd, answer)

	out := cmd.OutOrStdout()
	switch {
	case a.Output == "json":
		e := json.NewEncoder(out)
		if a.format != "ndjson" {
			e.SetIndent("", "  ")
		}
		return e.Encode(answer)
	case a.isSheet(): // whose cells are still separated by tabs
		table(out)
		return nil
	case a.ForPeople(cmd):
		screen := a.Screen(cmd)
		table(screen)
		return screen.Flush()
	}
	return Align(out, table)
}

// ShowJSONList prints the same JSON as Show does for a slice, but holds only one item at a time.
// If an item fails, the list ends before it.
func (a *App) ShowJSONList(cmd *cobra.Command, count int, item func(i int) (any, error)) error {
	out := cmd.OutOrStdout()
	if c, ok := out.(*converter); ok { // it would not take the start of a list for JSON
		c.begun, c.passes = true, true
	}

	indent, end := "\n  ", "\n]\n"
	encode := func(v any) ([]byte, error) { return json.MarshalIndent(v, "  ", "  ") }
	if a.format == "ndjson" {
		indent, end = "", "]\n"
		encode = json.Marshal
	}

	opening, closing := "[", "[]\n"
	for i := range count {
		value, err := item(i)
		if err != nil {
			fmt.Fprint(out, closing)
			return err
		}

		text, err := encode(value)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(out, "%s%s%s", opening, indent, text); err != nil {
			return err
		}
		opening, closing = ",", end
	}

	_, err := fmt.Fprint(out, closing)
	return err
}

// Align prints rows in columns.
func Align(out io.Writer, table func(w io.Writer)) error {
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	table(w)
	return w.Flush()
}

func Row(w io.Writer, cells ...any) {
	for i, c := range cells {
		if i > 0 {
			fmt.Fprint(w, "\t")
		}
		if value, ok := c.(assertion.ObjectValue); ok {
			c = WholeValue(w, value)
		}
		fmt.Fprint(w, printable(fmt.Sprint(c)))
	}
	fmt.Fprintln(w)
}

// printable escapes control characters, with which stored text could add rows to a
// table or give commands to the terminal.
func printable(text string) string {
	var out strings.Builder
	for _, r := range text {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			out.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

// More says that a list has a further page. A person needs the cursor only if a higher limit is not enough.
func More(w io.Writer, cursor string) {
	switch {
	case cursor == "":
	case Detailed(w):
		Remark(w, "more: --cursor "+cursor, "For the next page, add --cursor "+cursor)
	default:
		Row(w, "There are more. Raise --limit, or add --verbose to get the cursor of the next page.")
	}
}

func Day(unix uint64) string { return time.Unix(int64(unix), 0).UTC().Format(time.DateOnly) }

func Moment(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }

func Percent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }

// Shorten keeps a table readable.
func Shorten(text string, most int) string { return display.Shorten(text, most) }

// valueWidth bounds a value in a table or a sentence.
const valueWidth = 60

// Value is a value for a person's table or sentence, a dash where there is none.
func Value(v *assertion.ObjectValue) string {
	if v == nil {
		return "–"
	}
	return Shorten(display.Value(*v), valueWidth)
}

// ValueFor is Value for a printer that also writes for programs.
func ValueFor(w io.Writer, v *assertion.ObjectValue) string {
	if v == nil {
		return Value(nil)
	}
	return Shorten(WholeValue(w, *v), valueWidth)
}

// WholeValue writes a value for the reader of a printer. Programs get the form that they know, in which a million is 1e+06.
func WholeValue(w io.Writer, v assertion.ObjectValue) string {
	if OnScreen(w) {
		return display.Value(v)
	}
	return v.String()
}

// SourceOf names the source of a claim.
func SourceOf(claim *v1.AssertionDetail) string {
	return v1.SourceName(claim.SourceHash, claim.SourceMetadata, func() string {
		if claim.Source == nil {
			return ""
		}
		return cmp.Or(claim.Source.Title, claim.Source.URI)
	})
}

func OrNone(s string) string { return cmp.Or(s, "(none)") }

func FindingList(all []assertion.Finding) string {
	names := make([]string, len(all))
	for i, f := range all {
		names[i] = f.String()
	}
	return strings.Join(names, ", ")
}

// CellWidth bounds an answer in a table of many.
const CellWidth = 100

// Decided is the values of a decision for a person.
func Decided(values []assertion.DecidedValue) string {
	return series.Decided(values, func(v assertion.ObjectValue) string { return Value(&v) })
}

// DecidedFor is Decided for a printer that also writes for programs.
func DecidedFor(w io.Writer, values []assertion.DecidedValue) string {
	return series.Decided(values, func(v assertion.ObjectValue) string { return ValueFor(w, &v) })
}
