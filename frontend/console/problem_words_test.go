package console

import (
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestACommandInAdviceHasNoBackticks(t *testing.T) {
	got := forPeople(v1.Problem{Fix: "take a secret from `openssl rand -hex 32` for `a`"}, time.Time{}).Fix
	if want := "take a secret from “openssl rand -hex 32” for `a`"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
