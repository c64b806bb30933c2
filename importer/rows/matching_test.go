package rows_test

import (
	"errors"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/rows"
)

func (s *site) hasRows(want ...string) {
	s.Helper()
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(maps.Keys(s.table()))); diff != "" {
		s.Errorf("the rows differ (-want +got):\n%s", diff)
	}
}

func (s *site) hasKeys(want map[string]string) {
	s.Helper()
	if diff := cmp.Diff(want, s.keys()); diff != "" {
		s.Errorf("the keys differ (-want +got):\n%s", diff)
	}
}

func (s *site) hasVerdict(row, want string) {
	s.Helper()
	if got := s.table()[row]; got == nil || got.Cells["height"].Verdict != want {
		s.Errorf("the row %s is %+v, want the height %s", row, got, want)
	}
}

// withoutIDs makes the survey a source without ids.
func (s *site) withoutIDs() {
	s.write("job.yaml", strings.Replace(twoSources, "survey.csv, class: Expert, mapping: {subject_column: id, ", "survey.csv, class: Expert, mapping: {", 1))
}

// keyOf is that of the row with a name and a height.
func (s *site) keyOf(name, height string) string {
	s.Helper()
	for _, row := range s.table() {
		if row.Cells["name"].Value == name && row.Cells["height"].Value == height {
			return row.Subject
		}
	}
	return ""
}

func TestMatching(t *testing.T) {
	onANode(t, map[string]func(*site){
		"records are joined, and doubts wait":                 firstLoad,
		"a review reads only the rows that it concerns":       reviewReadsOnlyItsRows,
		"keys last through editions and undos":                editions,
		"answers show at once and outlast editions":           answersLast,
		"answers that cannot hold are refused":                badAnswers,
		"splits and merges challenge decisions":               decisions,
		"an undo heeds later answers":                         undoAfterAnswers,
		"an answer during a load holds":                       answerMeanwhile,
		"the slower of two loads changes nothing":             overlappingLoads,
		"a source without ids is followed":                    noIDs,
		"an erased row stays away":                            erasure,
		"an erased row without ids stays away":                erasureWithoutIDs,
		"equal, duplicates and copies":                        options,
		"a cell that cannot be read leaves its row as it was": refusedCells,
		"a key and its decisions follow a new id":             newID,
		"a person says whether an id was reused":              reusedID,
		"a renumbered source is stopped":                      renumbered,
		"a parted record is proposed again":                   proposedAgain,
		"a split goes by likeness":                            splitByLikeness,
		"a cursor outlasts answers":                           cursors,
		"adopted spellings leave ids alone":                   adoption,
		"faults of a job are named":                           faults,
	})
}

func firstLoad(s *site) {
	m := s.load().Matches
	if m.Records != 13 || m.Rows != 9 || len(m.Joined) != 4 || m.Waiting != 2 {
		s.Errorf("the report is %+v with %+v", m, m.Changes)
	}
	s.hasRows("1|4", "2|3", "3|2", "4|1", "5|", "6|", "|5", "|6", "|7")
	s.loadsNothing()
	pairs := s.waiting()
	if len(pairs) != 2 || pairs[0].A.ID != "5" || pairs[0].A.Source != s.source("atlas") || pairs[0].Reason == "" {
		s.Fatalf("the pairs are %+v", pairs)
	}
	if got := must(rows.Values(s.Context(), s.reviewer, s.record("survey:2")))(s); !cmp.Equal(got, map[string][]string{"name": {"Coldharbour"}, "height": {"310"}}) {
		s.Errorf("a record has the values %v", got)
	}
	s.answer("atlas:5", "survey:5", false)
	counts := must(s.reviewer.Verdicts(s.Context(), client.Query{}))(s).Counts
	if counts.Settled+counts.Challenged > 0 || counts.Confirmed+counts.SingleSource+counts.Tied != 18 {
		s.Errorf("the answers are counted as %+v", counts)
	}
	for _, hit := range must(s.reviewer.Search(s.Context(), client.Search{Text: "stemedb pair record"}))(s).Hits {
		if assertion.IsReserved(hit.Predicate) {
			s.Errorf("search finds %+v", hit)
		}
	}
	for _, source := range must(s.admin.SourceReport(s.Context(), client.Query{}))(s).Sources {
		if strings.HasPrefix(source.Name, assertion.MatchesOf) {
			s.Errorf("the report on sources has %s", source.Name)
		}
	}
}

