package rows

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/recordname"
)

const elena, yusuf = "Elena Marsh,Krems", "Yusuf Brandt,Ried"

func byNameAndTown() Spec { return Spec{By: []string{"name", "town"}} }

// loadPeople loads an edition that is written as "5,NAME,TOWN|6,NAME,TOWN; 5,NAME,TOWN", with a semicolon between
// the sources. Each source also has two people who never change.
func (n *fakeNode) loadPeople(edition string) *Report {
	n.t.Helper()
	var files []string
	for records := range strings.SplitSeq(edition, ";") {
		files = append(files, "id,name,town|1,Adeline Varga,Graz|2,Boris Tennant,Linz|"+strings.TrimSpace(records))
	}
	report := n.load(byNameAndTown(), files...)
	if n.load(byNameAndTown(), files...).Changed {
		n.t.Errorf("loading %q again changes something", edition)
	}
	return report
}

// holders lists the current records that a key leads to.
func (n *fakeNode) holders(key string) string {
	for row := range strings.SplitSeq(n.rows(), ", ") {
		if own := n.keyOf(strings.Fields(row)[0]); own == key || own == n.keyOf(key) {
			return row
		}
	}
	return ""
}

func TestWhichRecordsAKeyFollows(t *testing.T) {
	const alone, two, three = "5,E", "5,E; 5,E", "5,E; 5,E; 5,E"
	for name, c := range map[string]struct {
		// editions has E for the person whose key is watched, and Y for a stranger.
		editions []string
		// holders have the key after the last edition, and pairs wait then.
		holders, pairs string
		// ifSame and ifDifferent have the key once the first pair is answered.
		ifSame, ifDifferent string
	}{
		"a new id":                       {editions: []string{alone, "9,E"}, holders: "a:9"},
		"a new id in one of two sources": {editions: []string{two, "9,E; 5,E"}, holders: "a:9 b:5"},
		"a new id in both":               {editions: []string{two, "9,E; 8,E"}, holders: "a:9 b:8"},
		"a new id, and the old again":    {editions: []string{alone, "9,E", alone}, holders: "a:5"},
		"a new id, and the old reused":   {editions: []string{alone, "9,E|5,Y"}, holders: "a:9"},
		"the old id reused later":        {editions: []string{alone, "9,E", "9,E|5,Y"}, holders: "a:9"},
		"two ids swapped":                {editions: []string{"5,E|6,Y", "6,E|5,Y"}, holders: "a:6"},
		"similar records swapped":        {editions: []string{"5,E|6,Elena Marsh,Wels", "6,E|5,Elena Marsh,Wels"}, holders: "a:6"},
		"a stranger with another id":     {editions: []string{alone, "9,Y"}},
		"a namesake beside a correction": {editions: []string{alone, "5,Elena Marsch,Krems|9,E"}, holders: "a:5"},
		"an id that comes back":          {editions: []string{alone, "", alone}, holders: "a:5"},
		"reused in the first of three":   {editions: []string{three, "5,Y; 5,E; 5,E"}, holders: "b:5 c:5"},
		"reused in a common town":        {editions: []string{"5,E|6,Ida Roth,Krems; 5,E; 5,E", "5,Ulf Brandt,Krems|6,Ida Roth,Krems; 5,E; 5,E"}, holders: "b:5 c:5"},
		"reused beside corrections":      {editions: []string{three, "5,Y; 5,Elena Marsch,Krems; 5,Elena Marsch,Krems"}, holders: "b:5 c:5"},

		"a new id and a similar name":   {[]string{alone, "9,Elena Marsh-Ito,Krems"}, "", "a:5?a:9", "a:9", ""},
		"two new namesakes":             {[]string{alone, "8,E|9,E"}, "", "a:5?a:8 a:5?a:9", "a:8", ""},
		"two namesakes are gone":        {[]string{"5,E|6,E", "9,E"}, "", "a:5?a:9 a:6?a:9", "a:9", ""},
		"a new id after a gap":          {[]string{alone, "", "9,E"}, "", "a:5?a:9", "a:9", ""},
		"the question outlasts loads":   {[]string{alone, "9,Elena Marsh-Ito,Krems", "7,Elena Marsh-Ito,Krems|3,Y"}, "", "a:5?a:7", "a:7", ""},
		"changed in the first of two":   {[]string{two, "5,Y; 5,E"}, "b:5", "a:5?b:5", "a:5 b:5", "b:5"},
		"another name in the same town": {[]string{two, "5,Ulf Brandt,Krems; 5,E"}, "b:5", "a:5?b:5", "a:5 b:5", "b:5"},
		"renamed in one of three":       {[]string{three, "5,Ulf Brandt,Krems; 5,E; 5,E"}, "b:5 c:5", "a:5?b:5", "a:5 b:5 c:5", "b:5 c:5"},
		"changed in the second":         {[]string{two, "5,E; 5,Y"}, "a:5", "a:5?b:5", "a:5 b:5", "a:5"},
		"changed in two of three":       {[]string{three, "5,Y; 5,Y; 5,E"}, "c:5", "a:5?c:5", "a:5 b:5 c:5", "c:5"},
		"the other record goes too":     {[]string{two, "5,Y; 5,E", "5,Y;"}, "", "a:5?b:5", "a:5", ""},
		"changed in its only source":    {[]string{alone, "5,Y"}, "", "a:5?a:5@before-2", "a:5", ""},
		"changed in all sources":        {[]string{two, "5,Y; 5,Y"}, "", "a:5?a:5@before-2", "a:5 b:5", ""},
		"changed after a gap":           {[]string{alone, "", "5,Y"}, "", "a:5?a:5@before-2", "a:5", ""},
		"changed one after the other":   {[]string{two, "5,Y; 5,E", "5,Y; 5,Y"}, "", "b:5?b:5@before-2", "a:5 b:5", ""},
		"changed into two things":       {[]string{two, "5,Y; 5,Otto Quill,Zug"}, "", "a:5?a:5@before-2 b:5?b:5@before-2", "a:5", ""},
		"renumbered and corrected":      {[]string{"5,E|6,Y", "5,Y|9,Elena Marsh-Ito,Krems"}, "", "a:5@before-2?a:9", "a:9", ""},
		"changed into another row":      {[]string{"5,E; 7,Y", "5,Y; 7,Y"}, "", "a:5?a:5@before-2", "a:5 b:7", ""},
	} {
		t.Run(name, func(t *testing.T) {
			for answer, want := range map[bool]string{true: c.ifSame, false: c.ifDifferent} {
				n, key, edition := newFakeNode(t), "", ""
				for _, short := range c.editions {
					edition = strings.NewReplacer(",El", ",El", ",E", ","+elena, ",Y", ","+yusuf).Replace(short)
					n.loadPeople(edition)
					if key == "" {
						key = n.keyOf("a:5")
					}
				}
				same(t, "the key", n.holders(key), c.holders)
				same(t, "the pairs", strings.Join(n.waiting(), " "), c.pairs)
				if c.pairs == "" {
					return
				}
				first, second, _ := strings.Cut(strings.Fields(c.pairs)[0], "?")
				_, err := n.give(Answer{first, second, answer})
				same(t, fmt.Sprint("the key after the answer ", answer), n.holders(key)+message(err), want)
				shared, err := ShareARow(t.Context(), n.client, first, second)
				same(t, "the pair shares a row"+message(err), shared, answer)
				same(t, "the pair still waits", slices.Contains(n.waiting(), first+"?"+second), false)
				n.loadPeople("4,Dmitri Salazar,Steyr|" + edition)
				same(t, "the key after another edition", n.holders(key), want)
			}
		})
	}
}

