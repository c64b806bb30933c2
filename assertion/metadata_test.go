package assertion

import (
	"strings"
	"testing"
)

// These bytes are signed, and the standard library makes them, so a new version of Go must not change them.
func TestTheCanonicalFormOfMetadataStays(t *testing.T) {
	for given, want := range map[string]string{
		`{"n":[-0,-0.0,1.0,1E+2,1e20,1e21,0.000001,1e-7,5e-324,1e-999]}`:     `{"n":[0,0,1,100,100000000000000000000,1e+21,0.000001,1e-7,5e-324,0]}`,
		`{"n":[333333333.33333329,9007199254740992,1.7976931348623158e308]}`: `{"n":[333333333.3333333,9007199254740992,1.7976931348623157e+308]}`,
		`{"\ufb33":1,"\ud83d\ude00":2,"a":{"2":3,"10":4},"A":5,"":6}`:        "{\"\":6,\"A\":5,\"a\":{\"10\":4,\"2\":3},\"\U0001f600\":2,\"\ufb33\":1}",
		`{"s":"\u001F\u000a\/\u007f\u2028<&\u0022"}`:                         "{\"s\":\"\\u001f\\n/\x7f\u2028<&\\\"\"}",
	} {
		text := []byte(given)
		got, err := canonicalMetadata(text)
		if err != nil || string(got) != want || string(text) != given {
			t.Errorf("%s became %s and %s, %v; want %s", given, text, got, err, want)
		}
	}
}

func TestMetadataThatWouldChangeIsRefused(t *testing.T) {
	for given, want := range map[string]string{
		`{"n":[1.7976931348623159e308]}`:             "beyond the range of a double",
		`{"n":-1` + strings.Repeat("0", 309) + `.0}`: "beyond the range of a double",
		`{"n":1000000000000000000000}`:               "loses digits",
		`{"x":{"a/b":1,"a\/b":2}}`:                   `the name "a/b" is given twice`,
	} {
		if _, err := canonicalMetadata([]byte(given)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %s", given, err, want)
		}
	}
}
