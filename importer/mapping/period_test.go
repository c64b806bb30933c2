package mapping

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/table"
)

func periodMapping(change func(*Mapping)) Mapping {
	m := Mapping{SubjectColumn: "s", ValueColumns: []string{"v"}, Source: "annals", Timestamp: "2024-01-01",
		ValidFromColumn: "from", ValidUntilColumn: "until"}
	if change != nil {
		change(&m)
	}
	return m
}

func TestPeriodsOfValidity(t *testing.T) {
	fixed := func(from, until string) func(*Mapping) {
		return func(m *Mapping) {
			m.ValidFromColumn, m.ValidUntilColumn, m.ValidFrom, m.ValidUntil = "", "", from, until
		}
	}
	for _, test := range []struct {
		name, rows string
		change     func(*Mapping)
		want       string
	}{
		{"years and months", "a,x,1889,1901-03", nil, `{"valid_from":"1889","valid_until":"1901-03"}`},
		{"early years", "a,x,800,1066.0", nil, `{"valid_from":"0800-01-01","valid_until":"1066-01-01"}`},
		{"the future", "a,x,4 Nov 1950,2999-12-31", nil, `{"valid_from":"1950-11-04","valid_until":"2999-12-31"}`},
		{"open ends", "a,x,1950,\nb,x,NA,1950\nc,x,,", nil, `{"valid_from":"1950"} {"valid_until":"1950"} none`},
		{"a mark of the user's", "a,x,1950,now", func(m *Mapping) { m.Missing = []string{"now"} }, `{"valid_from":"1950"}`},
		{"one column shows the order", "a,x,01/02/1950,25/12/1960", nil, `{"valid_from":"1950-02-01","valid_until":"1960-12-25"}`},
		{"no column shows it", "a,x,01/02/1950,03/04/1960", nil, "--date-format dmy or mdy"},
		{"the timestamps show it", "a,25/12/2020,01/02/1950,", func(m *Mapping) { m.TimestampColumn = "v" }, `{"valid_from":"1950-02-01"}`},
		{"the timestamps differ", "a,25/12/2020,12/25/1950,", func(m *Mapping) { m.TimestampColumn = "v" }, "in another order"},
		{"a zone", "a,x,1995-07-01,", func(m *Mapping) { m.Timezone = "Asia/Tokyo" }, `{"valid_from":"1995-06-30T15:00:00Z"}`},
		{"years beside unix time", "a,x,1889,86400", func(m *Mapping) { m.DateFormat = table.UnixSeconds }, `{"valid_from":"1889","valid_until":"1970-01-02"}`},
		{"a list", "a,x;y,1950,", func(m *Mapping) { m.Split = ";" }, `"valid_from":"1950"`},
		{"no date", "a,x,soon,", nil, `"soon" is not a clear date`},
		{"an empty period", "a,x,1950,1950", nil, "must be later than valid_from"},
		{"constants", "a,x,,", fixed("1900", "31.12.1950"), `{"valid_from":"1900","valid_until":"1950-12-31"}`},
		{"a bad constant", "a,x,,", fixed("", "later"), "--valid-until: "},
		{"constants in the wrong order", "a,x,,", fixed("1950", "1900"), "must be later than valid_from"},
	} {
		var got []string
		plan, err := planOf(periodMapping(test.change), "s,v,from,until\n"+test.rows+"\n")
		if err == nil {
			err = plan.Each(t.Context(), func(row MappedRow) error {
				for _, u := range row.Claims {
					if u.Claim.Qualifiers().Timed() {
						got = append(got, string(u.Claim.SourceMetadata))
					} else {
						got = append(got, "none")
					}
				}
				for _, refusal := range row.Refusals {
					got = append(got, refusal.String())
				}
				return nil
			})
		}
		if text := fmt.Sprint(strings.Join(got, " "), " ", err); !strings.Contains(text, test.want) {
			t.Errorf("%s: %s, want %s", test.name, text, test.want)
		}
	}
}

func TestRowsClashOnlyIfTheirPeriodsOverlap(t *testing.T) {
	for rows, want := range map[string]bool{
		"a,x,1900,1950\na,y,1950,\na,z,,1900":         false,
		"a,x,1900,1960\na,x,1950,1970\na,y,1970,":     false,
		"a,x,1900,1951\na,y,1950,":                    true,
		"a,x,1900,2000\na,x,1910,1920\na,y,1950,1960": true,
		"a,x,1950,\na,y,1900,":                        true,
		"a,x,,\na,y,1900,1950":                        true,
	} {
		m := periodMapping(nil)
		m.KeepLast = true
		plan, err := planOf(m, "s,v,from,until\n"+rows+"\n")
		if err != nil {
			t.Fatal(err)
		}
		if report := strings.Join(plan.Understood, "\n"); strings.Contains(report, "differ on 1 question") != want || strings.Contains(report, "not used") {
			t.Errorf("%q:\n%s", rows, report)
		}
	}
}

func TestInfinityLeavesAPeriodOpen(t *testing.T) {
	plan := mustPlan(t, periodMapping(nil), "s,v,from,until\na,x,-infinity,infinity\nb,x,infinity,\n")
	same(t, "the claims and refusals", []int{plan.Claims, len(plan.FirstClaims[0].Claim.SourceMetadata), plan.Refused}, []int{1, 0, 1})
}
