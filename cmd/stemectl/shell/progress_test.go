package shell

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAMeterShowsNoMoreThanAnyoneReads(t *testing.T) {
	// Each case reports 1 to 12, one in a second, where the meter pauses for five seconds.
	for name, tc := range map[string]struct {
		terminal bool
		report   func(m *Meter, n int)
		want     string
	}{
		"a line":                {false, func(m *Meter, n int) { m.Show("at %d", n) }, "at 1\nat 6\nat 11\n"},
		"a line on a terminal":  {true, func(m *Meter, n int) { m.Show("at %d", n) }, "\rat 1\rat 6\rat 11\r\r"},
		"a count":               {false, func(m *Meter, n int) { m.Count(n, "rows") }, ""},
		"a count on a terminal": {true, func(m *Meter, n int) { m.Count(2*n, "rows") }, "\r2 rows, 2/s\r12 rows, 2/s\r22 rows, 2/s\r\r"},
		"a share": {false, func(m *Meter, n int) { m.Share(n, 8, 20, "rows") },
			"65 % (13 of 20 rows), 1/s, 7s left\n90 % (18 of 20 rows), 1/s, 2s left\n"},
		"a share on a terminal": {true, func(m *Meter, n int) { m.Share(n, 8, 20, "rows") },
			"\r65 % (13 of 20 rows), 1/s, 7s left\r90 % (18 of 20 rows), 1/s, 2s left\r\r"},
		"a download": {false, func(m *Meter, n int) { m.Received(int64(n)<<20, 50<<20) },
			"received 5 MiB of 50 MiB (10 %)\nreceived 10 MiB of 50 MiB (20 %)\n"},
		"a download of unknown size": {false, func(m *Meter, n int) { m.Received(int64(10*n)<<20, 0) }, "received 70 MiB\n"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			m := NewMeter(&out)
			m.terminal = tc.terminal
			for n := 1; n <= 12; n++ {
				time.Sleep(time.Second)
				tc.report(m, n)
			}
			m.EndLine()
			m.EndLine()
			if got := strings.ReplaceAll(out.String(), " ", ""); got != strings.ReplaceAll(tc.want, " ", "") {
				t.Errorf("%s: got %q, want %q", name, &out, tc.want)
			}
		})
	}
}
