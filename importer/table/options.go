package table

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Format is the file format of a table.
type Format string

// The formats. JSON and NDJSON are read alike.
const (
	CSV     Format = "csv"
	TSV     Format = "tsv"
	JSON    Format = "json"
	NDJSON  Format = "ndjson"
	YAML    Format = "yaml"
	XLSX    Format = "xlsx"
	Parquet Format = "parquet"
)

// The values of Options.Quotes.
const (
	quotesDouble    = "double"    // RFC 4180
	quotesBackslash = "backslash" // \" inside a quoted cell
	quotesLine      = "line"      // a quoted cell never spans lines
	quotesNone      = "none"      // a quote mark is text
)

// Options override what is otherwise detected. The zero value detects everything.
type Options struct {
	Format Format `yaml:"format,omitempty"`
	// Member is the file to read in a zip archive, or a pattern for those of a folder.
	// Sheet is the sheet in a workbook.
	Member string `yaml:"member,omitempty"`
	Sheet  string `yaml:"sheet,omitempty"`
	// Encoding is a WHATWG or IANA name. A byte-order mark takes precedence, and so can a file that is UTF-8.
	Encoding string `yaml:"encoding,omitempty"`
	// Separator is one character, or comma, semicolon, tab, pipe or space.
	Separator string `yaml:"separator,omitempty"`
	// Quotes is double, backslash, line or none.
	Quotes string `yaml:"quotes,omitempty"`
	// Unescape decodes \n, \t, \r and \\, as PostgreSQL and MySQL write them.
	Unescape bool `yaml:"unescape,omitempty"`
	// HeaderRow and LastRow are line numbers, from 1.
	HeaderRow int `yaml:"header_row,omitempty"`
	LastRow   int `yaml:"last_row,omitempty"`
	// ColumnNames name the columns of a table without a header.
	ColumnNames []string `yaml:"column_names,omitempty"`
	// Rows is the path to the records in JSON or YAML; empty if they are at the top.
	Rows string `yaml:"rows,omitempty"`
	// AllowPartial accepts one page of several, and the files of a folder without regard to its log.
	AllowPartial bool `yaml:"allow_partial,omitempty" json:",omitzero"`
	// Optional are those of the wanted columns that need not exist.
	Optional []string `yaml:"-"`
	// Empty are columns that are empty, and not missing, if no record of JSON or YAML has them.
	Empty []string `yaml:"-" json:"-"`
	// Remembered says which choices were made for an earlier file, and not for this one.
	Remembered Remembered `yaml:"-" json:"-"`

	inFolder bool // other files may have the keys that this one lacks
}

// Remembered names the choices that yield to what a file proves.
type Remembered struct{ Encoding, Sheet, DecimalMarks bool }

var separatorsByName = map[string]string{"comma": ",", "semicolon": ";", "tab": "\t", "pipe": "|", "space": " "}

// Validate reports the first option that has no meaning.
func (o Options) Validate() error {
	switch separator := o.separator(); {
	case !slices.Contains([]Format{"", CSV, TSV, JSON, NDJSON, YAML, XLSX, Parquet}, o.Format):
		return fmt.Errorf("--format %q: use csv, tsv, json, ndjson, yaml, xlsx or parquet", o.Format)
	case !slices.Contains([]string{"", quotesDouble, quotesBackslash, quotesLine, quotesNone}, o.Quotes):
		return fmt.Errorf("--quotes %q: use double, backslash, line or none", o.Quotes)
	case utf8.RuneCountInString(separator) > 1 || strings.ContainsAny(separator, "\"\r\n"):
		return fmt.Errorf("--separator %q: use one character, or comma, semicolon, tab, pipe or space", o.Separator)
	case o.HeaderRow < 0 || o.LastRow < 0:
		return fmt.Errorf("--header-row and --last-row count lines from 1, so %d is not one", min(o.HeaderRow, o.LastRow))
	case o.Encoding != "":
		_, err := charsetNamed(o.Encoding)
		return err
	}
	return nil
}

func (o Options) separator() string {
	if separator, ok := separatorsByName[strings.ToLower(o.Separator)]; ok {
		return separator
	}
	return strings.ReplaceAll(o.Separator, `\t`, "\t")
}

// SeparatorName returns the separator by its name if it has one, such as "comma", and otherwise as it was given.
func (o Options) SeparatorName() string {
	for name, separator := range separatorsByName {
		if separator == o.separator() {
			return name
		}
	}
	return o.Separator
}

func separatorName(separator string) string {
	for name, s := range separatorsByName {
		if s == separator {
			return name
		}
	}
	return Quote(separator)
}