func TestEachReplacementOfARecordIsAskedAbout(t *testing.T) {
	n := newFakeNode(t)
	n.loadPeople("5," + elena)
	n.loadPeople("5," + yusuf)
	if _, err := n.give(Answer{"a:5", "a:5@before-2", true}); err != nil {
		t.Fatal(err)
	}
	n.loadPeople("5,Dmitri Salazar,Steyr")
	same(t, "the pairs", n.waiting(), []string{"a:5?a:5@before-3"})
}

func TestARowKeepsANameForWhatAReusedIDWas(t *testing.T) {
	for _, c := range []struct{ before, after, names string }{
		{"5,E; 5,E; 5,E", "5,Y; 5,E; 5,E", "a:5"},
		{"5,E; 5,E", "5,Y; 5,Y", "a:5 b:5"},
		{"5,E", "9,E|5,Y", "a:5"},
		{"5,E|6,Y", "6,E|5,Y", "a:5"},
		{"5,E|6,Y; 5,E", "5,Y; 5,E", "a:5"},
		{"5,E", "9,E", ""},
		{"5,E; 5,E", "5,Elena Marsch,Krems; 5,E", ""},
	} {
		n, people := newFakeNode(t), strings.NewReplacer(",El", ",El", ",E", ","+elena, ",Y", ","+yusuf)
		n.loadPeople(people.Replace(c.before))
		key := n.keyOf("a:5")
		n.loadPeople(people.Replace(c.after))
		names := slices.DeleteFunc([]string{"a:5", "b:5", "c:5"}, func(record string) bool { return n.keyOf(recordname.Earlier(record, 2)) != key })
		same(t, c.after, strings.Join(names, " "), c.names)
	}
}