func editions(s *site) {
	s.load()
	first := s.keys()
	s.write("survey.csv", strings.NewReplacer("Birchington", "Birchingtom", "1,Dunstable,150", "1,Quakers Yard,99", "7,Wroxeter,60", "8,Ravenglass,8").Replace(survey))
	next := s.load()
	keys := s.keys()
	s.hasRows("1|4", "2|3", "3|2", "4|", "|1", "5|", "6|8", "|5", "|6")
	if keys["2|3"] != first["2|3"] || keys["4|"] != first["4|1"] || keys["6|8"] != first["6|"] || slices.Contains(slices.Collect(maps.Values(first)), keys["|1"]) {
		s.Errorf("the keys went from %v to %v", first, keys)
	}
	if m := next.Matches; len(m.Joined) != 1 || len(m.Parted) != 1 {
		s.Errorf("the changes are %+v", m.Changes)
	}
	s.loadsNothing()
	s.undo(next)
	s.hasKeys(first)
	s.write("survey.csv", strings.Replace(survey, "1,Dunstable,150", "1,Upper Slaughter,7", 1))
	s.load()
	if s.keys()["|1"] == keys["|1"] {
		s.Errorf("the key %s of an undone row was given to another", keys["|1"])
	}
}

func answersLast(s *site) {
	s.load()
	first := s.keys()
	s.answer("survey:6", "atlas:5", true)
	s.part("survey:3")
	want := []string{"1|4", "2|", "|3", "3|2", "4|1", "5|6", "6|", "|5", "|7"}
	s.hasRows(want...)
	keys := s.keys()
	if keys["5|6"] != first["5|"] || keys["2|"] != first["2|3"] {
		s.Errorf("the keys went from %v to %v", first, keys)
	}
	if got := must(s.reviewer.Concept(s.Context(), first["|6"], client.Query{}))(s); got.Canonical != first["5|"] {
		s.Errorf("the retired key leads to %s", got.Canonical)
	}
	if pairs := s.waiting(); len(pairs) > 0 {
		s.Errorf("the answered pair or its rival still waits: %+v", pairs)
	}
	s.loadsNothing()
	s.write("survey.csv", strings.Replace(survey, "3,Birchington,45\n", "", 1))
	s.load()
	s.write("survey.csv", strings.Replace(survey, "6,Newport", "6,Casnewydd", 1))
	s.load()
	s.hasRows("1|4", "2|", "|3", "3|2", "4|1", "5|", "6|", "|5", "|6", "|7") // it may be another town now
	s.answer("survey:6", "atlas:5", true)
	s.hasKeys(keys)
	s.options.Rematch = true
	s.load()
	s.hasKeys(keys)
	s.answer("atlas:2", "survey:3", true) // a person may change their mind
	if got := s.keys()["2|3"]; got != first["2|3"] {
		s.Errorf("the joined row has the key %q", got)
	}
}

func badAnswers(s *site) {
	s.load()
	s.answer("atlas:5", "survey:5", true)
	s.answer("atlas:5", "survey:6", true)
	keys := s.keys()
	for _, c := range []struct{ a, b, want string }{
		{"survey:5", "survey:6", "other answers keep them apart"},
		{"atlas:1", "atlas:1", "named twice"},
		{"atlas:1", "survey:99", "no current record"},
	} {
		if _, err := s.tryAnswer(c.a, c.b, false); !errors.Is(err, rows.ErrRefused) || !strings.Contains(err.Error(), c.want) {
			s.Errorf("%s and %s give %v, want %q", c.a, c.b, err, c.want)
		}
	}
	for _, name := range []string{s.record("survey:7"), keys["1|4"]} {
		if _, err := rows.Part(s.Context(), s.reviewer, name, rows.Author{}); !errors.Is(err, rows.ErrRefused) {
			s.Errorf("parting %s gives %v", name, err)
		}
	}
	s.hasKeys(keys)
	s.loadsNothing()
}

