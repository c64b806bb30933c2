package bodies

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestFields(t *testing.T) {
	for text, want := range map[string]map[string]int{
		`{}`:                                    {},
		`{"a":[]}`:                              {"a": 0},
		` { "a" : [ ] , "b" : [ 1 ] } `:         {"a": 0, "b": 1},
		`{"a":[{},[1,2],"x,]\"",null],"b":"c"}`: {"a": 4, "b": 0},
		`{"a":{"b":[1,2],"c":3},"d":[[]]}`:      {"a": 0, "d": 1},
		`{"cl\u0061ims":[1,2]}`:                 {"claims": 2},
		`{"a":[1,2`:                             {},
		`{"a`:                                   {},
		`{"` + strings.Repeat("x", 600) + `":[1]}`: {"": 1},
	} {
		if got := maps.Collect(Fields([]byte(text))); !maps.Equal(got, want) {
			t.Errorf("%.60s: got %v, want %v", text, got, want)
		}
	}
}

func drawValue(t *rapid.T, depth int) (value any, count int) {
	switch kind := rapid.IntRange(0, 3).Draw(t, "kind"); {
	case depth > 0 && kind == 0:
		list := []any{}
		for range rapid.IntRange(0, 4).Draw(t, "items") {
			item, n := drawValue(t, depth-1)
			list, count = append(list, item), count+n
		}
		return list, count + 1
	case depth > 0 && kind == 1:
		return drawObject(t, depth)
	case kind == 2:
		return 1.5, 1
	}
	return rapid.StringOf(rapid.SampledFrom([]rune(`a"\,[]{}: é`))).Draw(t, "text"), 1
}

func drawObject(t *rapid.T, depth int) (object map[string]any, count int) {
	object = map[string]any{}
	for _, name := range []string{"a", `"],`, "{é"}[:rapid.IntRange(0, 3).Draw(t, "fields")] {
		value, n := drawValue(t, depth-1)
		object[name], count = value, count+n
	}
	return object, count + 1
}

func TestCountsAgreeWithTheDecoder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		object, values := drawObject(t, 4)
		text, err := json.MarshalIndent(object, "", rapid.SampledFrom([]string{"", "\t"}).Draw(t, "indent"))
		if err != nil {
			t.Fatal(err)
		}
		want := map[string]int{}
		for name, value := range object {
			list, _ := value.([]any)
			want[name] = len(list)
		}
		if got := maps.Collect(Fields(text)); !maps.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
		if got := CountValues(text); got < values-1 || got > 2*values {
			t.Errorf("%s has %d values, counted %d", text, values, got)
		}
	})
}

func FuzzFields(f *testing.F) {
	f.Add([]byte(`{"a":[1,"\\",{}],"b":"\`))
	f.Fuzz(func(t *testing.T, text []byte) {
		for name, items := range Fields(text) {
			if items > CountValues(text) {
				t.Errorf("%q has %d items, more than the values of the text", name, items)
			}
		}
	})
}
