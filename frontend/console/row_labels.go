package console

import (
	"bytes"
	"encoding/hex"
	"html/template"
	"regexp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

// This file shows the rows of tables by their labels. Templates only mark where they print a subject, so that
// one request can fetch all the labels that a page lacks.

// rowMark is such a mark, with the subject in hexadecimal and then as it is printed. Stored text cannot forge
// one, because templates escape it.
var rowMark = regexp.MustCompile(rowMarkStart + `([0-9a-f]*)-->(<bdi>[^<]*</bdi>)`)

const (
	rowMarkStart = "<!--row:"
	// keyLength and labelLength are where the key and the label of a row are cut, in characters.
	keyLength   = 100
	labelLength = 80
)

// subjectName prints a subject in about as many characters as are given, and marks it for its label.
func subjectName(limit int, subject string) template.HTML {
	if assertion.IsRowKey(subject) {
		limit = keyLength
	}
	return template.HTML(rowMarkStart + hex.EncodeToString([]byte(subject)) + "-->" + isolated(limit, subject))
}

// isolated is escaped text that cannot change the direction of what surrounds it.
func isolated(limit int, text string) string {
	return "<bdi>" + template.HTMLEscapeString(clip(limit, text)) + "</bdi>"
}

// noteLabel keeps a label that a response has brought, which saves asking for it.
func (v *visit) noteLabel(subject, label string) {
	if label == "" {
		return
	}
	if v.labels == nil {
		v.labels = map[string]string{}
	}
	v.labels[subject] = label
}

// readLabels fetches the labels that the visit has not asked for yet. They are extras: where they cannot be
// read, the subjects stand alone.
func (v *visit) readLabels(subjects []string) {
	if v.api == nil || v.Leaderless {
		return
	}
	if v.labels == nil {
		v.labels = map[string]string{}
	}
	var missing []string
	for _, subject := range subjects {
		if _, known := v.labels[subject]; !known {
			missing = append(missing, subject)
		}
	}
	found, _ := rowlabel.ForPeople(v.ctx, v.api, missing)
	for _, subject := range missing {
		v.labels[subject] = found[subject]
	}
}

// withLabels replaces the marks in a page.
func (v *visit) withLabels(page []byte) []byte {
	if !bytes.Contains(page, []byte(rowMarkStart)) {
		return page
	}
	var subjects []string
	for _, mark := range rowMark.FindAll(page, -1) {
		subject, _ := readMark(mark)
		subjects = append(subjects, subject)
	}
	v.readLabels(subjects)
	return rowMark.ReplaceAllFunc(page, func(mark []byte) []byte {
		subject, printed := readMark(mark)
		if v.labels[subject] == "" {
			return []byte(printed)
		}
		class := "row-id"
		if assertion.IsRowKey(subject) {
			class = "row-key"
		}
		return []byte(isolated(labelLength, v.labels[subject]) + ` <span class="` + class + `">` + printed + `</span>`)
	})
}

func readMark(mark []byte) (subject, printed string) {
	parts := rowMark.FindSubmatch(mark)
	name, _ := hex.DecodeString(string(parts[1])) // subjectName has encoded it
	return string(name), string(parts[2])
}

// findLabel looks for the rows that a name without answers is the label of. If that fails, it finds none.
func (v *visit) findLabel(name string) v1.Spelling {
	if v.Leaderless {
		return v1.Spelling{}
	}
	found, _ := rowlabel.Find(v.ctx, v.api, name, v1.LabelsForRead)
	for _, row := range found.Rows {
		v.noteLabel(row.Key, row.Label)
	}
	return found
}

// noteHiddenRows names the rows whose label is the name of a subject that has only decisions.
func (v *visit) noteHiddenRows(name string, answers ...v1.Answer) {
	if !rowlabel.MayHideRow(answers...) {
		return
	}
	found := v.findLabel(name)
	if len(found.Rows) > 0 && !found.Changed {
		v.filterNote = sentence(found.Note)
	}
}

// rowsPage lets a visitor choose among the rows that have a label. link makes the address for a key.
func rowsPage(found v1.Spelling, link func(key string) string) *page {
	view := rowsView{Label: found.Given, More: found.MoreRows}
	for _, row := range found.Rows {
		view.Rows = append(view.Rows, rowChoice{row, link(row.Key)})
	}
	return &page{Template: "rows", Title: found.Given, Data: view}
}

type rowsView struct {
	Label string
	Rows  []rowChoice
	More  bool
}

type rowChoice struct {
	v1.LabelledRow
	URL string
}

// showUnderRows lets a list's questions on matched records show their rows, which have the labels. If that fails, they
// show the records.
func showUnderRows[T any](v *visit, list []T, questionOf func(*T) *question) {
	var subjects []string
	for i := range list {
		subjects = append(subjects, questionOf(&list[i]).Subject)
	}

	joined, _ := presentation.ReadJoined(v.ctx, v.api, subjects, v.consistency())
	for i, subject := range subjects {
		if key := joined.Name(subject); assertion.IsRowKey(key) {
			questionOf(&list[i]).Subject = key
		}
	}
}

func questionOfClaim(row *claimRow) *question { return &row.Question }
