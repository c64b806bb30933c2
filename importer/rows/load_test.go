package rows

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
)

func byName() Spec { return Spec{By: []string{"name"}} }

// The second file has two records that fit the first one's Newport equally well.
const towns, otherTowns = "id,name|1,Alderminster|2,Birchington|3,Newport", "id,name|1,Newport East|2,Newport West|3,Alderminster"

func (n *fakeNode) noteOf(record string) note {
	l, err := readLedger(n.t.Context(), n.client, client.Query{Predicate: assertion.RecordPredicate})
	if err != nil {
		n.t.Fatal(err)
	}
	return l.notes[record]
}

func (n *fakeNode) waiting() (pairs []string) {
	found, err := Waiting(n.t.Context(), n.client)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, p := range found.Pairs {
		pairs = append(pairs, p.A.Name+"?"+p.B.Name)
	}
	return pairs
}

func TestALoadJoinsRecordsAndTheSameFilesChangeNothing(t *testing.T) {
	n := newFakeNode(t)
	report := n.load(byName(), towns, otherTowns)
	same(t, "the first load", report, &Report{Records: 6, Rows: 5, Waiting: 2, Changed: true,
		Changes: &Changes{Joined: []Change{{Key: n.keyOf("a:1"), Records: []string{"a:1", "b:3"}}}}})
	same(t, "the rows", n.rows(), "a:1 b:3, a:2, a:3, b:1, b:2")
	same(t, "the pairs", n.waiting(), []string{"a:3?b:1", "a:3?b:2"})
	// Released versions have stored such notes. With other digests, every record would count as changed.
	same(t, "a note", n.noteOf("b:3").String(), "1 1 e15ac24c 8fe4a5dd491ed2ec -")
	same(t, "the next load", n.load(byName(), towns, otherTowns), &Report{Records: 6, Rows: 5, Waiting: 2, Changes: &Changes{}})
	if report, err := n.tryLoad(byName(), Options{TakeOver: true}, towns, otherTowns); err != nil || !report.Changed || report.ChangesAliases() {
		t.Errorf("a job that does not own the notes yet gives %+v and %v", report, err)
	}
	if report, err := newFakeNode(t).tryLoad(byName(), Options{TakeOver: true}, "id,name"); err != nil || report.Changed {
		t.Errorf("an empty file gives %+v and %v", report, err)
	}
}

func TestALoadThatFailsAnywhereSaysSoAndCanBeRepeated(t *testing.T) {
	failsAtEveryRequest(t, func(n *fakeNode) { n.load(byName(), towns, "name|Dunstable") }, func(n *fakeNode) error {
		_, err := n.tryLoad(byName(), Options{}, "id,name|1,Alderminster Town|2,Birchington Bay|3,Newport East|4,Wroxeter", "name|Dunstabel")
		return err
	}, "a:1, a:2, a:3, a:4, "+nameWithoutID("b", "Dunstable"))
}

func TestNewRecordsAndKeysAreYoungerThanAllBefore(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "id,name|1,Alderminster", "id,name")
	n.load(byName(), "id,name|1,Alderminster", "id,name|1,Alderminster")
	n.load(byName(), "id,name|1,Alderminster Town|2,Wroxeter", "id,name|1,Alderminster")
	n.write(assertion.Alias{Name: keyOfRound("", 7), Canonical: n.keyOf("a:1")})
	n.load(byName(), "id,name|1,Alderminster Town|2,Wroxeter|3,Rye", "id,name|1,Alderminster")
	var got []string
	for _, record := range []string{"a:1", "b:1", "a:2", "a:3"} {
		got = append(got, fmt.Sprint(n.noteOf(record).round, n.noteOf(record).position, roundOf(n.keyOf(record))))
	}
	same(t, "round, position and round of the key", got, []string{"1 0 1", "2 1 1", "3 0 3", "8 0 8"})
}

