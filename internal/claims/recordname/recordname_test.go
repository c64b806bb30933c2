package recordname

import "testing"

func TestParse(t *testing.T) {
	for _, c := range []struct {
		name, record string
		number       int
	}{
		{Earlier("a:5", 12), "a:5", 12},
		{Earlier("a:5@before-2", 3), "a:5@before-2", 3},
		{"a:5", "a:5", 0},
		{"a:5@before-", "a:5@before-", 0},
		{"a:5@before-2x", "a:5@before-2x", 0},
	} {
		record, number, isEarlier := Parse(c.name)
		if record != c.record || number != c.number || isEarlier != (c.number > 0) || isEarlier != IsEarlier(c.name) {
			t.Errorf("%s gives %s, %d, %v", c.name, record, number, isEarlier)
		}
	}
}
