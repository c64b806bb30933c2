package assertion

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/zeebo/blake3"
	"pgregory.net/rapid"
)

func TestALineGivesTheClaimThatItsJSONGives(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, name := genSigned().Draw(t, "claim"), rapid.SampledFrom([]string{"", "atlas"}).Draw(t, "source")
		a.SourceHash = blake3.Sum256([]byte("atlas"))
		text, _ := json.Marshal(a)
		want, err := DecodeJSON(text)
		if err != nil || !a.FitsLine() {
			t.Fatalf("it does not fit: %v", err)
		}
		alone := a.AppendLine(nil, name)
		line, rest, err := CutLine(a.AppendLine(alone, ""))
		if err != nil || !bytes.Equal(line, alone) || !bytes.Equal(rest, a.AppendLine(nil, "")) {
			t.Fatalf("cut into %x and %x: %v", line, rest, err)
		}
		got, source, err := DecodeLine(line)
		if err != nil || string(source) != name || !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v from %q, %v, want %+v", got, source, err, want)
		}
		if _, _, err := CutLine(line[:rapid.IntRange(0, len(line)-1).Draw(t, "length")]); codeOf(t, err) != CodeRecordInvalid {
			t.Fatalf("a part of a line: %v", err)
		}
	})
}

func TestAChangedLineIsRefusedOrCanonical(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		line := genSigned().Draw(t, "claim").AppendLine(nil, "")
		line[rapid.IntRange(0, len(line)-1).Draw(t, "at")] = rapid.Byte().Draw(t, "byte")
		if a, source, err := DecodeLine(line); err == nil && !bytes.Equal(a.AppendLine(nil, string(source)), line) {
			t.Fatalf("%x is taken, but is not how the claim is written", line)
		}
	})
}

// JSON is normalised when it is read. A line is not, so Validate must refuse all that Normalize would change.
func TestWhatIsNotNormalFitsNoLine(t *testing.T) {
	for name, change := range map[string]func(*Assertion){
		"a decomposed subject": func(a *Assertion) { a.Subject = "e\u0301" },
		"a decomposed text":    func(a *Assertion) { a.Object = Text("e\u0301") },
		"a control character":  func(a *Assertion) { a.Predicate = "a\x7f" },
		"a NUL":                func(a *Assertion) { a.Object = Text("a\x00") },
		"too many marks":       func(a *Assertion) { a.Object = Text("x" + strings.Repeat("\u0316", MaxCombiningMarks+1)) },
		"spaced metadata":      func(a *Assertion) { a.SourceMetadata = []byte(`{"a": 1}`) },
		"empty metadata":       func(a *Assertion) { a.SourceMetadata = []byte{} },
		"too much content":     func(a *Assertion) { a.Object = Text(strings.Repeat("x", maxContentBytes)) },
		"too many signatures":  func(a *Assertion) { a.Signatures = make([]Signature, MaxSignatures+1) },
		"a later version":      func(a *Assertion) { a.Signatures[0].Version = SignatureV2 + 1 },
	} {
		a := &Assertion{Subject: "s", Predicate: "p", Object: Number(1), Signatures: make([]Signature, MaxSignatures)}
		if !a.FitsLine() {
			t.Fatal("a plain claim does not fit")
		}
		change(a)
		if got, _, err := DecodeLine(a.AppendLine(nil, "")); a.FitsLine() || err == nil && got.Validate() == nil {
			t.Errorf("%s: it fits a line, or is taken from one", name)
		}
	}
}
