package console

import (
	"bytes"
	"encoding/hex"
	"html/template"
	"regexp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

// This file shows the rows of matched records by their labels. Templates only mark where they print the key of a
// row, so that one request can fetch all the labels that a page lacks, and a page without rows needs none.

// rowMark is such a mark, with the key in hexadecimal. Stored text cannot forge one, because templates escape it.
var rowMark = regexp.MustCompile(rowMarkStart + `([0-9a-f]+)-->`)

const (
	rowMarkStart = "<!--row:"
	// keyLength and labelLength are where the key and the label of a row are cut, in characters.
	keyLength   = 100
	labelLength = 80
)

// subjectName prints a subject in about as many characters as are given, or marks it if it is the key of a row.
func subjectName(limit int, subject string) template.HTML {
	if assertion.IsRowKey(subject) {
		return template.HTML(rowMarkStart + hex.EncodeToString([]byte(subject)) + "-->")
	}
	return template.HTML(isolated(limit, subject))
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

// withLabels replaces the marks in a page. Labels are extras: where they cannot be read, the keys stand alone.
func (v *visit) withLabels(page []byte) []byte {
	if !bytes.Contains(page, []byte(rowMarkStart)) {
		return page
	}
	keyIn := func(mark []byte) string {
		key, _ := hex.DecodeString(string(rowMark.FindSubmatch(mark)[1])) // subjectName has encoded it
		return string(key)
	}
	var missing []string
	for _, mark := range rowMark.FindAll(page, -1) {
		if key := keyIn(mark); v.labels[key] == "" {
			missing = append(missing, key)
		}
	}
	if v.api != nil && !v.Leaderless {
		found, _ := rowlabel.Of(v.ctx, v.api, missing)
		for key, label := range found {
			v.noteLabel(key, label)
		}
	}
	return rowMark.ReplaceAllFunc(page, func(mark []byte) []byte {
		key := keyIn(mark)
		if v.labels[key] == "" {
			return []byte(isolated(keyLength, key))
		}
		return []byte(isolated(labelLength, v.labels[key]) + ` <span class="row-key">` + isolated(keyLength, key) + `</span>`)
	})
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
