package spill

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

func TestRepeatsComeInOrderFromDiskAndMemory(t *testing.T) {
	dir := t.TempDir()
	const keys, records = 1000, 30_000
	log := New(dir)
	for i := range records {
		if err := log.Add([]byte(strings.Repeat("k", 200)+strconv.Itoa(i%keys)), []byte(strconv.Itoa(i))); err != nil {
			t.Fatal(err)
		}
	}
	repeats := 0
	err := log.Repeats(t.Context(), func(_, previous, value string) {
		repeats++
		if n, _ := strconv.Atoi(value); previous != strconv.Itoa(n-keys) {
			t.Fatalf("record %s follows %s", value, previous)
		}
	})
	if err != nil || repeats != records-keys || log.size == 0 {
		t.Errorf("%d repeats, %d bytes on disk, %v", repeats, log.size, err)
	}
	log.Close()
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
