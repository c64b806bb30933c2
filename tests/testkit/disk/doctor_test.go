package disk

import "testing"

func TestOnlySpaceFails(t *testing.T) {
	const space, quorum = "fail  space  node1  3 % are free\n", "fail  quorum         1 of 3 voters answer\n"
	for output, want := range map[string]bool{
		"ok    disk   node1  it does not fail\n" + space + space: true,
		space + quorum:              false,
		quorum:                      false,
		"stemectl: no such command": false,
	} {
		if got := OnlySpaceFails(output); got != want {
			t.Errorf("%q: %v", output, got)
		}
	}
}
