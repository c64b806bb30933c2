package table

import (
	"strings"
	"testing"
)

func TestTheErrorOfAFormulaIsRefusedInTextToo(t *testing.T) {
	for text, refused := range map[string]bool{
		"#REF!": true, " #DIV/0! ": true, "#NAME?": true, `"#VALUE!"`: true, "#BEZUG!": true, "#¡REF!": true, "#ДЕЛ/0!": true, "Err:502": true,
		"#N/A": false, "#WIN!": false, "see #REF!": false, `="#REF!"`: false,
	} {
		same(t, text, cellsOf(t, "a,b\n1,"+text, Options{}, "b")[0].Problem != "", refused)
	}
}

func TestAFileThatIsNamedJSONIsReadAsJSON(t *testing.T) {
	const unquoted = "{ part: 1, count: 7 }\n{ part: 2, count: 9 }\n"
	for _, c := range []struct {
		content string
		options Options
		want    string
	}{
		{unquoted, Options{}, "line 1: not a JSON object: invalid character 'p'"},
		{"a,b\n1,2\n", Options{}, "line 1: not a JSON object"},
		{"a,b\n1,2\n", Options{Format: CSV}, ""},
		{"", Options{}, "the input is empty"},
	} {
		_, err := Open(t.Context(), mustUnpack(t, "stock.JSON", c.content, Resources{}), c.options, nil)
		if !strings.HasPrefix(message(err), c.want) || (err == nil) != (c.want == "") {
			t.Errorf("%q gives %v, want %q", c.content, err, c.want)
		}
	}
}
