package table

import (
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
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

func TestAByteOrderMarkNamesTheEncoding(t *testing.T) {
	const text = "\ufeffa,b\r\n1,Łódź 東京\r\n"
	for name, e := range map[string]encoding.Encoding{
		"UTF-8":    nil,
		"UTF-16LE": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
		"UTF-16BE": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		content := encoded(t, e, text)
		expect(t, content, Options{Encoding: "windows-1252"}, "2:1|Łódź 東京")
		expect(t, encoded(t, e, text[len(byteOrderMark):]), Options{Encoding: name}, "2:1|Łódź 東京")
		same(t, name, mustOpen(t, content, Options{}).Layout(), "CSV, "+name+", byte-order mark, separator comma, line ends CRLF, header in line 1")

		file := mustUnpack(t, "t", content, Resources{})
		same(t, name, []bool{file.HasPrefix("a,b"), file.HasPrefix("a;b")}, []bool{true, false})
		plain, err := file.PlainText(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(plain)
		same(t, name, string(got)+message(err), "a,b\n1,Łódź 東京\n")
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

func TestBadBytesAnywhereNameTheirLine(t *testing.T) {
	const advice = ": save the file as UTF-8, or name its encoding, as in --encoding windows-1252"
	long := "a,b\n" + strings.Repeat("1,東京\n", 20_000) // some of whose characters lie across the reads
	for _, c := range []struct {
		content string
		options Options
		want    string
	}{
		{"H\xf6he,a", Options{}, "line 1 has bytes that are not UTF-8" + advice},
		{"a,unused\r\n1,x\r\n\xfc,2\r\n", Options{Encoding: "utf-8"}, "line 3 has bytes that are not UTF-8" + advice},
		{"a,unused\r1,\xfc\r", Options{}, "line 2 has bytes that are not UTF-8" + advice},
		{"{\"a\":1}\n{\"a\":2,\"b\":\"\xfc\"}", Options{}, "line 2 has bytes that are not UTF-8" + advice},
		{"a\nx\xff\n", Options{Encoding: "cp932"}, "line 2 has bytes that are not cp932" + advice},
		{long + "2,\xe6\x9d", Options{}, "line 20002 has bytes that are not UTF-8" + advice},
		{"a\x00,\x00b\x00\n\x00", Options{}, "line 1 has zero bytes, so the file is not UTF-8: if it is UTF-16, add --encoding utf-16le, or else save it as UTF-8"},
		{"a\nOslo\n", Options{Encoding: "latin1"}, ""},
		{long, Options{}, ""},
		{"a\n\ufffd\n", Options{}, ""},
		{"a,b\n1,2\n\xa9 us\n", Options{LastRow: 2}, ""},
		{"a,H\xf6he\n1,2\n", Options{Encoding: "latin-1"}, ""},
	} {
		same(t, c.content, failure(t, c.content, c.options, "a"), c.want)
	}
}

func TestANamedEncodingYieldsToUTF8(t *testing.T) {
	remembered := Remembered{Encoding: true}
	for _, c := range []struct {
		content string
		options Options
		want    string
	}{
		{"a\nTromsø\n", Options{Encoding: "latin1"}, "Tromsø"},
		{"a\nTroms\xf8\n", Options{Encoding: "latin1", Remembered: remembered}, "Tromsø"},
		{"a\n\xc2\xa5\n", Options{Encoding: "gbk"}, "楼"},
		{"a\n\xc2\xa5\n", Options{Encoding: "gbk", Remembered: remembered}, "¥"},
		{"a\n€\n", Options{Encoding: "euc-kr"}, "€"},
		{"a\nx\n", Options{Encoding: "utf-16le", Remembered: remembered}, "x"},
		{"a\x00\n\x00x\x00", Options{Encoding: "utf-16le", Remembered: remembered}, "x"},
	} {
		same(t, c.content, cellsOf(t, c.content, c.options, "a"), []Cell{untyped(c.want)})
	}
}
