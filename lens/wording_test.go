package lens_test

import (
	"testing"

	"github.com/stemedb/stemedb/lens"
)

func TestEverydayWordingIsNoDispute(t *testing.T) {
	for _, test := range []struct {
		description   string
		lines         []string
		today, before lens.AnswerVerdict
	}{
		{"", []string{"paper: about 35", "radio: 35"}, lens.Confirmed, lens.Tied},
		{"", []string{"paper: 1.2 million", "radio: 1200000"}, lens.Confirmed, lens.Tied},
		{"", []string{"paper: yes", "radio: true"}, lens.Confirmed, lens.Tied},
		{"", []string{"tariff: false", "call: no"}, lens.Confirmed, lens.Tied},
		{"", []string{"paper: 2 pm", "radio: 14:00"}, lens.Confirmed, lens.Tied},
		{"", []string{"paper: 1 to 2 million", "radio: 1200000"}, lens.SingleSource, lens.Tied},
		{"", []string{"paper: about 35", "radio: 36"}, lens.Tied, lens.Tied},
		{"", []string{"paper: 5m", "radio: 5000000"}, lens.Tied, lens.Tied},
		{`"type":"code"`, []string{"paper: NO", "radio: false"}, lens.Tied, lens.Tied},
		{`"type":"number"`, []string{"paper: 1.2 million", "radio: 1200000"}, lens.Confirmed, lens.Tied},
		{`"tolerance":"1%"`, []string{"paper: 1.2 million", "radio: 1203117"}, lens.Confirmed, lens.Tied},
	} {
		for version, want := range map[int]lens.AnswerVerdict{lens.RulesV4: test.today, lens.RulesV3: test.before} {
			rules := described(t, test.description)
			rules.Version = version
			if got := judged(t, "skeptic", told(t, test.lines...), rules).Judgement.Verdict; got != want {
				t.Errorf("%q {%s} by version %d: %s, want %s", test.lines, test.description, version, got, want)
			}
		}
	}
}
