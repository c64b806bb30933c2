package pages

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

func TestTheDateOfEvidenceIsReadLikeAFlag(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	ask := func(date, offset string) *page {
		return b.open("/console/state/names?" + url.Values{"field": {"date"}, "date": {date}, "utc_offset": {offset}}.Encode())
	}
	read := func(date, offset string) (got struct {
		Timestamp int64
		Problem   string
	}) {
		s.must(nil, json.Unmarshal([]byte(ask(date, offset).status(http.StatusOK).raw), &got))
		return got
	}
	for date, want := range map[string]int64{"2020": 1577836800, "2020-12": 1606780800, "2020-12-08": 1607385600, "2020-12-08T01:00:00+01:00": 1607385600} {
		if got := read(date, "120"); got.Timestamp != want || got.Problem != "" {
			t.Errorf("%s is read as %+v, want %d", date, got, want)
		}
	}
	if got := read("3 days ago", "0"); (time.Since(time.Unix(got.Timestamp, 0)) - 72*time.Hour).Abs() > time.Minute {
		t.Errorf("3 days ago is read as %+v", got)
	}
	// At any time of day, these two zones have different dates.
	if east, west := read("today", "840"), read("today", "-720"); east.Problem != "" || east.Timestamp <= west.Timestamp {
		t.Errorf("today is %+v in the east, and %+v in the west", east, west)
	}
	for date, want := range map[string]string{
		"soon": "write it like 2024", "03/04/2020": "2020-04-03 or 2020-03-04", "1950": "before 1970", "in 2 days": "is in the future",
	} {
		if got := read(date, "0"); !strings.Contains(got.Problem, want) {
			t.Errorf("%s is read as %+v, want a problem with %q", date, got, want)
		}
	}
	ask("today", "east").status(http.StatusBadRequest)
}