func TestOnlyChangedRecordsAreMatchedAgainUnlessAllAreAskedFor(t *testing.T) {
	const first, second = "id,name,height|1,Alderminster,1|2,Wroxeter,2", "id,name,height|1,Alderminster,1|2,Ravenglass,3"
	const crossed, matched = "a:1, a:2 b:2, b:1", "a:1 b:1, a:2, b:2"
	for name, c := range map[string]struct {
		spec    Spec
		options Options
		second  string
		want    string
	}{
		"nothing":        {byName(), Options{}, second, crossed},
		"another column": {byName(), Options{}, strings.ReplaceAll(second, ",1|", ",9|"), crossed},
		"one name":       {byName(), Options{}, strings.ReplaceAll(second, "Alderminster", "ALDERMINSTER"), "a:1 b:1, a:2 b:2"},
		"the rules":      {Spec{By: []string{"name"}, Duplicates: []string{"b"}}, Options{}, second, matched},
		"anew":           {byName(), Options{Anew: true}, second, matched},
	} {
		n := newFakeNode(t)
		n.load(byName(), first, second)
		n.arrange(crossed)
		_, err := n.tryLoad(c.spec, c.options, first, c.second)
		same(t, name, n.rows()+message(err), c.want)
	}
}

func TestADoubtPartsARowOnlyIfAllIsMatchedAnew(t *testing.T) {
	for anew, want := range map[bool]string{false: "a:1 b:2, b:1", true: "a:1, b:1, b:2"} {
		n := newFakeNode(t)
		n.load(byName(), "id,name|1,Newport", "id,name|2,Newport")
		_, err := n.tryLoad(byName(), Options{Anew: anew}, "id,name|1,NEWPORT", "id,name|1,Newport|2,Newport")
		same(t, "the rows", n.rows()+message(err), want)
	}
}

func TestPairsFollowTheRecordsThatAreLeft(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), towns, otherTowns)
	report := n.load(byName(), towns, "id,name|2,Newport West|3,Alderminster")
	same(t, "the pairs", n.waiting(), []string{"a:3?b:2"})
	queue, _ := Waiting(t.Context(), n.client)
	pairs := queue.Pairs
	if !report.Changed || pairs[0].Similarity != 0.77 || !strings.HasSuffix(pairs[0].Reason, "They were left apart before, and neither has changed.") {
		t.Errorf("the report is %+v, and the pair %+v", report, pairs[0])
	}
}

func TestARecordThatWasPartedGetsItsNextPartnerProposed(t *testing.T) {
	const second = "id,name|1,Newport|2,Newport Town|3,Alderminster"
	n := newFakeNode(t)
	n.load(byName(), towns, second)
	same(t, "before", n.load(byName(), towns, second).Changed, false)
	if _, err := Part(t.Context(), n.client, "b:1", Author{}); err != nil {
		t.Fatal(err)
	}
	same(t, "after", n.load(byName(), towns, second).Changed, true)
	same(t, "the pairs", n.waiting(), []string{"a:3?b:2"})
	n.decide("a:3", "b:2", false)
	n.decide("other:1", "other:2", false)
	same(t, "after the proposal is refused", n.load(byName(), towns, second).Changed, false)
}

func TestAnAnswerDuringALoadIsAppliedAtItsEnd(t *testing.T) {
	n := newFakeNode(t)
	n.before = func(r *http.Request) bool {
		if r.URL.Path == "/v1/blocks/check" && len(n.decisions) == 0 {
			n.decide("a:1", "b:3", false)
		}
		return true
	}
	n.load(byName(), towns, otherTowns)
	same(t, "the rows", n.rows(), "a:1, a:2, a:3, b:1, b:2, b:3")
}

func TestValuesAreComparedUnderTheirMainNames(t *testing.T) {
	spec := Spec{By: []string{"Ort"}, Equal: []string{"country"}}
	n := newFakeNode(t)
	n.predicates = []*assertion.Schema{{Name: "name", Aliases: []string{"Ort", "town"}}}
	n.load(spec, "id,name,country|1,Hamburg,Germany|2,Paris,France", "id,town,country|1,Hamburg,Deutschland|2,Paris,USA")
	same(t, "aliases", n.rows(), "a:1 b:1, a:2, b:2")
	n = newFakeNode(t)
	_, err := n.tryLoad(byName(), Options{Basis: &basis.ClusterLookup{Adopt: true}}, "id,Name|1,Hamburg", "id,NAME|1,Hamburg")
	same(t, "spellings", n.rows()+message(err), "a:1 b:1")
	same(t, "a list", texts{"name": {"b", "a", "b"}}.of([]string{"name", "gone"}), []string{"a; b", ""})
}

