package table

import (
	"fmt"
	"regexp"
	"strings"
)

// foreignSignatures recognise files that people mistake for readable tables.
var foreignSignatures = []struct {
	offset      int
	magic, what string
}{
	{0, "\xd0\xcf\x11\xe0", "an old Excel workbook (.xls), or an Office file with a password"},
	{0, "%PDF-", "a PDF document"},
	{0, `{\rtf`, "an RTF document"},
	{0, "SQLite format 3\x00", "an SQLite database"},
	{4, "Standard Jet DB\x00", "an Access database"},
	{4, "Standard ACE DB\x00", "an Access database"},
	{0, "ARROW1\x00", "an Arrow (Feather) file"},
	{0, "Obj\x01", "an Avro file"},
	{0, "\x89HDF", "an HDF5 file"},
	{0, "$FL2@", "an SPSS file"},
	{0, "<stata_dta>", "a Stata file"},
	{4, "1AY&SY", "a bzip2 archive"},
	{0, "\xfd7zXZ", "an xz archive"},
	{0, "\x28\xb5\x2f\xfd", "a Zstandard (zstd) archive"},
	{0, "7z\xbc\xaf", "a 7z archive"},
	{0, "Rar!\x1a", "a RAR archive"},
	{256, "\x00ustar", "a tar archive"},
	{0, "\x89PNG", "a PNG image"},
	{0, "\xff\xd8\xff", "a JPEG image"},
	{0, "GIF89a", "a GIF image"},
	{0, "\x7fELF", "a program"},
	{0, "version https://git-lfs", "a Git LFS pointer"},
}

// foreignZipParts recognise documents that are zip archives inside.
var foreignZipParts = map[string]string{
	"META-INF/manifest.xml": "an OpenDocument file (.ods, .odt)",
	"content.xml":           "an OpenDocument file (.ods, .odt)",
	"xl/workbook.bin":       "a binary Excel workbook (.xlsb)",
	"word/document.xml":     "a Word document",
	"ppt/presentation.xml":  "a PowerPoint presentation",
	"Index/Document.iwa":    "an Apple Numbers or Pages document",
}

var (
	htmlStart = regexp.MustCompile(`(?i)^\s*<(!doctype html|html|table)[\s>]`)
	xmlStart  = regexp.MustCompile(`^\s*(<\?xml|<\w[^<>]*>\s*<)`)
	// JSON may follow comments or a Markdown code fence.
	jsonStart = regexp.MustCompile("^(\\s*(//|```)[^\r\n]*[\r\n])*" + `\s*(\{\s*["'}]|\[\s*[\[{\]])`)
)

func isZip(head string) bool {
	return strings.HasPrefix(head, "PK\x03\x04") || strings.HasPrefix(head, "PK\x05\x06")
}

func isParquet(head string) bool { return strings.HasPrefix(head, "PAR1\x15") }

// refuseForeign names a file that is no table, given its first bytes as they are
// and decoded.
func refuseForeign(head, text string) error {
	for _, s := range foreignSignatures {
		if len(head) > s.offset && strings.HasPrefix(head[s.offset:], s.magic) {
			return unsupported(s.what)
		}
	}
	controls := 0
	for _, c := range []byte(text) {
		if c > 0 && c < '\t' || c > '\r' && c < '\x1a' {
			controls++
		}
	}
	switch {
	case htmlStart.MatchString(text):
		return unsupported("an HTML page")
	case xmlStart.MatchString(text):
		return unsupported("an XML document")
	case controls > 2+len(text)/25 || strings.HasPrefix(text, "\x00"):
		return unsupported("binary data of an unknown kind, unless it is UTF-16 and needs --encoding")
	}
	return nil
}

func unsupported(what string) error {
	return fmt.Errorf("this is %s: bring the table as CSV, TSV, JSON, YAML, .xlsx or Parquet, plain or in .gz or .zip", what)
}
