package shell

import (
	"io"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func onScreen(t *testing.T, width int, verbose bool, printer func(io.Writer)) string {
	t.Helper()
	var out strings.Builder
	app := &App{DataDir: "db"}
	screen := &Screen{Width: width, Verbose: verbose, out: &out, app: app}
	printer(screen)
	err := screen.Flush()
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestOnePrinterWritesForPeopleAndForPrograms(t *testing.T) {
	printer := func(w io.Writer) {
		Headings(w, "NAME", Text("VALUE"), Detail("VOICES"), "NOTE", "DATE")
		Row(w, "丹麦", "a value that is too long for the table", 2, "", "2020")
		Row(w, "Ze\u0301ta", "\x1b", 1, "", "2021")
		Row(w)
		Headings(w, "EMPTY", "TABLE", "HERE")
		Paragraph(w, "why", "it is a long text, which takes two lines")
		Remark(w, "2 found", "Found 2 rows.")
		Row(w, "see stemectl names pairs")
		More(w, "abc")
	}
	const brief = "NAME  VALUE               DATE\n" +
		"丹麦  a value that is t…  2020\n" +
		"Ze\u0301ta  \\x1b                2021\n\n" +
		"why  it is a long text, which\n     takes two lines\n" +
		"Found 2 rows.\nsee stemectl names pairs\nThere are more. Raise --limit, or add --verbose to get the cursor of the next page.\n"
	if got := onScreen(t, 30, false, printer); got != brief {
		t.Errorf("a person gets\n%s\nwant\n%s", got, brief)
	}
	var piped strings.Builder
	printer(&piped)
	for got, parts := range map[string][]string{
		onScreen(t, 30, true, printer): {"VOICES  DATE\n", "too long for the table  2", "add --cursor abc\n"},
		piped.String():                 {"VOICES\tNOTE\tDATE\n", "EMPTY\t", "which takes", "\n2 found\nsee stemectl names pairs\nmore: --cursor abc\n"},
	} {
		for _, part := range parts {
			if !strings.Contains(got, part) {
				t.Errorf("%q is missing from\n%s", part, got)
			}
		}
	}
}

func TestCuttingAndWrappingKeepToTheWidth(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(rapid.SampledFrom([]rune("ab 丹\u0301"))).Draw(t, "text")
		width := rapid.IntRange(1, 12).Draw(t, "width")
		if cut := Cut(text, width); Width(cut) > width || Width(text) <= width && cut != text {
			t.Errorf("it is cut to %q", cut)
		}
		lines := wrap(text, width)
		if strings.Join(lines, " ") != text {
			t.Errorf("the lines %q are another text", lines)
		}
		for _, line := range lines {
			if Width(line) > width && strings.Contains(strings.TrimLeft(line, " "), " ") {
				t.Errorf("the line %q could be shorter", line)
			}
		}
	})
}