func TestFilesThatCannotBeMatched(t *testing.T) {
	longest := strings.Repeat("7", assertion.MaxRecordNameBytes-len("a:"))
	for _, c := range []struct {
		spec          Spec
		content, want string
	}{
		{byName(), "id,title,height|1,x,2", `source a: it has no value of name to match by, only of height, title: change "by", or give its columns those names with "fields"`},
		{Spec{By: []string{"name"}, Equal: []string{"land"}}, towns, `match: no source has a value of "land", only of name: correct the name, or add it to value_columns`},
		{byName(), "id,name|" + longest + ",x", ""},
		{byName(), "id,name|" + longest + "7,x", "source a: line 2: the name of its record has 491 bytes, but may have 490: choose a shorter id, or leave subject_column out"},
	} {
		_, err := newFakeNode(t).tryLoad(c.spec, Options{}, c.content)
		same(t, c.content, message(err), c.want)
	}
}

func TestARowThatCannotBeReadKeepsItsRecordAsItWas(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), towns, otherTowns)
	report := n.load(byName(), "id,name|1,Alderminster,surplus|2,Birchington|3,Newport|4,Rye,surplus", otherTowns)
	if report.Changed || report.Records != 6 {
		t.Errorf("the report is %+v", report)
	}
	same(t, "a row without values", n.load(byName(), "id,name|1,|2,Birchington|3,Newport", otherTowns).Records, 5)
}

func TestALoadWarnsOfItsLimits(t *testing.T) {
	copies := func(n int) string {
		content := "id,name"
		for i := range n {
			content += fmt.Sprintf("|%d,Newport", i)
		}
		return content
	}
	duplicates := Spec{By: []string{"name"}, Duplicates: []string{"a"}}
	same(t, "room in the row", newFakeNode(t).load(duplicates, copies(MaxRecords-1)).Warnings, nil)
	same(t, "a full row", newFakeNode(t).load(duplicates, copies(MaxRecords)).Warnings,
		[]string{"the row of a:0 has 30 records, which is the most that a row can have, so further ones like it have other rows"})
	same(t, "too many namesakes", newFakeNode(t).load(byName(), copies(1), copies(9)).Warnings,
		[]string{`no pair is proposed for at least 10 records, because too many others fit equally well; add a predicate to "by" that tells them apart`})
	same(t, "equal rows", newFakeNode(t).load(byName(), "name,height|Rye,1|Rye,1|Rye,1|Ayr,2", "id,name|1,Ely|1,Ely").Warnings,
		[]string{"the source a has no ids, so rows that are equal in every cell are one record; it repeats 2 rows"})
	n := newFakeNode(t)
	n.decide("a:1", "a:2", true)
	n.decide("a:2", "a:3", true)
	n.decide("a:1", "a:3", false)
	if got := n.load(byName(), towns).Warnings; len(got) != 1 || !strings.HasPrefix(got[0], `"a:1" and "a:2" are called the same, but`) || n.rows() != "a:1, a:2 a:3" {
		t.Errorf("answers that contradict each other give the rows %s and the warnings %q", n.rows(), got)
	}
}

func TestRoundsWithAnErasedKeyArePassedOver(t *testing.T) {
	for blocked, want := range map[int]string{9: "", 10: `match: an erasure blocks the keys of the rows: lift its block, or give "match" another prefix`} {
		n := newFakeNode(t)
		n.erased = func(subject string) bool { return assertion.IsRowKey(subject) && roundOf(subject) <= blocked }
		_, err := n.tryLoad(byName(), Options{}, towns)
		same(t, "the error", message(err), want)
		same(t, "the round", roundOf(n.keyOf("a:1")), 10*(10-blocked))
	}
	first, n := newFakeNode(t), newFakeNode(t)
	first.load(byName(), towns)
	alias, err := assertion.EntryHash(&first.stored[0].Alias)
	n.erased = func(hash string) bool { return hash == alias.String() }
	n.load(byName(), towns)
	same(t, "after the erasure of an alias"+message(err), roundOf(n.keyOf("a:1")), 2)
}

func TestErasedRecordsAreLeftOut(t *testing.T) {
	n := newFakeNode(t)
	n.erased = func(subject string) bool { return subject == "p/a:1" || subject == "p/2" }
	report := n.load(Spec{By: []string{"name"}, Prefix: "p/"}, towns)
	same(t, "the rows", n.rows(), "p/a:3")
	same(t, "the records and their claims", []int{report.Records, len(n.query("", "name", "", false))}, []int{1, 1})
}

