package sheet

import (
	"strings"
	"testing"
)

func TestAHeldTableArrivesWholeOrNotAtAllWithinItsLimit(t *testing.T) {
	cell := strings.Repeat("x", 1000)
	whole := "essay\n" + strings.Repeat(cell+"\n", 1000)
	for name, c := range map[string]struct {
		room   int
		aborts bool
		want   string
	}{
		"closed":                 {maxHeldBytes, false, whole},
		"aborted":                {maxHeldBytes, true, ""},
		"closed past the limit":  {2 * heldInMemory, false, whole},
		"aborted past the limit": {2 * heldInMemory, true, whole + `"this table is incomplete`},
	} {
		var out strings.Builder
		w, err := NewHeld(&out, Format{Name: "csv"}, Texts("essay"))
		if err != nil {
			t.Fatal(err)
		}

		w.(*held).room = c.room
		for range 1000 {
			if err := w.Row(cell); err != nil {
				t.Fatal(err)
			}
		}

		if c.aborts {
			w.Abort()
		} else if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if out.String() != c.want {
			t.Errorf("%s: %d bytes have arrived, want %d", name, out.Len(), len(c.want))
		}
	}
}
