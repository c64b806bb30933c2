package fsm

import (
	"errors"
	"testing"
)

func TestTheCommandOfASlice(t *testing.T) {
	raw := EncodeSlice(testTime, 4711)
	if c, err := decodeCommand(raw); err != nil || c.kind != commandSlice || c.steps != 4711 || c.now != testTime {
		t.Errorf("decoded as %+v, %v", c, err)
	}
	for _, bad := range [][]byte{raw[:len(raw)-1], append(EncodeSlice(testTime, 1), 0)} {
		if _, err := decodeCommand(bad); !errors.Is(err, errMalformed) {
			t.Errorf("a slice of %d bytes: %v", len(bad), err)
		}
	}
}
