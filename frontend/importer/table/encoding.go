package table

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	utf "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

const byteOrderMark = "\ufeff"

// charset is the encoding of a text file.
type charset struct {
	name     string
	encoding encoding.Encoding // nil for UTF-8, whose bad bytes must stay visible
	mark     string
	assumed  bool // neither the file nor the user has named it
}

var (
	utf16LE = utf.UTF16(utf.LittleEndian, utf.IgnoreBOM)
	utf16BE = utf.UTF16(utf.BigEndian, utf.IgnoreBOM)

	// UTF-32LE comes first because its mark begins with that of UTF-16LE.
	markedCharsets = []charset{
		{name: "UTF-32LE", mark: "\xff\xfe\x00\x00", encoding: utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)},
		{name: "UTF-32BE", mark: "\x00\x00\xfe\xff", encoding: utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)},
		{name: "UTF-16LE", mark: "\xff\xfe", encoding: utf16LE},
		{name: "UTF-16BE", mark: "\xfe\xff", encoding: utf16BE},
		{name: "UTF-8", mark: byteOrderMark},
	}

	// legacyEncodings are offered for text that is not Unicode, the commonest first.
	legacyEncodings = []string{
		"windows-1252", "windows-1250", "windows-1251", "shift_jis", "gbk", "euc-kr", "big5",
		"macintosh", "cp850", "windows-1253", "windows-1254",
	}
	encodingAliases = map[string]string{
		"latin-1": "latin1", "macroman": "macintosh", "mac-roman": "macintosh", "utf-8-sig": "utf-8",
		"utf16": "utf-16", "cp932": "shift_jis", "cp936": "gbk", "cp949": "euc-kr", "cp950": "big5",
	}
)

func charsetNamed(name string) (charset, error) {
	label := cmp.Or(encodingAliases[strings.ToLower(name)], name)
	e, err := htmlindex.Get(label)
	if err != nil {
		e, err = ianaindex.IANA.Encoding(label)
	}
	switch {
	case err != nil || e == nil || e == encoding.Replacement:
		return charset{}, fmt.Errorf("--encoding %s is unknown: use a name such as utf-8, utf-16le, %s",
			Quote(name), strings.Join(legacyEncodings, ", "))
	case e == utf.UTF8:
		return charset{name: "UTF-8"}, nil
	}
	return charset{name: strings.TrimSpace(name), encoding: e}, nil
}

func detectCharset(head string) charset {
	for _, c := range markedCharsets {
		if strings.HasPrefix(head, c.mark) {
			return c
		}
	}
	// Separators and digits in UTF-16 have a zero byte, always on the same side.
	var zeros [2]int
	for i, c := range []byte(head) {
		if c == 0 {
			zeros[i%2]++
		}
	}
	switch enough := 2 + len(head)/32; {
	case zeros[1] > enough+4*zeros[0]:
		return charset{name: "UTF-16LE", encoding: utf16LE}
	case zeros[0] > enough+4*zeros[1]:
		return charset{name: "UTF-16BE", encoding: utf16BE}
	}
	return charset{name: "UTF-8", assumed: true}
}

// looksLikeUTF8 reports whether head has multi-byte characters and, but for a last
// one that was cut, no invalid bytes.
func looksLikeUTF8(head string) bool {
	valid := strings.ToValidUTF8(head, "")
	return strings.HasPrefix(head, valid) && utf8.RuneCountInString(valid) < len(valid)
}

// decode returns the content as UTF-8 without a byte-order mark.
func (c charset) decode(f *File) io.Reader {
	r := io.NewSectionReader(f.content, int64(len(c.mark)), f.content.Size()-int64(len(c.mark)))
	if c.encoding == nil {
		return r
	}
	return c.encoding.NewDecoder().Reader(r)
}

// garbled reports whether text came from bytes that the encoding does not have.
func (c charset) garbled(text string) bool {
	if c.encoding == nil {
		return !utf8.ValidString(text)
	}
	return strings.ContainsRune(text, utf8.RuneError)
}

// askForEncoding shows text that is not UTF-8 in the likeliest encodings.
func askForEncoding(where, text string) error {
	first := strings.IndexFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
	sample := text[max(first-20, 0):min(first+200, len(text))]
	type reading struct{ encoding, text string }
	var readings []reading
	for _, name := range legacyEncodings {
		c, err := charsetNamed(name)
		if err != nil {
			return err
		}
		if decoded, err := c.encoding.NewDecoder().String(sample); err == nil {
			readings = append(readings, reading{name, decoded})
		}
	}
	slices.SortStableFunc(readings, func(a, b reading) int { return oddity(a.text) - oddity(b.text) })
	var choices strings.Builder
	for _, r := range readings[:min(len(readings), 5)] {
		fmt.Fprintf(&choices, "\n  --encoding %-13s %s", r.encoding, Quote(r.text))
	}
	return fmt.Errorf("%s: the file is not UTF-8 or UTF-16. Choose the encoding that reads correctly:%s"+
		"\n  --encoding utf-8         refuses only the cells with such bytes", where, choices.String())
}

// oddity counts what is rare in real words and common in wrongly decoded ones.
func oddity(text string) (count int) {
	previous := ' '
	for _, r := range text {
		ascii, previousASCII := r < utf8.RuneSelf, previous < utf8.RuneSelf
		latin, previousLatin := unicode.Is(unicode.Latin, r), unicode.Is(unicode.Latin, previous)
		switch {
		case ascii && previousASCII:
		case r == utf8.RuneError || !unicode.IsGraphic(r) && !ascii:
			count += 3
		case !ascii && !unicode.IsLetter(r) && !strings.ContainsRune("€£°–—’“”\u00a0", r),
			unicode.IsLower(previous) && unicode.IsUpper(r),
			unicode.IsLetter(r) && unicode.IsLetter(previous) && latin != previousLatin,
			latin && previousLatin && !ascii && !previousASCII:
			count++
		}
		previous = r
	}
	return count
}