// nameWithoutID is the name of a new record that is matched by its name alone.
func nameWithoutID(source, name string) string { return source + ":" + digest([]string{name}) }

// subjectsOf lists the records that have a value.
func (n *fakeNode) subjectsOf(value string) (subjects []string) {
	for _, a := range n.claims {
		if a.Object == assertion.Text(value) {
			subjects = append(subjects, a.Subject)
		}
	}
	slices.Sort(subjects)
	return subjects
}

func TestARecordWithoutAnIDKeepsItsNameAndGetsAHandle(t *testing.T) {
	n := newFakeNode(t)
	first := nameWithoutID("a", "Wroxeter")
	for _, edition := range []struct{ row, name, handle string }{
		{"Wroxeter,60", first, ""},
		{"Wroxeter,61", first, ""},
		{"Wroxetter,61", first, nameWithoutID("a", "Wroxetter")},
		{"Wroxetter,62", first, nameWithoutID("a", "Wroxetter")},
		{"Wroxetor,62", first, nameWithoutID("a", "Wroxetor")},
		{"Wroxeter,62", first, ""},
		{"Wroxetter,62", first, nameWithoutID("a", "Wroxetter")},
		{"Ravenglass,8", nameWithoutID("a", "Ravenglass"), nameWithoutID("a", "Wroxetter")},
		{"Wroxetter,63", first, nameWithoutID("a", "Wroxetter")},
	} {
		content := "name,height|Alderminster,120|" + edition.row
		n.load(byName(), content)
		name, _, _ := strings.Cut(edition.row, ",")
		handles := map[string]string{}
		if edition.handle != "" {
			handles[edition.handle] = first
		}
		same(t, edition.row, n.subjectsOf(name), []string{edition.name})
		same(t, edition.row, newLayout(n.stored).handles, handles)
		same(t, edition.row+" again", n.load(byName(), content).Changed, false)
	}
}

func TestNamesakesWithoutIDsAreToldApartByTheirOtherValues(t *testing.T) {
	n := newFakeNode(t)
	name := nameWithoutID("a", "Newport")
	n.load(byName(), "name,county|Newport,Gwent|Newport,Shropshire")
	same(t, "the names", n.subjectsOf("Newport"), []string{name, name + "-2"})
	gwent, shropshire := n.subjectsOf("Gwent"), n.subjectsOf("Shropshire")
	n.load(byName(), "name,county|Newport,Shropshire|Newport,Gwent|Newport,Essex")
	same(t, "with a third", [][]string{n.subjectsOf("Gwent"), n.subjectsOf("Shropshire"), n.subjectsOf("Essex")}, [][]string{gwent, shropshire, {name + "-3"}})
	for _, counties := range [][2]string{{"Gwentt", "Shropshire East"}, {"Gwent South", "Shropshire Hills"}} {
		n.load(byName(), "name,county|Newport,"+counties[0]+"|Newport,"+counties[1]+"|Newport,Essex")
		same(t, "after changes", [][]string{n.subjectsOf(counties[0]), n.subjectsOf(counties[1])}, [][]string{gwent, shropshire})
	}
}

func TestAHandleIsNeverTheNameOfAnotherRecord(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "name,county|Wroxeter,Shropshire Hills|Wroxetter,Essex")
	n.load(byName(), "name,county|Wroxeter,Shropshire Hills")
	n.load(byName(), "name,county|Wroxetter,Shropshire Hills")
	same(t, "the handles", newLayout(n.stored).handles, map[string]string{nameWithoutID("a", "Wroxetter") + "-2": nameWithoutID("a", "Wroxeter")})
}

func TestARecordWithoutAnIDIsLeftOutIfItsNewNameIsErased(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "name,height|Wroxeter,60|Newport,1")
	n.erased = func(subject string) bool {
		return subject == nameWithoutID("a", "Wroxetter") || subject == nameWithoutID("a", "Newport")+"-2"
	}
	n.load(byName(), "name,height|Wroxetter,60|Newport,1|Newport,2|Newport,3")
	same(t, "the rows", n.rows(), nameWithoutID("a", "Newport"))
	same(t, "the claims", len(n.query("", "name", "", false)), 1)
}

