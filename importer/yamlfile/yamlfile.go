package yamlfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/stemedb/stemedb/importer/table"
)

const maxBytes = 16 << 20

// Text is the content of a file, in UTF-8 if it had a byte-order mark.
type Text []byte

// Read reads a file of at most 16 MiB.
func Read(path string) (Text, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(f, unicode.BOMOverride(transform.Nop)), maxBytes+1))
	if len(text) > maxBytes {
		return nil, fmt.Errorf("it is larger than %d MiB: keep tables of aliases and lookups in files of their own", maxBytes>>20)
	}
	return bytes.TrimRight(text, "\x00\x1a"), err
}

// Decode fills what into points to. shapes say what belongs in a place, by the name of its Go type,
// where a list of its keys would not do. An empty file changes nothing.
func (t Text) Decode(into any, shapes map[string]string) error {
	d := yaml.NewDecoder(bytes.NewReader(t))
	d.KnownFields(true)
	err := d.Decode(&document{into})
	for err == nil {
		var next yaml.Node
		if err = d.Decode(&next); err == nil && next.Content[0].ShortTag() != "!!null" {
			return fmt.Errorf(`line %d: it has more than one YAML document: remove the line "---"`, next.Line)
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return t.Explain(inPlainWords(err, into, shapes))
}

// document tidies the parsed nodes before they are decoded.
type document struct{ into any }

// UnmarshalYAML has the older of the two signatures, because only that one refuses unknown keys.
func (d *document) UnmarshalYAML(decode func(any) error) error {
	if err := decode(new(tidier)); err != nil {
		return err
	}
	return decode(d.into)
}

type tidier struct{}

// UnmarshalYAML changes the decoder's own nodes.
func (*tidier) UnmarshalYAML(n *yaml.Node) error { return tidy(n) }

const (
	oddSpaces   = "\u00a0\u2002\u2003\u2007\u2009\u200b\u202f\u2060\u3000\ufeff"
	curlyQuotes = `[“”„‘’‚]`
)

var (
	typed  = regexp.MustCompile(`^(-?(0|[1-9]\d*)(\.\d+)?|true|True|TRUE|false|False|FALSE)$`)
	quoted = regexp.MustCompile(`^` + curlyQuotes + `.*` + curlyQuotes + `$`)
	// literal are the keys of separators and patterns. An unusual space may be meant there, but not a pair of
	// typographic quotes, which a name may well have.
	literal = []string{"with", "split", "null_pattern"}
)

func tidy(n *yaml.Node) error {
	for i, child := range n.Content {
		isValue, key := n.Kind != yaml.MappingNode, ""
		if !isValue && i%2 == 1 {
			isValue, key = true, n.Content[i-1].Value
		}
		if slices.Contains(literal, key) && child.Style == 0 && quoted.MatchString(child.Value) {
			return fmt.Errorf(`line %d: %s has typographic quotes: replace them with " or ', or put those around it if they belong to the text`, child.Line, table.Name(child.Value))
		}
		if isValue && child.Kind == yaml.ScalarNode && !slices.Contains(literal, key) {
			if trimmed := strings.Trim(child.Value, oddSpaces+" "); child.Style == 0 && trimmed != "" && trimmed != child.Value {
				child.Value, child.Tag = trimmed, ""
			}
			if child.Style&yaml.TaggedStyle == 0 && typed.MatchString(child.Value) { // where a text belongs, it is read as written
				child.Style, child.Tag = 0, ""
			}
		}
		if err := tidy(child); err != nil {
			return err
		}
	}
	return nil
}
