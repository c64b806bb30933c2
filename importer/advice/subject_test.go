package advice

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMeasurementsAndTimesInAGuess(t *testing.T) {
	const early, late = "2020-05-01T10:00:00", "2020-05-01T10:05:00"
	times := strings.NewReplacer("@1", early, "@2", late)
	for name, c := range map[string]struct{ rows, want string }{
		"a log":                       {"sensor,time,temp A,@1,20.5 B,@1,18.1 A,@2,20.7 B,@2,18.1", "sensor @time"},
		"of whole numbers":            {"sensor,when,ppm A,@1,412 B,@1,530 A,@2,418 B,@2,544", "sensor @when"},
		"of numbered sensors":         {"sensor,time,ppm 71,@1,412 72,@1,530 71,@2,418 72,@2,544", "sensor @time"},
		"of one sensor":               {"time,sensor,ppm @1,A,412 @2,A,418", "sensor @time"},
		"of a column called subject":  {"subject,time,ppm A,@1,412 A,@2,418", "subject @time"},
		"numbered shops":              {"date,shop,sales 2020-01-01,7,412 2020-01-01,9,530 2020-01-02,7,418 2020-01-02,9,544", "shop @date"},
		"years":                       {"land,year,gdp A,2019,412 A,2020,530 B,2019,418 B,2020,544", "land @year"},
		"months":                      {"land,month,gdp A,2019-01,1.5 A,2019-02,2.5 A,2019-03,2.5 B,2019-01,1.5 B,2019-02,2.5 B,2019-03,2.5", "land @month"},
		"years before 1970":           {"land,year,gdp A,1950,412 A,2020,530 B,1950,418 B,2020,544", "land year"},
		"fractions of a second":       {"sensor,time,ppm A,@1.1,412 A,@1.2,418", "sensor time"},
		"only times":                  {"date,steps,floors 2020-01-01,8412,3 2020-01-02,7530,9", "date"},
		"counts that look like codes": {"month,jobs,rate" + numbered("19#-01-01,1354#,1.5", 40, 99), "month"},
		"words about days":            {"date,wind,sky 2020-01-01,4.5,rain 2020-01-02,2.5,sun 2020-01-03,3.5,rain", "date"},
		"one station, named last":     {"date,wind,station 2020-01-01,4.5,A 2020-01-02,2.5,A 2020-01-03,3.5,A", "station @date"},
		"stations that take turns":    {"date,station,wind 2020-01-01,A,4.5 2020-01-02,B,2.5 2020-01-03,A,3.5", "station @date"},
		"times behind a measurement":  {"temp,time 20,@1 23,@2", "time"},
		"years as names":              {"year,winner,goals 2010,A,2.5 2014,A,2.5 2018,B,1.5 2022,B,1.5", "year"},
		"repeated names":              {"kind,mass,wing A,3750,181 A,3800,186 B,3250,195 B,3450,193", "kind"},
		"postal codes":                {"zip,town,people 10115,A,412 10117,A,530 20095,B,418 20097,B,544", "zip"},
		"namesakes":                   {"name,born,town A,1990-01-05,X B,1991-02-06,X C,1992-03-07,Y A,1993-04-08,Y", "name"},
		"orders":                      {"order,customer,time O1,A,@1 O2,A,@2 O3,B,@1", "order"},
	} {
		s, columns := surveyOf(t, times.Replace(c.rows))
		p := s.Propose(columns, nil)
		got := strings.Join(strings.Fields(p.Subject+" "+p.SubjectPart+" @"+p.Timestamp), " ")
		if strings.TrimSuffix(got, " @") != c.want {
			t.Errorf("%s: got %+v, want %q", name, p, c.want)
		}
	}
}

func TestWhatElseTellsTheRowsOfASubjectApart(t *testing.T) {
	const (
		energy = "year,source,output 2001-01-01,Coal,35361 2002-01-01,Coal,35991 2001-01-01,Wind,1437 2002-01-01,Wind,1963"
		fares  = "day,8,2024-01-01,2024-12-31 day,9,2025-01-01, week,30,2024-01-01,"
	)
	census := func(first, second string) string {
		rows := "year,age,sex,people"
		for i := range 12 {
			rows += fmt.Sprintf(" %s,%d,%d,%d", []string{first, second}[i/6], i/2%3*5, i%2+1, 1000+37*i)
		}
		return rows
	}

	for name, c := range map[string]struct {
		rows                   string
		sourceGiven, timeGiven bool
		want                   Proposal
	}{
		"a column of sources":   {energy, false, false, Proposal{Subject: "year", Source: "source"}},
		"the source is given":   {energy, true, false, Proposal{Subject: "source", Timestamp: "year"}},
		"and the time":          {energy, true, true, Proposal{Subject: "source", SubjectPart: "year"}},
		"beside a category":     {"source,unit,output Coal,MWh,1.5 Wind,MWh,2.5", true, false, Proposal{Subject: "source"}},
		"sources that disagree": {"source,well,depth" + numbered("a,W#,1.5 b,W#,2.5 c,W#,3.5", 1, 3), true, false, Proposal{Subject: "well"}},
		"in whole numbers":      {"source,well,depth" + numbered("a,W#,10 b,W#,20 c,W#,30", 1, 3), true, false, Proposal{Subject: "well"}},
		"beside other names":    {"source,well,depth a,W1,1.5 b,W2,2.5", true, false, Proposal{Subject: "well"}},

		"a tariff":             {"ticket,cost,from,until " + fares, false, false, Proposal{Subject: "ticket", ValidFrom: "from", ValidUntil: "until"}},
		"with other headings":  {"ticket,cost,StartDate,end_date " + fares, false, false, Proposal{Subject: "ticket", ValidFrom: "StartDate", ValidUntil: "end_date"}},
		"two other days":       {"ticket,cost,sold,used " + fares, false, false, Proposal{Subject: "ticket", Timestamp: "sold"}},
		"one new fare":         {"ticket,cost,from,until " + fares + " month,90,2024-01-01,", false, false, Proposal{Subject: "ticket", ValidFrom: "from", ValidUntil: "until"}},
		"one namesake":         {"ticket,cost,start,end " + fares + " month,90,2024-01-01,", false, false, Proposal{Subject: "ticket"}},
		"names without repeat": {"name,party,start,end A,x,2001-01-20,2009-01-20 B,y,2009-01-20,2017-01-20", false, false, Proposal{Subject: "name"}},

		"a grid":           {census("1850", "1860"), false, false, Proposal{Subject: "year", SubjectPart: "age", MoreParts: []string{"sex"}}},
		"with times":       {census("2000", "2010"), false, false, Proposal{Subject: "age", SubjectPart: "sex", Timestamp: "year"}},
		"few combinations": {"kind,mass,wing A,10,1 A,20,2 A,30,3 B,30,4 B,40,5 C,40,6 C,10,7 D,20,8 E,10,9", false, false, Proposal{Subject: "kind"}},
	} {
		s, columns := surveyOf(t, c.rows)
		s.SourceGiven, s.TimeGiven = c.sourceGiven, c.timeGiven
		if diff := cmp.Diff(c.want, s.Propose(columns, nil)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