func decisions(s *site) {
	s.load()
	keys := s.keys()
	s.settle(s.record("survey:2"), "300") // under the name of the record that leaves
	s.part("survey:2")
	s.hasVerdict("3|", v1.VerdictChallenged)
	s.hasVerdict("|2", v1.VerdictSingleSource)
	if got := must(s.reviewer.Verdicts(s.Context(), client.Query{}))(s).Counts.Challenged; got != 1 {
		s.Errorf("%d decisions are counted as challenged", got)
	}
	s.settle(keys["3|2"], "300")
	s.hasVerdict("3|", v1.VerdictSettled)

	for other, want := range map[string]string{"120": v1.VerdictSettled, "121": v1.VerdictChallenged} {
		s.part("survey:4")
		s.settle(s.record("survey:4"), other)
		s.settle(keys["1|4"], "120") // which no claim contradicts
		s.answer("atlas:1", "survey:4", true)
		s.hasVerdict("1|4", want)
	}
	s.settle(keys["5|"], "10")
	s.answer("atlas:5", "survey:5", true)
	s.hasVerdict("5|5", v1.VerdictChallenged)
	for row, height := range map[string]string{"1|4": "120", "5|5": "10"} {
		s.settle(s.keys()[row], height)
		s.hasVerdict(row, v1.VerdictSettled)
	}

	s.settle(keys["4|1"], "150")
	s.write("survey.csv", strings.Replace(survey, "1,Dunstable", "1,Quakers Yard", 1))
	next := s.load()
	s.hasVerdict("4|", v1.VerdictChallenged)
	s.undo(next)
	s.hasVerdict("4|1", v1.VerdictSettled)
}

func undoAfterAnswers(s *site) {
	s.load()
	s.write("survey.csv", strings.NewReplacer("1,Dunstable", "1,Quakers Yard", "7,Wroxeter", "7,Ravenglass").Replace(survey))
	next := s.load()
	s.answer("atlas:4", "survey:1", false) // which is about Quakers Yard, and goes with it
	s.part("survey:7")
	s.part("survey:2")
	s.undo(next)
	s.hasRows("1|4", "2|3", "3|", "|2", "4|1", "5|", "6|", "|5", "|6", "|7")
	s.write("survey.csv", survey)
	s.loadsNothing()
}

func answerMeanwhile(s *site) {
	s.load()
	s.write("survey.csv", strings.Replace(survey, "7,Wroxeter", "7,Ravenglass", 1))
	s.meanwhile = func() { s.answer("atlas:6", "survey:7", false) }
	s.load()
	s.hasRows("1|4", "2|3", "3|2", "4|1", "5|", "6|", "|5", "|6", "|7")
}

func overlappingLoads(s *site) {
	s.load()
	s.write("survey.csv", survey+"8,Ravenglass,8\n")
	var faster map[string]string
	s.meanwhile = func() {
		s.write("other.csv", survey+"9,Ravenglass,9\n")
		s.options.Files = map[string]string{s.source("survey"): s.dir + "/other.csv"}
		s.load()
		faster = s.keys()
	}
	if _, err := s.tryLoad(); !errors.Is(err, importer.ErrAborted) {
		s.Errorf("the slower load gives %v", err)
	}
	s.hasKeys(faster)
}

func noIDs(s *site) {
	s.withoutIDs()
	s.load()
	s.loadsNothing()
	first, lower, higher, alone := s.keys(), s.keyOf("Newport", "12"), s.keyOf("Newport", "14"), s.keyOf("Wroxeter", "60")
	s.write("survey.csv", "name,height\nWroxetter,60\nNewport,15\nNewport,12\nAlderminster,121\nBirchington,45\nColdharbour,310\nDunstable,150\n")
	s.load()
	s.hasKeys(first)
	if s.keyOf("Newport", "12") != lower || s.keyOf("Newport", "15") != higher || s.keyOf("Wroxetter", "60") != alone {
		s.Errorf("the rows have swapped their keys: %v", s.table())
	}
	s.loadsNothing()
}

// mentionsNone checks that no record of the cluster has one of some texts.
func (s *site) mentionsNone(texts ...string) {
	s.Helper()
	body := must(s.admin.Export(s.Context(), client.ExportQuery{}))(s)
	defer body.Close()
	all := string(must(io.ReadAll(body))(s))
	for _, text := range texts {
		if strings.Contains(all, text) {
			s.Errorf("the cluster still has %q", text)
		}
	}
}

