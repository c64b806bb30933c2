package client

import (
	"bufio"
	"errors"
	"strings"
	"testing"
)

func TestAWatchReadsALongAnswer(t *testing.T) {
	text := strings.Repeat("x", 3<<20)
	event := "id: 7\nevent: resolution\ndata: " + `{"after":{"answer":{"text":"` + text + `"}}}` + "\n\n"

	var got []string
	err := readEvents(strings.NewReader(event+event[:len(event)/2]), func(c Change) bool {
		got = append(got, c.Resolution.After.Answer.Text)
		return true
	})
	if err != nil || len(got) != 1 || got[0] != text {
		t.Errorf("got %d answers and %v, want the one that was sent whole", len(got), err)
	}
}

func TestAnOverlongEventEndsAWatch(t *testing.T) {
	const limit = 10_000
	for length, want := range map[int]error{limit: nil, limit + 1: errAnswerTooLarge} {
		_, err := readEventLine(bufio.NewReader(strings.NewReader(strings.Repeat("x", length)+"\n")), limit)
		if !errors.Is(err, want) || outlook(err).again {
			t.Errorf("%d bytes: got %v, want %v and no retry", length, err, want)
		}
	}
}
