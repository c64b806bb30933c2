package export

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Whatever is done to a line, reading it gives what encoding/json alone would give.
func TestThePlainFormChangesNoVerdict(t *testing.T) {
	insertions := []string{"", " ", "0", "+", `"`, `\`, "}", "\n", "\xef\xbb\xbf", `,"authority":"root"`, `,"record":{}`}
	rapid.Check(t, func(t *rapid.T) {
		for _, raw := range drawFile(t).lines() {
			if !bytes.HasPrefix(raw, []byte(`{"kind":"assertion"`)) {
				continue
			}
			if _, ok := cutPlainLine(raw); !ok {
				t.Fatalf("a Writer's line is not plain: %s", raw)
			}
			// The plain form ends where the record begins, and continues in the last bytes.
			at := (rapid.IntRange(-4, bytes.Index(raw, []byte(`"subject"`))).Draw(t, "at") + len(raw)) % len(raw)
			removed := rapid.IntRange(0, 1).Draw(t, "removed")
			changed := slices.Concat(raw[:at], []byte(rapid.SampledFrom(insertions).Draw(t, "inserted")), raw[at+removed:])
			var l line
			var want Record
			wantErr := strict(changed, &l)
			if wantErr == nil {
				want, _, wantErr = l.read()
			}
			if got, _, err := readLine(changed); (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(got, want) {
				t.Fatalf("%s\nis read as %+v, %v; want %+v, %v", changed, got, err, want, wantErr)
			}
		}
	})
}
