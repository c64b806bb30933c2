package acts

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// history has one record in each log entry. Entry n is committed at second n.
type history []assertion.Event

func (h history) Acts(_ assertion.Position, visit func(recordedAct) bool) error {
	for _, e := range slices.Backward(h) {
		if act, ok := e.Entry.(*assertion.AuditEvent); ok && !visit(recordedAct{Entry: act, Commit: e.Commit, Authority: e.Authority}) {
			break
		}
	}
	return nil
}

func (h history) Records(after assertion.Position, _ int, kinds ...assertion.Kind) ([]assertion.Event, bool, error) {
	return slices.DeleteFunc(slices.Clone(h[after.Index:]), func(e assertion.Event) bool { return !slices.Contains(kinds, e.Kind) }), false, nil
}

// with adds a claim, or an act that is written as ACTION or ACTION@NODE.
func (h history) with(step string) history {
	index := uint64(len(h) + 1)
	act := &assertion.AuditEvent{Topic: assertion.ActBackup, Detail: fmt.Sprintf("at log index %d, scheduled", index-1)}
	act.Action, act.Node, _ = strings.Cut(step, "@")
	e := assertion.Event{Kind: assertion.KindAct, Entry: act, Commit: assertion.Commit{Position: assertion.Position{Index: index}, At: index}}

	switch {
	case step == "claim":
		e = assertion.Event{Kind: assertion.KindAssertion, Commit: e.Commit}
	case step == "new_cluster":
		act.Topic = assertion.ActRestore
	case act.Node == "elsewhere":
		e.Authority = "root"
	}
	return append(h, e)
}

func TestUntilWhenTheNewestBackupHasAllData(t *testing.T) {
	now := time.Unix(100, 0)
	for steps, want := range map[string]time.Time{
		"claim log":                                  {},
		"claim full log":                             now,
		"claim full log claim claim log":             time.Unix(4, 0),
		"claim full claim full":                      now,
		"claim full cut_off":                         {},
		"claim full claim full cut_off full cut_off": time.Unix(3, 0),
		"claim full@a claim full@b cut_off@a":        now,
		"claim full@elsewhere":                       {},
		"claim full new_cluster":                     {},
		"claim full new_cluster full":                now,
	} {
		var h history
		var got time.Time
		record := new(BackupRecord)
		for step := range strings.FieldsSeq(steps) {
			h = h.with(step)
			got, _ = record.CurrentUntil(h, now)
		}

		afterRestart, err := new(BackupRecord).CurrentUntil(h, now)
		if err != nil || !got.Equal(want) || !afterRestart.Equal(want) {
			t.Errorf("%s: %v, and after a restart %v (%v); want %v", steps, got, afterRestart, err, want)
		}
	}
}

func TestLogBackupsCountForTheNewestBackupOfAnyKind(t *testing.T) {
	now := time.Unix(100, 0)
	for steps, want := range map[string]time.Time{
		"claim full claim log":                       now,
		"claim full claim log claim claim":           time.Unix(5, 0),
		"claim full claim log claim log log_cut_off": time.Unix(5, 0),
		"claim full claim full log cut_off":          now,
		"claim full claim log@elsewhere":             time.Unix(3, 0),
		"claim full claim keep_log":                  time.Unix(3, 0),
		"claim full log new_cluster":                 {},
	} {
		var h history
		var got time.Time
		record := &BackupRecord{WithLogs: true}
		for step := range strings.FieldsSeq(steps) {
			h = h.with(step)
			got, _ = record.CurrentUntil(h, now)
		}
		if !got.Equal(want) {
			t.Errorf("%s: %v, want %v", steps, got, want)
		}
	}
}

func TestASlowFullBackupDoesNotHideALaterLogBackup(t *testing.T) {
	h := history{}.with("claim").with("claim").with("log").with("full")
	h[3].Entry.(*assertion.AuditEvent).Detail = "at log index 1, scheduled"

	now := time.Unix(100, 0)
	if got, err := (&BackupRecord{WithLogs: true}).CurrentUntil(h, now); err != nil || !got.Equal(now) {
		t.Errorf("%v (%v), want %v", got, err, now)
	}
}
