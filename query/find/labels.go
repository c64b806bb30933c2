package find

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

// How many of the rows with a label a spelling lists, and how many its note names.
const (
	maxLabelledRows = 100
	maxNotedRows    = 5
)

// Spellings is Reader.Spellings, with the labels of rows if the request asks for them.
func Spellings(r query.Reader, req v1.SpellingsRequest) (*v1.SpellingsResponse, error) {
	if req.Labels == "" || r.Own != nil { // a label is a value that some source gives
		return r.Spellings(req)
	}
	var exact []string
	if req.Exact { // nothing is to be found out about these but their labels
		exact, req.Subjects = req.Subjects, nil
	}
	out, err := r.Spellings(req)
	if err != nil {
		return nil, err
	}
	for _, name := range exact {
		out.Subjects = append(out.Subjects, v1.Spelling{Given: name, Use: name})
	}
	r.Scope = cmp.Or(req.Scope, r.Scope)
	r = r.On(r.Whole)
	if req.Exact && req.Labels == v1.LabelsForRead {
		if err := labelIDs(r, out.Subjects); err != nil {
			return nil, err
		}
	}
	if hasRows, err := label.AnyRows(r); !hasRows || err != nil {
		return out, err
	}
	finder, done := labelFinder{Reader: r, forRead: req.Labels == v1.LabelsForRead}, map[string]v1.Spelling{}
	for i, s := range out.Subjects {
		if _, repeated := done[s.Given]; !repeated {
			if err := finder.complete(&s); err != nil {
				return nil, err
			}
			done[s.Given] = s
		}
		out.Subjects[i] = done[s.Given]
	}
	return out, nil
}

// labelIDs gives their labels to the subjects that are rows of a table without matching.
func labelIDs(r query.Reader, subjects []v1.Spelling) (err error) {
	var labels label.AnyRow
	for i := 0; i < len(subjects) && err == nil; i++ {
		name := unicode15.NFC(subjects[i].Use)
		if canBeSubject(name) && !assertion.IsRowKey(name) {
			subjects[i].Label, err = labels.Of(r, name)
		}
	}
	return err
}

func canBeSubject(name string) bool {
	return name != "" && len(name) <= assertion.MaxNameBytes && !strings.ContainsRune(name, 0)
}

// labelFinder adds labels and rows to the subjects of one request.
type labelFinder struct {
	query.Reader
	forRead bool
	lookups int
}

// complete gives the key of a row its label, and a name that has no claims the rows that it is the label of.
func (f *labelFinder) complete(s *v1.Spelling) (err error) {
	name := unicode15.NFC(s.Use)
	text := strings.TrimPrefix(name, f.Scope)
	if text == "" || !canBeSubject(name) {
		return nil
	}
	if assertion.IsRowKey(name) {
		s.Label, err = label.Of(f.Reader, name)
		return err
	}
	if f.lookups == v1.MaxLabelLookups {
		return nil
	}
	hasClaims, hasDecisions, err := f.contents(name)
	if hasClaims || err != nil {
		return err
	}
	f.lookups++
	candidates, complete, err := questionsWith(f.Reader, text)
	if err != nil {
		return err
	}
	rows, err := label.Rows(f.Reader, text, candidates)
	if err != nil {
		return err
	}
	if len(rows) == 0 {
		return f.noteOtherNames(s, text, candidates)
	}
	s.Rows, s.MoreRows = paging.First(rows, maxLabelledRows), !complete || len(rows) > maxLabelledRows
	switch {
	case !f.forRead:
		s.Note = fmt.Sprintf("%q is only a label, and a write has to name the key of its row: %s", text, listRows(rows, complete))
	case hasDecisions:
		s.Note = fmt.Sprintf("the subject %q has decisions but no claims; if you mean a row with that label, give its key: %s", text, listRows(rows, complete))
	case len(rows) > 1 || !complete:
		s.Note = fmt.Sprintf("the label %q does not name a single row, so give a key: %s", text, listRows(rows, complete))
	default:
		s.Use, s.Changed, s.Label = rows[0].Key, true, rows[0].Label
		s.Note = fmt.Sprintf("using the row %s, whose label is %q", s.Use, text)
	}
	return nil
}

// noteOtherNames tells a writer of the rows that a source calls by a text, although they have another label.
func (f *labelFinder) noteOtherNames(s *v1.Spelling, text string, candidates []assertion.Question) error {
	if f.forRead || s.Note != "" {
		return nil
	}
	rows, err := label.RowsNamedBy(f.Reader, candidates)
	if len(rows) == 0 || err != nil {
		return err
	}
	s.Note = fmt.Sprintf("%q is a subject of its own; if you mean a row that a source calls so, give its key: %s", text, listRows(rows, true))
	if len(rows) == 1 && rows[0].Label != "" {
		s.Note += fmt.Sprintf(", whose label is %.60q", rows[0].Label)
	}
	return nil
}

// contents reports whether a name has claims under any of its aliases, and if not, whether it has decisions.
func (f *labelFinder) contents(name string) (hasClaims, hasDecisions bool, _ error) {
	if !f.Sees(name) {
		return false, false, nil
	}
	a := query.Ask{Aliases: true}.About(name, "")
	if found, err := f.HasClaims(a); found || err != nil {
		return found, false, err
	}
	settled, err := f.SettledPredicates(a)
	return false, len(settled) > 0, err
}

// questionsWith returns the questions on which a claim or a decision has a text, and whether those are certainly all.
func questionsWith(r query.Reader, text string) (_ []assertion.Question, complete bool, _ error) {
	isText, err := newCondition(r, clause{operator: ":", operand: text})
	if err != nil {
		return nil, false, err
	}
	inScope := query.Under(r.Scope, "")
	found, err := lookUpClaimed(r, inScope, isText)
	if err == nil && !found.complete && len(found.questions) <= maxClaimed {
		var scanned candidateQuestions
		scanned, err = scanAllClaimed(r, inScope, isText)
		maps.Copy(found.questions, scanned.questions)
		found.complete = scanned.complete
	}
	if err != nil {
		return nil, false, err
	}
	return slices.SortedFunc(maps.Keys(found.questions), assertion.Question.Compare), found.complete, nil
}

// listRows names the first rows by their keys, each with one of its records.
func listRows(rows []v1.LabelledRow, complete bool) string {
	var parts []string
	for _, row := range paging.First(rows, maxNotedRows) {
		part := row.Key
		if len(rows) > 1 && len(row.Records) > 0 {
			part += fmt.Sprintf(" (%.60q)", row.Records[0])
		}
		parts = append(parts, part)
	}
	text := strings.Join(parts, ", ")
	if len(rows) > maxNotedRows {
		text += fmt.Sprintf(" and %d more", len(rows)-maxNotedRows)
	}
	if !complete {
		text += "; there may be others, since not all claims were searched"
	}
	return text
}