func erasure(s *site) {
	s.write("survey.csv", survey+"Jane Doe,Zennor,5\n")
	s.erase(s.prefix + "Jane Doe") // before the job gave her another name
	s.load()
	s.answer("atlas:5", "survey:6", false)
	s.answer("survey:6", "survey:7", false)
	keys := s.keys()
	s.erase(s.record("survey:6"))
	s.erase(keys["2|3"])
	s.load()
	s.loadsNothing()
	s.hasRows("1|4", "3|2", "4|1", "5|", "6|", "|5", "|7")
	s.mentionsNone(s.record("survey:6"), s.record("survey:3"), s.record("atlas:2"), keys["2|3"], "Zennor")
	must(s.admin.LiftBlocks(s.Context(), v1.LiftRequest{Subjects: []string{s.record("atlas:2"), s.record("survey:3")}, Reason: "new consent"}))(s)
	s.load()
	if s.keys()["2|3"] == "" || s.keys()["2|3"] == keys["2|3"] {
		s.Errorf("after the block was lifted, the keys are %v", s.keys())
	}
}

func erasureWithoutIDs(s *site) {
	s.withoutIDs()
	s.write("survey.csv", survey+"8,Ysbyty Ystwith,77\n")
	s.load()
	s.write("survey.csv", survey+"8,Ysbyty Ystwyth,77\n")
	s.load()
	s.erase(s.keyOf("Ysbyty Ystwyth", "77"))
	s.erase(s.keyOf("Newport", "12"))
	s.write("survey.csv", survey+"8,Ysbyty Ystwyth,78\n")
	s.load()
	s.loadsNothing()
	s.mentionsNone("Ysbyty")
	if s.keyOf("Newport", "12") != "" || s.keyOf("Newport", "14") == "" {
		s.Errorf("of two namesakes, the wrong one is left: %v", s.table())
	}
}

func options(s *site) {
	s.write("job.yaml", strings.NewReplacer("by: name", "by: name, equal: height", "survey.csv,", "survey.csv, copies: atlas,").Replace(twoSources))
	s.load()
	s.hasRows("1|4", "2|3", "3|", "|2", "4|1", "5|", "6|", "|5", "|6", "|7")
	s.hasVerdict("1|4", v1.VerdictSingleSource) // since the copy has found its original
	s.loadsNothing()
	s.write("job.yaml", strings.Replace(twoSources, "by: name", "by: name, duplicates: [survey]", 1))
	s.load()
	s.hasRows("1|4", "2|3", "3|2", "4|1", "5|5; 6", "6|", "|7")
}

func renumbered(s *site) {
	s.write("job.yaml", strings.ReplaceAll(twoSources, "name", "town")+"predicates: {town: {changes: true}}\n") // so that old names stay as history
	write := func(file, text string) { s.write(file, strings.Replace(text, "name", "town", 1)) }
	write("atlas.csv", atlas)
	write("survey.csv", survey)
	s.load()
	write("survey.csv", strings.NewReplacer("Dunstable", "Dunstable Town", "Coldharbour", "Coldharbor", "Wroxeter", "WROXETER").Replace(survey))
	s.load()
	keys := s.keys()
	write("survey.csv", "id,name,height\n1,Coldharbour,310\n2,Birchington,45\n3,Alderminster,120\n4,Newport,12\n5,Newport,14\n6,Wroxeter,60\n")
	if _, err := s.tryLoad(); !errors.Is(err, importer.ErrNoEdition) || !strings.Contains(err.Error(), `5 of its 6 earlier ids now name something else: "1" was "Dunstable Town" and is "Coldharbour"`) {
		s.Errorf("the load gives %v", err)
	}
	s.hasKeys(keys)
	s.options.AllowRemovals = true
	s.load()
	s.hasRows("1|3", "2|2", "3|1", "4|", "5|", "6|", "|4", "|5", "|6")
}

