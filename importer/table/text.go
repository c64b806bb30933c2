package table

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// MaxRowBytes bounds a line of text, a JSON object and a row of a sheet.
const MaxRowBytes = 16 << 20

// openText reads delimited text, JSON or YAML.
func (t *Table) openText(ctx context.Context, wanted []string) (err error) {
	marked := markedEncoding(t.file.head())
	if t.charset, err = charsetNamed(cmp.Or(marked, t.options.Encoding)); err != nil {
		return err
	}
	if err := t.preferUTF8(ctx); err != nil {
		return err
	}
	t.describe("%s", t.charset.name)
	if marked != "" {
		t.describe("byte-order mark")
	}

	head := readHead(t.text(ctx), 64<<10)
	if err := refuseForeign(t.file.head(), head); err != nil && t.options.Separator == "" {
		return err
	}
	if err := t.checkEncoding(ctx, head); err != nil {
		return err
	}

	format, extension := t.options.Format, strings.ToLower(path.Ext(t.file.name))
	if format == YAML || format == "" && (extension == ".yaml" || extension == ".yml") {
		return t.openYAML(ctx, wanted)
	}
	// Unlike a file of lines, a JSON document cannot be empty.
	namedJSON := slices.Contains([]string{".ndjson", ".jsonl"}, extension) || extension == ".json" && strings.TrimSpace(head) != ""
	if format == JSON || format == NDJSON || format == "" && (namedJSON || jsonStart.MatchString(head)) {
		return t.openJSON(ctx, head, wanted)
	}
	return t.openDelimited(ctx, head, wanted)
}

func (t *Table) text(ctx context.Context) io.Reader {
	return contextReader{ctx, t.charset.decode(t.file)}
}

// HasPrefix reports whether the file is Unicode text that begins with prefix.
func (f *File) HasPrefix(prefix string) bool {
	return readHead(charset{}.decode(f), int64(len(prefix))) == prefix
}

// PlainText undoes what an editor may have done to a text file: it returns the
// content as UTF-8 with LF line ends and without a byte-order mark.
func (f *File) PlainText(ctx context.Context) (io.ReadSeeker, error) {
	if markedEncoding(f.head()) == "" && !strings.Contains(f.head(), "\r") {
		return f.reader(), nil
	}
	file, err := f.CreateTemp()
	if err != nil {
		return nil, err
	}
	out, lines := bufio.NewWriter(file), newLineReader(contextReader{ctx, charset{}.decode(f)})
	for l, ok := lines.peek(0); ok; l, ok = lines.peek(0) {
		fmt.Fprintln(out, l.text)
		lines.skip(1)
	}
	if err := errors.Join(lines.err(), out.Flush()); err != nil {
		return nil, err
	}
	_, err = file.Seek(0, io.SeekStart)
	return file, err
}

type line struct{ text, end string }

// lineReader splits text at LF, CRLF and CR, and can look ahead.
type lineReader struct {
	scanner *bufio.Scanner
	ahead   []line
	number  int // of the line that peek(0) returns
}

func newLineReader(r io.Reader) *lineReader {
	scanner := bufio.NewScanner(r)
	scanner.Buffer(make([]byte, 32<<10), MaxRowBytes)
	scanner.Split(splitLines)
	return &lineReader{scanner: scanner, number: 1}
}

func splitLines(data []byte, atEOF bool) (advance int, token []byte, err error) {
	end := bytes.IndexAny(data, "\r\n") + 1
	switch undecided := end == 0 || end == len(data) && data[end-1] == '\r'; {
	case len(data) == 0 || undecided && !atEOF:
		return 0, nil, nil
	case undecided:
		end = len(data)
	case data[end-1] == '\r' && data[end] == '\n':
		end++
	}
	return end, data[:end], nil
}

func (r *lineReader) peek(n int) (line, bool) {
	for len(r.ahead) <= n {
		if r.scanner.Err() != nil || !r.scanner.Scan() {
			return line{}, false
		}
		whole := r.scanner.Text()
		text := strings.TrimRight(whole, "\r\n")
		r.ahead = append(r.ahead, line{text, whole[len(text):]})
	}
	return r.ahead[n], true
}

func (r *lineReader) skip(n int) {
	if n == len(r.ahead) { // as after most lines, whose room is then used again
		r.ahead = r.ahead[:0]
	} else {
		r.ahead = r.ahead[n:]
	}
	r.number += n
}

func (r *lineReader) err() error {
	if errors.Is(r.scanner.Err(), bufio.ErrTooLong) {
		return rowTooLong(r.number + len(r.ahead))
	}
	return r.scanner.Err()
}

func rowTooLong(line int) error {
	return fmt.Errorf("line %d: the row is longer than %d MiB: shorten or remove it", line, MaxRowBytes>>20)
}

// lineEnds names the kinds of line end in a text.
func lineEnds(text string) (kinds []string) {
	both := strings.Count(text, "\r\n")
	if strings.Count(text, "\n") > both {
		kinds = append(kinds, "LF")
	}
	if both > 0 {
		kinds = append(kinds, "CRLF")
	}
	if strings.Count(strings.TrimSuffix(text, "\r"), "\r") > both {
		kinds = append(kinds, "CR")
	}
	return kinds
}
