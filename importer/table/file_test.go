package table

import (
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/zeebo/blake3"
)

func TestTheMemberOfAZipArchive(t *testing.T) {
	several := zipped("d/", "", "d/X.csv", "first", "e/x.csv", "second", "Y.csv", "third", "LICENSE", "licence", ".hidden", "hidden")
	locked := []byte(zipped("x.csv", "a"))
	locked[strings.Index(string(locked), "PK\x01\x02")+8] |= 1 // the flag for a password in the directory
	const choose = "the zip archive holds d/X.csv, e/x.csv, Y.csv, LICENSE: choose the table with --member"
	for _, c := range []struct{ archive, member, want string }{
		{several, "", choose},
		{several, "x.csv", choose},
		{several, "z.csv", choose},
		{several, "e/x.csv", "second"},
		{several, "y.CSV", "third"},
		{several, "license", "licence"},
		{several, ".hidden", "hidden"},
		{zipped("License.txt", "", "notes.MD", "", "guide.pdf", "", "t.txt", "table"), "", "table"},
		{zipped(), "", "the zip archive is empty"},
		{zipped("d/", ""), "", "the zip archive is empty"},
		{string(locked), "", "the zip archive is protected by a password: unpack it first"},
		{several[:len(several)-30], "", "the zip archive or workbook is damaged or incomplete: zip: not a valid zip file"},
		{zipped("x.csv", strings.Repeat("x", 1<<20+1)), "", `unpack "x.csv" from the zip archive: the content is larger than 1 MiB when unpacked: split the table`},
		{"\x1f\x8bnot gzip at all", "", "unpack the gzip file: gzip: invalid header"},
		{gzipped(zipped("x", gzipped("deep"))), "", "deep"},
	} {
		file, err := Unpack(t.Context(), inMemory(c.archive), "t", c.member, Resources{MaxBytes: 1 << 20})
		got := message(err)
		if err == nil {
			got = file.head()
			file.Close()
		}
		same(t, c.member, got, c.want)
	}
}

func TestAStreamIsCopiedUpToTheLimit(t *testing.T) {
	broken := errors.New("the pipe broke")
	for in, want := range map[io.Reader]string{
		strings.NewReader(strings.Repeat("x", 1<<20)):   "",
		strings.NewReader(strings.Repeat("x", 1<<20+1)): "the content is larger than 1 MiB when unpacked: split the table",
		iotest.ErrReader(broken):                        "the pipe broke",
		iotest.ErrReader(io.ErrUnexpectedEOF):           "the file is incomplete: unexpected EOF",
	} {
		file, err := Unpack(t.Context(), in, "t", "", Resources{MaxBytes: 1 << 20})
		same(t, "the error", message(err), want)
		if err == nil {
			same(t, "the size", file.content.Size(), 1<<20)
			file.Close()
		}
	}
}

func TestOnlyARegularFileIsReadInPlace(t *testing.T) {
	dir := writeFolder(t, "t.csv", "a\n1\n")
	regular, err := os.Open(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer regular.Close()
	pipe, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	writer.Close()
	noRoom := Resources{TempDir: filepath.Join(dir, "missing")}
	if file, err := Unpack(t.Context(), regular, "t", "", noRoom); err != nil || file.head() != "a\n1\n" {
		t.Errorf("a regular file gives %v", err)
	}
	if _, err := Unpack(t.Context(), pipe, "t", "", noRoom); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a pipe gives %v, although it cannot be copied", err)
	}
}

func TestADigestIsThatOfTheUnpackedContent(t *testing.T) {
	const content = "a,b\n1,2\n"
	want := blake3.Sum256([]byte(content))
	secrets := map[[32]byte]bool{}
	for _, packed := range []string{content, gzipped(content), zipped("t.csv", content)} {
		digest, secret, err := mustUnpack(t, "t", packed, Resources{}).Identify()
		if err != nil || digest != hex.EncodeToString(want[:]) || secret == want {
			t.Errorf("got %s, %x and %v", digest, secret, err)
		}
		secrets[secret] = true
	}
	_, other, _ := mustUnpack(t, "t", content+"3,4\n", Resources{}).Identify()
	if len(secrets) != 1 || secrets[other] {
		t.Errorf("the content has the secrets %v, and another has %v", secrets, other)
	}
}

func TestClosingAFileFreesItsCopyOnce(t *testing.T) {
	file := mustUnpack(t, "t", gzipped("a\n1\n"), Resources{})
	if err := errors.Join(file.Close(), file.Close()); err != nil {
		t.Error(err)
	}
	if _, err := file.Digest(); !errors.Is(err, os.ErrClosed) {
		t.Errorf("reading it afterwards gives %v", err)
	}
}

func TestForeignFilesAreToldFromOddTables(t *testing.T) {
	text := strings.Repeat("x", 45) // with some more bytes, it may have four control characters
	for content, want := range map[string]string{
		"BZh91AY&SY":                           "a bzip2 archive",
		strings.Repeat("x", 256) + "\x00ustar": "a tar archive",
		"<?xml version":                        "an XML document",
		" <table>":                             "an HTML page",
		"\x00a,b":                              "binary data of an unknown kind, unless it is UTF-16 and needs --encoding",
		text + "\x01\x08\x0e\x19\x01":          "binary data of an unknown kind, unless it is UTF-16 and needs --encoding",
		text + "\x01\x08\x0e\x19\t\r\x1a\x00":  "",
		"<a>,b":                                "",
		"1AY&SY":                               "",
	} {
		if want != "" {
			want = "this is " + want + ": bring the table as CSV, TSV, JSON, YAML, .xlsx or Parquet, plain or in .gz or .zip"
		}
		same(t, content, failure(t, content, Options{}), want)
	}
}