func newID(s *site) {
	s.load()
	keys := s.keys()
	s.settle(keys["6|"], "8")
	s.settle(keys["|7"], "60")
	s.write("atlas.csv", strings.Replace(atlas, "6,Ravenglass", "16,Ravenglass", 1))
	s.write("survey.csv", strings.Replace(survey, "7,Wroxeter,60", "17,Wroxeter Village,60", 1))
	next := s.load()
	s.loadsNothing()
	s.hasVerdict("16|", v1.VerdictSettled)
	s.undo(next)
	s.hasKeys(keys)
	s.load()
	if got := s.keys()["16|"]; got != keys["6|"] {
		s.Errorf("the record with the new id has the key %q instead of %s", got, keys["6|"])
	}
	s.hasValues("survey:7", "Wroxeter", "60")
	s.answer("survey:7", "survey:17", true)
	s.hasVerdict("|17", v1.VerdictSettled)
	if got := s.keys()["|17"]; got != keys["|7"] {
		s.Errorf("after the answer, the record has the key %q instead of %s", got, keys["|7"])
	}
	s.loadsNothing()
}

func (s *site) hasValues(record, name, height string) {
	s.Helper()
	got := must(rows.Values(s.Context(), s.reviewer, s.record(record)))(s)
	if !cmp.Equal(got, map[string][]string{"name": {name}, "height": {height}}) {
		s.Errorf("%s has the values %v", record, got)
	}
}

func reusedID(s *site) {
	s.load()
	key := s.keys()["6|"]
	s.settle(key, "8")
	s.write("atlas.csv", strings.Replace(atlas, "Ravenglass,8", "Ravenglass,9", 1))
	s.load()
	s.write("atlas.csv", strings.Replace(atlas, "Ravenglass,8", "Yeavering,110", 1))
	s.load()
	s.loadsNothing()
	if !slices.ContainsFunc(s.waiting(), func(p rows.Pair) bool { return p.B.ID == "6@before-2" }) || s.keys()["6|"] == key {
		s.Fatalf("the pairs are %+v, and the keys %v", s.waiting(), s.keys())
	}
	s.hasValues("atlas:6@before-2", "Ravenglass", "9")
	s.answer("atlas:6", "atlas:6@before-2", false)
	s.hasVerdict("6|", v1.VerdictSingleSource)
	s.hasVerdict("|", v1.VerdictChallenged) // the row that has only the decision left
	s.loadsNothing()
	s.answer("atlas:6", "atlas:6@before-2", true)
	if got := s.keys()["6|"]; got != key {
		s.Errorf("after the answer was changed, the record has the key %q instead of %s", got, key)
	}
	s.erase(key)
	s.mentionsNone("Yeavering", s.record("atlas:6"))
}

func proposedAgain(s *site) {
	s.write("survey.csv", strings.Replace(survey, "6,Newport", "6,Newport Town", 1))
	s.load()
	s.part("survey:5")
	keys := s.keys()
	s.load()
	if pairs := s.waiting(); len(pairs) != 1 || pairs[0].A.ID != "5" || pairs[0].B.ID != "6" {
		s.Errorf("the pairs are %+v", pairs)
	}
	s.hasKeys(keys)
	s.loadsNothing()
}

func splitByLikeness(s *site) {
	s.write("job.yaml", strings.Replace(twoSources, "by: name", "by: name, duplicates: [survey]", 1))
	s.write("atlas.csv", "id,name,height\n1,Newport,10\n2,Dunstable,900\n")
	s.write("survey.csv", "id,name,height\n1,Newport,10\n2,Newport,900\n3,Dunstable,10\n4,Dunstable,900\n")
	s.load()
	s.hasRows("1|1; 2", "2|3; 4")
	s.answer("survey:1", "survey:2", false)
	s.answer("survey:3", "survey:4", false)
	s.hasRows("1|1", "|2", "2|4", "|3")
	s.loadsNothing()
}

func cursors(s *site) {
	s.load()
	pairs := s.waiting()
	s.answer("atlas:5", "survey:"+pairs[0].B.ID, false)
	for _, cursor := range []string{pairs[1].Cursor(), pairs[0].Cursor(), "", "20"} {
		if got := rows.From(s.waiting(), cursor); !reflect.DeepEqual(got, pairs[1:]) {
			s.Errorf("from %q, the pairs are %+v", cursor, got)
		}
	}
	if got := rows.From(pairs, pairs[1].Cursor()); !reflect.DeepEqual(got, pairs[1:]) {
		s.Errorf("the second page has %+v", got)
	}
}

