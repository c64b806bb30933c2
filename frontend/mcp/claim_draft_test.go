package mcp

import "testing"

func TestATimeNeedsNoZone(t *testing.T) {
	const want = 1714588200
	for _, text := range []string{"2024-05-01T18:30:00", "2024-05-01 18:30:00.123456", "2024-05-01T18:30", "2024-05-01T11:30:00-07:00", "1714588200"} {
		at, err := observedAt(arguments{"time": text})
		if err != nil || *at != want {
			t.Errorf("%s: %v, %v", text, at, err)
		}
	}
	for _, text := range []string{"1960-05-01T18:30:00", "2024-05-01T25:30:00"} {
		if _, err := observedAt(arguments{"time": text}); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
