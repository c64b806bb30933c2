package yamlfile

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/internal/text/spelling"
)

// strayCharacters look like something that YAML understands. The first group of a pattern is the character.
var strayCharacters = []struct {
	pattern *regexp.Regexp
	advice  string
}{
	{regexp.MustCompile(`^ *(?:- *)?(\t)\s*\S`), "is a tab: indent with spaces"},
	{regexp.MustCompile("^(`)``"), "begins the fence of a Markdown block: remove those lines"},
	{regexp.MustCompile(`(?:^\s*-?|^[^#"']*[:,{[] *)([` + oddSpaces + `])`), "is a no-break or invisible space: replace it with an ordinary space"},
	{regexp.MustCompile(`^[^#"']*([` + oddSpaces + `])[:#{[\]}]`), "is a no-break or invisible space: replace it with an ordinary space"},
	{regexp.MustCompile(`^\s*([–—−•]) `), "is no hyphen: begin the entries of a list with -"},
	{regexp.MustCompile(`^[^#"':]*(：)`), "is a full-width colon: replace it with : and a space"},
	{regexp.MustCompile(`(?:^\s*-? *|^[^#"']*[:,{[] *)(` + curlyQuotes + `)`), `is a typographic quote: unless it belongs to a name, replace it with " or '`},
	{regexp.MustCompile(`([\x00-\x08\x0b\x0c\x0e-\x1f])`), "is a control character: remove it, and save the file as UTF-8"},
}

// Explain puts the likely cause in front of an error about the file, if that is a character which is hard to see.
func (t Text) Explain(err error) error {
	if err == nil {
		return nil
	}
	number, parses := 0, yaml.Unmarshal(t, new(yaml.Node)) == nil
	for line := range strings.Lines(string(t)) {
		number++
		if !utf8.ValidString(line) {
			return fmt.Errorf("line %d is not UTF-8: save the file in that encoding", number)
		}
		for _, stray := range strayCharacters {
			if at := stray.pattern.FindStringSubmatchIndex(line); at != nil {
				character, _ := utf8.DecodeRuneInString(line[at[2]:])
				if character == '\t' && parses { // as within a command of several lines
					continue
				}
				return fmt.Errorf("line %d, column %d (%U) %s (%w)", number, utf8.RuneCountInString(line[:at[2]])+1, character, stray.advice, err)
			}
		}
	}
	return err
}

// syntaxAdvice follows the parser's words. Its line is often the one where the enclosing part begins.
var syntaxAdvice = []struct {
	words  *regexp.Regexp
	advice string
}{
	{regexp.MustCompile(`escape|hexdecimal`), `put a text with \ in single quotes, as in '\d+'`},
	{regexp.MustCompile(`expected ','`), "from there on, close each bracket, and put a value that contains , ? : { } [ or ] in single quotes"},
	{regexp.MustCompile(`end of stream`), "close the quotes that begin there"},
	{regexp.MustCompile(`cannot start any token|alphabetic|anchor|node content|tag|comment or line break`), "put a value that begins with one of * & ! % @ ` | > , in single quotes"},
	{regexp.MustCompile(`^yaml: `), `from there on, indent the keys of one level alike, write a space after each colon, and put a value that contains ": " in single quotes`},
}

var (
	unknownKey = regexp.MustCompile(`(?s)field (.*) not found in type (\S+)$`)
	wrongShape = regexp.MustCompile(`(?s)cannot unmarshal .* into (\S+)$`)
)

// inPlainWords replaces the Go types in the decoder's errors with what belongs there.
func inPlainWords(err error, into any, shapes map[string]string) error {
	faults, ok := errors.AsType[*yaml.TypeError](err)
	if !ok {
		for _, known := range syntaxAdvice {
			if strings.HasPrefix(err.Error(), "yaml: ") && known.words.MatchString(err.Error()) {
				return fmt.Errorf("%s: %s", strings.TrimPrefix(err.Error(), "yaml: "), known.advice)
			}
		}
		return err
	}
	types := map[string]reflect.Type{}
	collect(reflect.TypeOf(into), types)
	const most = 5
	lines := slices.Clone(faults.Errors[:min(len(faults.Errors), most)])
	for i, fault := range lines {
		if m := unknownKey.FindStringSubmatch(fault); m != nil {
			lines[i] = fmt.Sprintf("%sunknown key %.60q: %s", strings.TrimSuffix(fault, m[0]), m[1], cmp.Or(shapes[m[2]], otherKeys(m[1], types[m[2]])))
		} else if m := wrongShape.FindStringSubmatch(fault); m != nil {
			lines[i] = strings.TrimSuffix(fault, m[0]) + cmp.Or(shapes[m[1]], shapeOf(m[1], types[m[1]]))
		} else if strings.Contains(fault, "already") {
			lines[i] += ": remove or rename one of the two"
		}
	}
	if rest := len(faults.Errors) - most; rest > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", rest))
	}
	return errors.New(strings.Join(lines, "; "))
}

// collect finds the types within a type, by the names that the decoder has for them.
func collect(t reflect.Type, types map[string]reflect.Type) {
	if types[t.String()] != nil {
		return
	}
	types[t.String()] = t
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		collect(t.Elem(), types)
	case reflect.Struct:
		for field := range t.Fields() {
			collect(field.Type, types)
		}
	}
}

func keysOf(t reflect.Type) (keys []string) {
	if t == nil || t.Kind() != reflect.Struct {
		return nil
	}
	for field := range t.Fields() {
		if key, options, _ := strings.Cut(field.Tag.Get("yaml"), ","); options == "inline" {
			keys = append(keys, keysOf(field.Type)...)
		} else if key != "" && key != "-" {
			keys = append(keys, key)
		}
	}
	return keys
}

// otherKeys names the key that was probably meant, or else all.
func otherKeys(written string, t reflect.Type) string {
	keys := keysOf(t)
	if before, _, found := strings.Cut(written, ":"); found && slices.Contains(keys, before) {
		return "write a space after the colon"
	}
	for _, key := range keys {
		if spelling.Loose(key) == spelling.Loose(written) || spelling.Typo(key, written) {
			return "write " + key
		}
	}
	return "the keys here are " + strings.Join(keys, ", ")
}

func shapeOf(name string, t reflect.Type) string {
	switch {
	case name == "time.Duration":
		return "a time belongs here, such as 90s or 10m"
	case name == "float64":
		return "a number belongs here, such as 0.9"
	case strings.Contains(name, "int") && !strings.Contains(name, "."):
		return "a whole number belongs here"
	case name == "bool":
		return "true or false belongs here"
	case strings.HasPrefix(name, "[]"):
		return "a list belongs here, as in [a, b]"
	case len(keysOf(t)) > 0:
		return "keys with values belong here: " + strings.Join(keysOf(t), ", ")
	case strings.HasPrefix(name, "map["):
		return "names with their values belong here, as in {name: …}"
	}
	return "a single value belongs here: put a text that has brackets or a colon in single quotes"
}
