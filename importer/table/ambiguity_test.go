package table

import (
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestTheWordsOfAWayCanBePasted(t *testing.T) {
	for text, inShell := range map[string]string{
		"size": "size", "null": "null", "a b=^Total$": "'a b=^Total$'", "it's": `'it'\''s'`, "{x}: y": "'{x}: y'", "a\x1b'b": `$'a\x1b\'b'`,
	} {
		same(t, text, ShellWord(text), inShell)

		var read map[string]string
		err := yaml.Unmarshal([]byte("{key: "+YAMLWord(text)+"}"), &read)
		same(t, text, read["key"]+message(err), text)
	}
}

func TestWhereAYearOfTwoDigitsLies(t *testing.T) {
	for year, want := range map[int][3]int{2055: {2055, 1955, 2055}, 2030: {2030, 2030, 2030}, 2031: {2031, 1931, 2031}, 1980: {1980, 1980, 2080}, 1981: {1981, 1981, 1981}} {
		same(t, "by default, past and future", [3]int{ShortYears("").Place(year, 2030), PastYears.Place(year, 2030), FutureYears.Place(year, 2030)}, want)
	}
}
