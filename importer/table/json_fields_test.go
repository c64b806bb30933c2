package table

import (
	"fmt"
	"strings"
	"testing"
)

func TestInnerFieldsBecomeColumns(t *testing.T) {
	keyed := func(n int) string {
		var members []string
		for i := range n {
			members = append(members, fmt.Sprintf(`"k%d":1`, i))
		}
		return `{"a":{` + strings.Join(members, ",") + `}}`
	}
	nested := func(depth int) string { return strings.Repeat(`{"a":`, depth) + "1" + strings.Repeat("}", depth) }
	columnsOf := func(records string) (names []string) {
		file, err := Unpack(t.Context(), strings.NewReader("["+records+"]"), "t.json", "", Resources{TempDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		opened, err := Open(t.Context(), file, Options{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		opened, err = opened.WithInnerFields(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		for i, name := range opened.Columns {
			if !opened.IsSplit(i) {
				names = append(names, name)
			}
		}
		return names
	}

	for records, want := range map[string]string{
		`{"n":1,"a":{"b":{"c":2},"l":[{}]}}`:     "n a.b.c a.l",
		`{"a":null},{"a":{"b":1}},{"a":{"c":1}}`: "a.b a.c",
		`{"a":"text"},{"a":{"b":1}}`:             "a a.b",
		`{"a":"{\"b\":1}"}`:                      "a",
		`{"a.b":{"c.d":1}}`:                      `a\.b.c\.d`,
		`{"a":{"*":1,"b":2}}`:                    "a a.b",
		keyed(maxObjectKeys + 1):                 "a",
		nested(3 * maxFieldDepth):                "a" + strings.Repeat(".a", maxFieldDepth),
	} {
		if got := strings.Join(columnsOf(records), " "); got != want {
			t.Errorf("%.60s: got %s, want %s", records, got, want)
		}
	}
	if got := columnsOf(keyed(maxObjectKeys)); len(got) != maxObjectKeys {
		t.Errorf("the largest object gives %d columns", len(got))
	}
}