func adoption(s *site) {
	s.options.Adopt = true
	s.write("job.yaml", strings.Replace(twoSources, "[name, height]}}\nmatch", "[Name, height]}}\nmatch", 1))
	s.write("atlas.csv", "id,name,height\nold mill,Alderminster,120\nOld Mill,Birchington,45\n")
	s.write("survey.csv", "id,Name,height\n1,Birchington,45\n")
	s.load()
	s.hasRows("old mill|", "Old Mill|1")
	s.hasVerdict("Old Mill|1", v1.VerdictConfirmed)
	s.loadsNothing()
}

func refusedCells(s *site) {
	s.write("job.yaml", strings.NewReplacer("by: name", "by: [name, height]", "height]}", "height], columns: {height: {object_type: number}}}").Replace(twoSources))
	s.load()
	keys := s.keys()
	s.write("survey.csv", strings.NewReplacer("Dunstable,150", "Dunstable,high", "3,Birchington,45", "3,Birchington,45,6").Replace(survey))
	s.load()
	s.hasKeys(keys)
}

func faults(s *site) {
	for _, c := range []struct{ old, new, want string }{
		{"by: name", "equal: name", "say what to compare"},
		{"by: name", "by: [name, name]", "empty or repeated"},
		{"by: name", "by: [name, hight]", `no source has a value of "hight", only of height, name`},
		{"by: name", "by: title", "it has no value of title to match by"},
		{"by: name", "by: name, duplicates: crm", `duplicates names "crm"`},
		{"by: name", "by: name, threshold: 0.4", `unknown key "threshold"`},
		{"PREFIX", `"a*"`, "cannot begin a subject"},
		{"  atlas:", `  "urn:atlas":`, "cannot have a colon"},
		{"{subject_column: id, value_columns: [name, height]}", "{subject_column: id, value_columns: [name], source_column: height}", "an entry of its own"},
		{"{subject_column: id, value_columns: [name, height]}", "{predicate: name, object_column: name}", "subject_column must say"},
		{"match:", `aliases: [{alias: "` + s.record("atlas:1") + `", canonical: x}]` + "\nmatch:", "stemectl names pairs same"},
	} {
		s.write("job.yaml", strings.Replace(twoSources, c.old, c.new, 1))
		if _, err := s.tryLoad(); err == nil || !strings.Contains(err.Error(), c.want) {
			s.Errorf("%s gives %v, want %q", c.new, err, c.want)
		}
	}
	s.write("job.yaml", twoSources)
	s.write("atlas.csv", atlas+strings.Repeat("7", assertion.MaxRecordNameBytes+1-len(s.record("atlas:")))+",Long,1\n")
	if _, err := s.tryLoad(); err == nil || !strings.Contains(err.Error(), "choose a shorter id") {
		s.Errorf("a long id gives %v", err)
	}
	s.hasRows()
	odd := "http://a//b/../" + strings.Repeat("7", assertion.MaxRecordNameBytes-len(s.record("atlas:http://a//b/../"))-1) + "*"
	s.write("atlas.csv", atlas+odd+",Wroxeter,60\n")
	s.load()
	s.part("atlas:" + odd)
	if s.table()[odd+"|"] == nil {
		s.Errorf("the record with the longest name was not parted: %v", s.keys())
	}
}

func TestDecisionsWhenIDsAreReused(t *testing.T) {
	edition := func(s *site, replacements ...string) {
		s.write("atlas.csv", strings.NewReplacer(replacements...).Replace(atlas))
		s.load()
	}
	onANode(t, map[string]func(*site){
		"swapped ids challenge nothing, but a later split does": func(s *site) {
			s.load()
			s.settle(s.keys()["3|2"], "300")
			edition(s, "3,Cold", "6,Cold", "6,Raven", "3,Raven")
			s.hasVerdict("6|2", v1.VerdictSettled)
			s.part("survey:2")
			s.hasVerdict("6|", v1.VerdictChallenged)
		},
		"the old id is reused later": func(s *site) {
			s.load()
			edition(s, "3,Cold", "9,Cold")
			s.settle(s.keys()["9|2"], "300")
			edition(s, "3,Cold", "3,Yeavering,5\n9,Cold")
			s.hasVerdict("9|2", v1.VerdictSettled)
		},
		"a former id does not stand in for a replaced record": func(s *site) {
			s.load()
			edition(s, "3,Cold", "9,Cold")
			s.settle(s.keys()["9|2"], "310")
			edition(s, "3,Coldharbour", "9,Yeavering")
			s.hasVerdict("|2", v1.VerdictChallenged)
		},
	})
}
