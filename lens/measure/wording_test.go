package measure

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// checkRows wants the texts of a row to be equal to each other, and to those of no other row.
func checkRows(t *testing.T, r *Reader, rows [][]string) {
	t.Helper()
	seen := map[Reading]string{}
	for _, row := range rows {
		want := r.Read(assertion.Text(row[0]))
		if other, ok := seen[want]; ok {
			t.Errorf("%q and %q both read as %q", other, row[0], want)
		}
		seen[want] = row[0]
		for _, text := range row {
			checkReading(t, assertion.Text(text))
			if got := r.Read(assertion.Text(text)); got != want {
				t.Errorf("%q reads as %#v, but %q as %#v", text, got, row[0], want)
			}
		}
	}
}

func TestEverydayWording(t *testing.T) {
	checkRows(t, NewReader(nil), [][]string{
		{"true", "yes", "Yes", " YES "}, {"false", "no", "No"}, {"y"}, {"n"}, {"1"}, {"0"}, {"on"}, {"none"}, {"no. 1"}, {"about yes"},

		{"1200000", "1.2 million", "1.2 Million", "1.20  million", "1,2 million", "1200 thousand", "1,200,000", "about 1.2 million", "0.0012 billion"},
		{"3000000000", "3 billion", "3bn", "3 BN", "3,000 million"}, {"-4100000", "-4.1 million"}, {"1500000", "1½ million"}, {"1234.5", "1,234.50"},
		{"5000000"}, {"5m"}, {"5M"}, {"5000"}, {"5k"}, {"1200"}, {"1.2"}, {"1,200", "about 1,200"}, {"1.200"}, {"1.200.000"}, {"1 200 000"}, {"million"},
		{"1,234,567,890,123,456,788"}, {"1,234,567,890,123,456,789"}, {"2 million tonnes", "2 bn kg"},

		{"35", "about 35", "About  35", "~35", "~ 35", "≈35", "approx. 35", "approx 35", "approximately 35", "around 35", "roughly 35", "ca. 35", "circa 35", "35 or so", "35 (approx.)"},
		{"36"}, {"almost 35"}, {"over 35"}, {"CA 35"}, {"c.35"}, {"about"}, {"about time"}, {"time"}, {"1.2.3"}, {"~1.2.3"}, {"35 cats", "about 35 cats", "~35 Cats"}, {"35 dogs"}, {"007"}, {"7"},
		{"5 kg", "roughly 5 kg", "around 5000 g"}, {"$5", "around $5"}, {"10 to 20", "about 10 to 20"}, {"2024-03-05", "around 5 March 2024"},

		{"14:00", "2 pm", "2pm", "2 PM", "2 p.m.", "2:00 pm", "02:00 PM", "14:00:00", "about 2 pm"}, {"14:30", "2:30 p.m.", "2.30pm"}, {"14:30:15", "2:30:15 pm"},
		{"02:00", "2:00", "2 am", "2 A.M."}, {"12:00", "noon", "12 pm", "Midday", "around noon"}, {"00:00", "midnight", "12 am"}, {"00:30", "12:30 am"},
		{"2"}, {"14"}, {"14.00"}, {"1400"}, {"2 o'clock"}, {"14 pm"}, {"0 am"}, {"24:00"}, {"2:60 pm"}, {"afternoon"}, {"2:0"},

		{"14:00 CET", "2 pm CET", "2 p.m. CET"}, {"14:00 UTC"}, {"Monday 14:30", "Monday 2:30pm"}, {"09:00-17:00", "9am-5pm"}, {"09:00 to 17:00", "9 am to 5 pm"},
		{"2-4 pm"}, {"14:00-16:00"}, {"Monday 14 pm"}, {"room 2 amber"}, {"room 02:00ber"}, {"b2 pm"}, {"b14:00"},
		{"1200000 people", "1.2 million people", "about 1,200,000 people"}, {"1.2 people"}, {"1,200 people", "1200 people"}, {"007 agents"}, {"7 agents"},
	})
}

func TestWordingFollowsTheDescription(t *testing.T) {
	apart := [][]string{{"no"}, {"false"}, {"yes"}, {"true"}, {"35"}, {"about 35"}, {"1200000"}, {"1.2 million"}, {"2 pm"}, {"14:00"}}
	for _, test := range []struct {
		name   string
		reader *Reader
		rows   [][]string
	}{
		{"code", NewReader(&assertion.Schema{Type: assertion.TypeCode}), apart},
		{"text", NewReader(&assertion.Schema{Type: assertion.TypeText}), apart},
		{"entity", NewReader(&assertion.Schema{Type: assertion.TypeEntity}), apart},
		{"version 0.3", NewLiteralReader(nil), apart},
		{"version 0.2", NewLegacyReader(nil), apart},
		{"number", NewReader(numbers("")), [][]string{{"1200000", "1.2 million", "roughly 1.2 million"}, {"1000000 to 2000000", "1-2 million"}, {"5000000"}, {"5m"}}},
		{"number in version 0.3", NewLiteralReader(numbers("")), [][]string{{"1200000"}, {"1.2 million"}, {"35", "about 35"}, {"around 35"}}},
		{"length", NewReader(numbers("m")), [][]string{{"2e-12", "2 pm"}, {"14:00"}, {"5", "around 5m"}}},
		{"date", NewReader(&assertion.Schema{Type: assertion.TypeDate}), [][]string{{"1900", "circa 1900", "c. 1900"}, {"1901"}}},
		{"loose text", NewReader(&assertion.Schema{LooseText: true}), [][]string{{"true", "yes", "Yes!"}, {"14:00", "2 p.m.", "2 pm!"}, {"1200000", "1.2 million"}}},
	} {
		t.Run(test.name, func(t *testing.T) { checkRows(t, test.reader, test.rows) })
	}
}

func TestWordedNumbersHaveAPlaceOnTheScale(t *testing.T) {
	r := NewReader(nil)
	for _, test := range []struct {
		wide, precise string
		want          bool
	}{
		{"1 to 2 million", "1.2 million", true}, {"1-2 million", "1500000", true}, {"1 to 2 million", "1.5", false},
		{"more than 1 million", "about 1.2 million", true}, {"roughly 30 to 40", "35", true}, {"about 10-20", "15", false},
	} {
		if got := r.Span(assertion.Text(test.wide)).Contains(r.Span(assertion.Text(test.precise))); got != test.want {
			t.Errorf("%q contains %q: %t", test.wide, test.precise, got)
		}
	}
}

func TestIsHedged(t *testing.T) {
	for text, want := range map[string]bool{"About  $100": true, "~5": true, "100 USD or so": true, "$100": false, "over 5": false, "CA$5": false} {
		if IsHedged(text) != want {
			t.Errorf("IsHedged(%q) is not %v", text, want)
		}
	}
}
