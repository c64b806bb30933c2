package table

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAFolderWithALogIsRefused(t *testing.T) {
	const rows = "id,price\np1,10\n"
	for _, c := range []struct{ log, opened, pattern, want string }{
		{"lake/_delta_log/00.json", "lake", "", "pip install deltalake pyarrow:\n  command: [python3, -c, "},
		{"lake/_delta_log/00.json", "lake", "*.csv", "the folder lake has the log of Delta Lake"},
		{"lake/_delta_log/00.json", "lake/data", "", "the folder lake has the log of Delta Lake"},
		{"lake/_delta_log/00.json", ".", "*.csv", "the folder lake has the log of Delta Lake"},
		{"lake/metadata/v1.metadata.json", "lake", "*.csv", "StaticTable"},
		{"lake/metadata/00001-9c1d.metadata.json", "lake/data", "", "the log of Iceberg"},
		{"lake/.hoodie/hoodie.properties", "lake", "", "HudiTableBuilder"},
		{"lake/_delta_log/00.json", ".", "other.csv", ""},
		{"lake/metadata/wells.metadata.json", "lake", "*.csv", ""},
		{"lake/_delta_log", "lake", "*.csv", ""},
	} {
		dir := writeFolder(t, c.log, "{}", "lake/data/a.csv", rows, "other.csv", rows)
		folder, _, err := OpenFolder(filepath.Join(dir, c.opened), c.pattern, Resources{})
		if err != nil {
			t.Fatal(err)
		}
		_, err = Open(t.Context(), folder, Options{}, []string{"id"})
		refusal := message(err)
		if (err == nil) != (c.want == "") || !strings.Contains(refusal, c.want) || err != nil && !strings.HasSuffix(refusal, "add --allow-partial") {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestAPartialInputIsReadIfThatIsAllowed(t *testing.T) {
	folder := folderOf(t, ".hoodie/hoodie.properties", "", "a.csv", "id\np1\n")
	table := mustOpenFile(t, folder, Options{AllowPartial: true}, "id")
	same(t, "the rows", textsOf(mustReadRows(t, table)), []string{"a.csv|p1"})
	if !strings.Contains(table.Layout(), "taken as it is although the folder") {
		t.Errorf("the layout is %s", table.Layout())
	}
}

func TestTheEnvelopeIsWhatStandsBesideTheRows(t *testing.T) {
	for content, want := range map[string]string{
		`{"rows": [{"a": 1}], "count": 2, "meta": {"next": "b", "last": null}}`: "count=2 meta.next=b meta.last=",
		`{"meta": [{"rel": "next"}, true], "rows": {"a": {"b": 1}}}`:            "meta.0.rel=next meta.1=true meta=[2]",
		`{"meta": {"meta": {"meta": {"meta": {"a": 1}, "b": 2}}}}`:              "meta.meta.meta.b=2",
		`[{"page": 1}, [{"a": 1}]]`:                                             "0.page=1",
		`[{"page": 1}, {"page": 2}]`:                                            "",
		`{"next": "b"}`:                                                         "",
		"{\"a\": [], \"next\": 1}\n{\"a\": []}":                                 "",
		`{"a": [], "next": 1`:                                                   "",
		"next\nb\n":                                                             "",
	} {
		values, _, err := mustUnpack(t, "reply", content, Resources{}).Envelope(t.Context(), func(path []string) bool { return !slices.Contains(path, "rows") })
		var got []string
		for _, v := range values {
			if v.IsList {
				v.Text = fmt.Sprintf("[%d]", v.Length)
			}
			got = append(got, strings.Join(v.Path, ".")+"="+v.Text)
		}
		same(t, content, strings.Join(got, " ")+message(err), want)
	}
}
