package settings

import (
	"regexp"
	"testing"
)

func TestNoErrorHasTheWordingOfGo(t *testing.T) {
	var effective []Effective
	for _, s := range All() {
		if s.Kind == Number || s.Kind == Bytes || s.Kind == Duration || s.Kind == Boolean || s.Kind == Ratio {
			effective = append(effective, Effective{Setting: s, Value: "much", From: FromFlag})
		}
	}
	if _, err := Build(effective); err == nil || regexp.MustCompile(`strconv|: time: `).MatchString(err.Error()) {
		t.Errorf("got %v", err)
	}
}
