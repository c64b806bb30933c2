package table

import (
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
)

func encoded(t *testing.T, e encoding.Encoding, text string) string {
	t.Helper()
	if e == nil {
		return text
	}
	content, err := e.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestUnicodeIsRecognisedWithAndWithoutItsMark(t *testing.T) {
	const text = "a,b\r\n1,Łódź 東京\r\n"
	for _, c := range markedCharsets {
		contents := map[string]string{c.mark + encoded(t, c.encoding, text): c.name + ", byte-order mark"}
		if !strings.HasPrefix(c.name, "UTF-32") {
			contents[encoded(t, c.encoding, text)] = c.name
		}
		for content, layout := range contents {
			expect(t, content, Options{}, "2:1|Łódź 東京")
			same(t, layout, mustOpen(t, content, Options{}).Layout(), "CSV, "+layout+", separator comma, line ends CRLF, header in line 1")
			file := mustUnpack(t, "t", content, Resources{})
			same(t, layout, []bool{file.HasPrefix("a,b"), file.HasPrefix("a;b")}, []bool{true, false})
			plain, err := file.PlainText(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			got, err := io.ReadAll(plain)
			same(t, layout, string(got)+message(err), "a,b\n1,Łódź 東京\n")
		}
	}
}

func TestPlainTextIsCopiedOnlyIfItNeedsChanging(t *testing.T) {
	for content, want := range map[string]string{"a\nb": "a\nb", "\ufeffa\nb": "a\nb\n"} {
		plain, err := mustUnpack(t, "t", content, Resources{}).PlainText(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(plain)
		same(t, content, string(got)+message(err), want)
	}
}

func TestAFewZeroBytesDoNotMakeUTF16(t *testing.T) {
	padding := strings.Repeat("x", 64)
	for head, want := range map[string]string{
		"a\x00b\x00":                             "UTF-8",
		"a\x00b\x00c\x00":                        "UTF-16LE",
		"\x00a\x00b":                             "UTF-8",
		"\x00a\x00b\x00c":                        "UTF-16BE",
		padding + strings.Repeat("a\x00", 4):     "UTF-8",
		padding + strings.Repeat("a\x00", 5):     "UTF-16LE",
		"\x00x" + strings.Repeat("a\x00", 6):     "UTF-8",
		"\x00x" + strings.Repeat("a\x00", 7):     "UTF-16LE",
		"x\x00" + strings.Repeat("\x00a", 6):     "UTF-8",
		"x\x00" + strings.Repeat("\x00a", 7):     "UTF-16BE",
		"a,b\n1,x" + strings.Repeat("\x00", 200): "UTF-8",
	} {
		same(t, head, detectCharset(head).name, want)
	}
}

func TestTheRightEncodingIsOfferedFirst(t *testing.T) {
	for text, name := range map[string]string{
		"Crème brûlée, 5 €": "windows-1252",
		"Łódź, Wrocław":     "windows-1250",
		"Нижний Новгород":   "windows-1251",
		"とうきょう":             "shift_jis",
		"Zürich, Genève":    "macintosh",
	} {
		c, err := charsetNamed(name)
		if err != nil {
			t.Fatal(err)
		}
		content := "a;b\n1;" + encoded(t, c.encoding, text)
		lines := strings.Split(failure(t, content, Options{}, "a", "b"), "\n")
		if len(lines) != 7 {
			t.Fatalf("%s: got %q, want five choices and UTF-8", name, lines)
		}
		same(t, name, []string{lines[0], strings.Join(strings.Fields(lines[1]), " "), lines[6]}, []string{
			"line 2, column b: the file is not UTF-8 or UTF-16. Choose the encoding that reads correctly:",
			"--encoding " + name + " " + Quote(text),
			"  --encoding utf-8         refuses only the cells with such bytes",
		})
		expect(t, content, Options{Encoding: name}, "2:1|"+text)
	}
}

func TestWhatLooksWronglyDecoded(t *testing.T) {
	for text, want := range map[string]int{
		"McDonald\t& Sons": 0, "Öl für 5 €": 0, "Река": 0, "a\ufffd": 3, "a\u0081": 3, "é\t": 0, "5 ¤": 1, "aÖ": 1, "aя": 1, "яa": 1, "éè": 1, "я я": 0,
	} {
		same(t, text, oddity(text), want)
	}
}

func TestTheSampleOfAnEncodingBeginsNearItsFirstOddByte(t *testing.T) {
	got := failure(t, "a,b\n1,"+strings.Repeat("x", 300)+"\xfcy", Options{}, "b")
	if want := `windows-1252  "` + strings.Repeat("x", 20) + `üy"`; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAHeaderThatIsNotUTF8(t *testing.T) {
	const asks = "the header: the file is not UTF-8"
	for _, c := range []struct {
		content string
		options Options
		wanted  []string
		want    string
	}{
		{"H\xf6he,a", Options{}, nil, asks},
		{"H\xf6he,a", Options{}, []string{"Höhe"}, asks},
		{"{\"H\xf6he\":1}", Options{}, []string{"Höhe"}, asks},
		{"H\xf6he,a", Options{}, []string{"a"}, ""},
		{"H\xf6he,a", Options{Encoding: "utf-8"}, nil, ""},
	} {
		got, _, _ := strings.Cut(failure(t, c.content, c.options, c.wanted...), " or UTF-16")
		same(t, c.content, got, c.want)
	}
}

func TestBytesThatANamedEncodingLacksRefuseTheirCell(t *testing.T) {
	same(t, "Shift JIS", cellsOf(t, "a\nx\xff\ny\n", Options{Encoding: "cp932"}, "a"),
		[]Cell{{Text: "x\ufffd", Kind: Untyped, Problem: "\"x\ufffd\" is not valid cp932"}, untyped("y")})
	same(t, "UTF-8", cellsOf(t, "\ufeffa\nx\xff\n\ufffd\n", Options{}, "a"),
		[]Cell{{Text: "x\xff", Kind: Untyped, Problem: `"x\xff" is not valid UTF-8`}, untyped("\ufffd")})
}