func TestAFollowedRecordIsReportedAndKeepsItsAge(t *testing.T) {
	n := newFakeNode(t)
	n.loadPeople("5," + elena + "; 5," + elena)
	report := n.loadPeople("9," + elena + "; 5," + elena)
	same(t, "the report", report, &Report{Records: 6, Rows: 3, Changed: true, Changes: &Changes{}, Followed: []Followed{{"a:9", "a:5", n.keyOf("b:5")}}})
	same(t, "the note", n.noteOf("a:9").String(), "1 0"+strings.TrimPrefix(n.noteOf("b:5").String(), "1 1"))
	same(t, "the old id", n.keyOf("a:5"), n.keyOf("a:9"))
}

func TestARenamedRecordWaitsAndIsNotPartedWhenItComesBack(t *testing.T) {
	const countries = "id,name,num|TUR,Turkey,792|PER,Peru,604|POL,Poland,616"
	n, spec := newFakeNode(t), Spec{By: []string{"name", "num"}}
	n.load(spec, countries, countries, countries)
	key := n.keyOf("a:TUR")
	n.load(spec, strings.Replace(countries, "Turkey", "Türkiye", 1), countries, countries)
	same(t, "the pairs", n.waiting(), []string{"a:TUR?b:TUR"})
	interim := n.keyOf("a:TUR")
	report := n.load(spec, countries, countries, countries)
	same(t, "the joined records", report.Joined, []Change{{key, []string{"a:TUR", "b:TUR", "c:TUR"}, []string{interim}}})
	same(t, "the parted records", report.Parted, nil)
}

func TestIDsAreFollowedWhileTheRulesChange(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "id,name,town|5,"+elena+"|6,"+yusuf)
	key := n.keyOf("a:5")
	n.load(byNameAndTown(), "id,name,town|9,"+elena+"|6,"+yusuf)
	same(t, "the key", n.holders(key), "a:9")
	same(t, "the pairs", n.waiting(), nil)
}

func TestRecordsWithoutValuesAreNotFollowed(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "id,name,town|1,Rye,x|5,,Krems")
	same(t, "the followed records", n.load(byName(), "id,name,town|1,Rye,x|9,,Ried").Followed, nil)
	same(t, "the pairs", n.waiting(), nil)
}

func TestAnswersFollowARecordToItsNewIDs(t *testing.T) {
	n := newFakeNode(t)
	anew := func(first, second string) string {
		_, err := n.tryLoad(byName(), Options{Anew: true}, "id,name|"+first, "id,name|"+second)
		return n.rows() + message(err)
	}
	anew("1,Newport|2,Vienna", "1,Newport|2,Wien")
	if _, err := n.give(Answer{"a:1", "b:1", false}, Answer{"a:2", "b:2", true}); err != nil {
		t.Fatal(err)
	}
	same(t, "new ids", anew("3,Newport|4,Vienna", "1,Newport|2,Wien"), "a:3, a:4 b:2, b:1")
	same(t, "the old id is reused", anew("5,Newport|6,Vienna|2,Zennor", "7,Newport|2,Wien"), "a:2, a:5, a:6 b:2, b:7")
	same(t, "the pairs", n.waiting(), nil)
	_, err := n.give(Answer{"a:5", "b:7", true}, Answer{"a:6", "b:2", false})
	same(t, "newer answers", n.rows()+message(err), "a:2, a:5 b:7, a:6, b:2")
}

