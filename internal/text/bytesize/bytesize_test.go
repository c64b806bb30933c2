package bytesize

import "testing"

func TestASizeIsRounded(t *testing.T) {
	for bytes, want := range map[int64]string{0: "0 bytes", 1: "1 byte", 1023: "1023 bytes", 1250: "1.2 KiB", 1<<20 - 1: "1.0 MiB", 5000 << 40: "5000.0 TiB"} {
		if got := Text(bytes); got != want {
			t.Errorf("%d bytes are %q, want %q", bytes, got, want)
		}
	}
}