func TestOlderValuesOfAPredicateThatChangesAreHistory(t *testing.T) {
	n := newFakeNode(t)
	for _, predicate := range []string{"name", "tag"} {
		n.state("a", "a:1", predicate, assertion.Text("old"), nil)
		n.state("a", "a:1", predicate, assertion.Text("new"), nil)
		n.state("a", "a:2", predicate+"2", assertion.Text("other"), nil)
	}
	m := Matching{options: Options{Node: n.client, Basis: &basis.ClusterLookup{Descriptions: []*assertion.Schema{{Name: "name", Changes: true}, {Name: "tag"}}}}}
	stored, predicates, err := m.readStored(t.Context(), &source{name: "a"}, map[string]note{"a:1": {}})
	same(t, "the values"+message(err), stored, map[string]texts{"a:1": {"name": {"new"}, "tag": {"new", "old"}}})
	same(t, "the predicates", predicates, []string{"name", "tag"})
}

func TestOfManyRecordsOnlyTheComparedValuesAreRead(t *testing.T) {
	n, wanted := newFakeNode(t), map[string]note{}
	for i := range fewLookups + 1 {
		name := fmt.Sprint("a:", i)
		wanted[name] = note{}
		n.state("a", name, "name", assertion.Text("Ely"), nil)
		n.state("a", name, "Town", assertion.Text("Bath"), nil)
	}
	all := texts{"name": {"Ely"}, "Town": {"Bath"}}
	for what, c := range map[string]struct {
		by        string
		described []*assertion.Schema
		want      texts
	}{
		"one of two predicates":        {"name", nil, texts{"name": {"Ely"}}},
		"one that is not found":        {"town", nil, all},
		"one that the job gives names": {"name", []*assertion.Schema{{Name: "name", Aliases: []string{"title"}}}, all},
	} {
		m := Matching{by: []string{c.by}, stated: map[string]bool{"name": true, "town": true},
			options: Options{Node: n.client, Basis: &basis.ClusterLookup{Descriptions: c.described}}}
		stored, err := m.readCompared(t.Context(), &source{name: "a"}, wanted)
		same(t, what+message(err), stored["a:0"], c.want)
	}
}

func TestAnEditionThatSeemsRenumberedIsStopped(t *testing.T) {
	// edition has some rows. The first ones take the names of their neighbours, or else get new names.
	edition := func(rows, changed int, moved bool) string {
		content := "id,name"
		for i := range rows {
			name := i
			if i < changed && moved {
				name = (i + 1) % changed
			} else if i < changed {
				name = rows + i
			}
			content += fmt.Sprintf("|%d,%s", i, digest([]string{fmt.Sprint(name)}))
		}
		return content
	}
	for _, c := range []struct {
		rows, changed, added int
		moved, stopped       bool
	}{
		{3, 2, 0, false, false}, {3, 3, 0, false, true},
		{29, 3, 0, false, true}, {30, 3, 0, false, false}, {29, 3, 5, true, true},
		{100, 9, 0, true, false}, {100, 10, 0, true, true}, {100, 10, 0, false, false},
	} {
		n := newFakeNode(t)
		n.load(byName(), edition(c.rows, 0, false))
		next := edition(c.rows+c.added, c.changed, c.moved)
		if _, err := n.tryLoad(byName(), Options{}, next); errors.Is(err, importer.ErrNoEdition) != c.stopped {
			t.Errorf("%+v gives %v", c, err)
		}
		_, err := n.tryLoad(byName(), Options{Renumbered: true}, next)
		same(t, "with consent", message(err), "")
	}
	n := newFakeNode(t)
	n.load(byName(), "id,name|1,Alderminster|2,Birchington|3,Coldharbour|4,Dunstable|5,Ely")
	_, err := n.tryLoad(byName(), Options{}, "id,name|1,Birchington|2,Coldharbour|3,Dunstable|5,Ely|6,Rye")
	if want := `: it seems to have renumbered its records, because 3 of its 4 earlier ids now name something else: "1" was "Alderminster" and is "Birchington"; ` +
		"keys, answers on pairs and decisions can follow only the records whose values are unchanged, so choose a subject_column that lasts or leave it out, " +
		"or add --allow-removals if the file is right"; !strings.HasSuffix(message(err), want) {
		t.Errorf("got %v", err)
	}
}