func TestANoteRemembersOnlyTheLastIDsWithAnswers(t *testing.T) {
	all, formerly := answers{}, ""
	for i := range maxFormerIDs + 2 {
		all[fmt.Sprint(i)] = storedAnswer{Answer{fmt.Sprint("a:", i), "b:1", true}, uint64(i + 1)}
		formerly = all.handOver(fmt.Sprint("a:", i), formerly)
	}
	same(t, "an id without answers", all.handOver("a:x", formerly), formerly)
	entries := strings.Fields(formerly)
	same(t, "the entries", fmt.Sprint(len(entries), " ", entries[0]), fmt.Sprint(maxFormerIDs, " ", digest([]string{"a:2"}), "@3"))
}

func TestAnAnswerDoesNotHoldWhatHasBecomeSomethingElse(t *testing.T) {
	n := newFakeNode(t)
	n.decide("a:5", "b:5", true)
	n.loadPeople("5," + elena + "; 5," + elena)
	key := n.keyOf("a:5")
	n.loadPeople("5," + yusuf + "; 5," + elena)
	same(t, "the key", n.holders(key), "b:5")
	same(t, "the pairs", n.waiting(), []string{"a:5?b:5"})
	_, err := n.give(Answer{"a:5", "b:5", true})
	same(t, "the key after the same answer again", n.holders(key)+message(err), "a:5 b:5")
}

func TestAnAnswerDoesNotFallToTheNextHolderOfAnID(t *testing.T) {
	n := newFakeNode(t)
	n.decide("a:5", "b:5", true)
	n.loadPeople("5," + elena + "; 5," + elena)
	n.loadPeople("9," + elena + "|5," + yusuf + "; 5," + elena)
	n.loadPeople("5," + yusuf + "; 5," + elena)
	same(t, "the key", n.holders(n.keyOf("b:5")), "b:5")
	n.loadPeople("7," + yusuf + "; 5," + elena)
	same(t, "the key once that holder has moved on", n.holders(n.keyOf("b:5")), "b:5")
}

func TestWhichAnswersOnFormerRecordsAreRefused(t *testing.T) {
	n := newFakeNode(t)
	n.loadPeople("5," + elena)
	n.loadPeople("8," + elena + "|9," + elena)
	values, err := Values(t.Context(), n.client, "a:5")
	same(t, "the last values"+message(err), values, map[string][]string{"name": {"Elena Marsh"}, "town": {"Krems"}})
	if _, err := n.give(Answer{"a:5", "a:8", true}); err != nil {
		t.Fatal(err)
	}
	for other, want := range map[string]string{"a:1": `"a:5" is no current record`, "a:9": `"a:5" is gone, and "a:8" has its key now`} {
		if _, err := n.give(Answer{"a:5", other, true}); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gives %v, want %s", other, err, want)
		}
	}
}

func TestALoadCompletesAnAnswerOnAFormerRecord(t *testing.T) {
	n := newFakeNode(t)
	n.loadPeople("5," + elena)
	key := n.keyOf("a:5")
	n.loadPeople("5," + yusuf)
	for _, isSame := range []bool{false, true} {
		n.decide("a:5", "a:5@before-2", isSame)
		n.loadPeople("5," + yusuf)
		same(t, "the record has the key", n.keyOf("a:5") == key, isSame)
	}
}

func TestFollowingIDsCanFailAnywhereAndBeRepeated(t *testing.T) {
	failsAtEveryRequest(t, func(n *fakeNode) {
		n.load(byName(), "id,name|1,Alderminster|2,Birchington|3,Wroxeter|4,Ely")
		n.load(byName(), "id,name|1,Alderminster|2,Birchington|3,Wroxeter")
	}, func(n *fakeNode) error {
		_, err := n.tryLoad(byName(), Options{}, "id,name|9,Alderminster|2,Zennor|8,Wroxeter Village|4,Dunstable")
		return err
	}, "a:2, a:4, a:8, a:9")
}

func TestTheLongestRecordStillHasAnEarlierName(t *testing.T) {
	name := recordname.Earlier(strings.Repeat("7", assertion.MaxRecordNameBytes), 999_999_999)
	same(t, "it fits", len(name) <= assertion.MaxNameBytes, true)
}
