package table

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const byteOrderMark = "\ufeff"

// charset is the encoding of a text file. The zero value reads UTF-8, or what a byte-order mark names.
type charset struct {
	name     string
	encoding encoding.Encoding // nil for UTF-8, whose bad bytes must stay visible
}

var encodingAliases = map[string]string{
	"latin-1": "latin1", "macroman": "macintosh", "mac-roman": "macintosh", "utf-8-sig": "utf-8",
	"utf16": "utf-16", "cp932": "shift_jis", "cp936": "gbk", "cp949": "euc-kr", "cp950": "big5",
}

func charsetNamed(name string) (charset, error) {
	label := cmp.Or(encodingAliases[strings.ToLower(name)], name, "utf-8")
	e, err := htmlindex.Get(label)
	if err != nil {
		e, err = ianaindex.IANA.Encoding(label)
	}
	switch {
	case err != nil || e == nil || e == encoding.Replacement:
		return charset{}, fmt.Errorf("--encoding %s is unknown: use a name such as utf-8, utf-16le, windows-1252 or shift_jis", Quote(name))
	case e == unicode.UTF8:
		return charset{name: "UTF-8"}, nil
	}
	return charset{name: strings.TrimSpace(name), encoding: e}, nil
}

// markedEncoding returns the name of the encoding whose byte-order mark a file begins with, or "".
func markedEncoding(head string) string {
	for mark, name := range map[string]string{byteOrderMark: "UTF-8", "\xff\xfe": "UTF-16LE", "\xfe\xff": "UTF-16BE"} {
		if strings.HasPrefix(head, mark) {
			return name
		}
	}
	return ""
}

// decode returns the content as UTF-8 without a byte-order mark.
func (c charset) decode(f *File) io.Reader {
	var unmarked transform.Transformer = transform.Nop
	if c.encoding != nil {
		unmarked = c.encoding.NewDecoder()
	}
	return transform.NewReader(f.reader(), unicode.BOMOverride(unmarked))
}

// preferUTF8 reads a file that is valid UTF-8 as such, although another encoding is named. Any bytes are valid in a code
// page, which would garble it. A few letters of Chinese can be valid UTF-8 by chance, so such an encoding yields only if
// it is remembered, or cannot read the file.
func (t *Table) preferUTF8(ctx context.Context) error {
	hasControls := strings.ContainsAny(t.file.head(), "\x00\x1b") // with which UTF-16 and ISO 2022 pass for UTF-8
	if t.charset.encoding == nil || hasControls {
		return nil
	}

	unnamed := charset{name: "UTF-8"}
	size, isUTF8, err := unnamed.soundLength(contextReader{ctx, t.file.reader()})
	if !isUTF8 {
		return err
	}

	length, whole, err := t.charset.soundLength(t.text(ctx))
	_, isCodePage := t.charset.encoding.(*charmap.Charmap)
	if !whole || length != size && (isCodePage || t.options.Remembered.Encoding) {
		t.charset = unnamed
	}
	return err
}

// checkEncoding fails at the first line with bytes that the encoding does not have.
func (t *Table) checkEncoding(ctx context.Context, head string) error {
	firstLine := head[:strings.IndexAny(head+"\n", "\r\n")]
	if strings.Contains(strings.Trim(firstLine, "\x00"), "\x00") {
		return fmt.Errorf("line 1 has zero bytes, so the file is not %s: if it is UTF-16, add --encoding utf-16le, or else save it as UTF-8", t.charset.name)
	}

	length, whole, err := t.charset.soundLength(t.text(ctx))
	if err != nil || whole {
		return err
	}
	return t.errBadBytes(ctx, length)
}

// soundLength reads a decoded text up to its first bad character. whole says that it has none.
func (c charset) soundLength(text io.Reader) (length int64, whole bool, _ error) {
	buffer := make([]byte, 0, 32<<10)
	for {
		n, err := text.Read(buffer[len(buffer):cap(buffer)])
		ended := errors.Is(err, io.EOF)
		if err != nil && !ended {
			return 0, false, err
		}
		buffer = buffer[:len(buffer)+n]

		sound := c.soundBytes(buffer)
		length += int64(sound)
		rest := buffer[sound:]
		if ended || utf8.FullRune(rest) {
			return length, len(rest) == 0, nil
		}
		buffer = append(buffer[:0], rest...)
	}
}

// soundBytes returns the length of a decoded text up to its first character that is bad or incomplete.
func (c charset) soundBytes(text []byte) int {
	const replacement = "\ufffd" // which a decoder puts in the place of bad bytes
	if at := bytes.Index(text, []byte(replacement)); at >= 0 && c.encoding != nil {
		return at
	}
	sound, _, _ := encoding.UTF8Validator.Transform(text, text, false) // which copies what is valid onto itself
	return sound
}

// errBadBytes names the line at an offset of the decoded text. It returns nil if that is after the last row.
func (t *Table) errBadBytes(ctx context.Context, offset int64) error {
	lines := newLineReader(io.LimitReader(t.text(ctx), offset+1))
	for _, more := lines.peek(1); more; _, more = lines.peek(1) {
		lines.skip(1)
	}
	if t.options.LastRow > 0 && lines.number > t.options.LastRow {
		return nil
	}
	return fmt.Errorf("line %d has bytes that are not %s: save the file as UTF-8, or name its encoding, as in --encoding windows-1252",
		lines.number, t.charset.name)
}
