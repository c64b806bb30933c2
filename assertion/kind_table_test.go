package assertion_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestEveryKindHasItsOwnName(t *testing.T) {
	named := map[string]bool{"": true}
	for k := assertion.KindAssertion; k.Known(); k++ {
		if named[k.String()] {
			t.Errorf("the name %q of the kind %d is empty or taken", k, uint8(k))
		}
		named[k.String()] = true
		recorded := k != assertion.KindAdmitted && k != assertion.KindCorrection && k != assertion.KindSettlements && k != assertion.KindPublication &&
			k != assertion.KindTransaction && k != assertion.KindExpiry
		if parsed, err := assertion.ParseKind(k.String()); (err == nil && parsed == k) != recorded || slices.Contains(assertion.RecordKinds(), k) != recorded {
			t.Errorf("%s is parsed as %s (%v), but whether it is a kind of record is %t", k, parsed, err, recorded)
		}
	}
	for _, k := range []assertion.Kind{0, assertion.Kind(len(named)), 255} {
		if e, err := assertion.DecodeEntry(k, nil); k.Known() || named[k.String()] || err == nil {
			t.Errorf("%s is known, or decodes to %v", k, e)
		}
	}
}

func TestEveryExampleIsDecodedAsItWasWritten(t *testing.T) {
	for _, e := range kindtest.Examples() {
		written, err := assertion.AppendEntry(nil, e.Entry)
		if err != nil {
			t.Fatal(err)
		}
		kind, record, _, err := assertion.OpenEntry(written)
		var decoded assertion.Entry
		if err == nil && kind == assertion.KindAssertion {
			decoded, _, err = assertion.DecodeRecord(record)
		} else if err == nil {
			decoded, err = assertion.DecodeEntry(kind, record)
		}
		if err != nil {
			t.Fatalf("%s: %v", e.Name, err)
		}
		if again, err := decoded.MarshalBinary(); err != nil || decoded.Kind() != kind || !bytes.Equal(again, record) {
			t.Errorf("%s is decoded as %+v (%v)", e.Name, decoded, err)
		}
	}
}
