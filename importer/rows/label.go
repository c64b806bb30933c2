package rows

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/measure"
)

// labelSample is about how many records show whether a predicate holds texts.
const labelSample = 500

// noteLabel tells the node which predicate labels the rows, through the notes of all records.
func (m *Matching) noteLabel(ctx context.Context, records []*record) error {
	predicate, err := m.labelPredicate(ctx, records)
	if err != nil {
		return err
	}
	// The node takes "name" by itself, so the notes that earlier versions stored can stay as they are.
	isTitle := func(stated string) bool { return strings.EqualFold(stated, "title") }
	if predicate == "name" && !slices.ContainsFunc(slices.Collect(maps.Keys(m.stated)), isTitle) {
		predicate = ""
	}
	for _, r := range records {
		r.label = predicate
	}
	return nil
}

// labelPredicate returns the one that the job names, or else the first of "by" that holds texts, or else "".
func (m *Matching) labelPredicate(ctx context.Context, records []*record) (string, error) {
	if m.spec.Label != "" {
		predicate, err := m.mainName(ctx, table.CleanName(m.spec.Label))
		if err == nil && len(m.stated) > 0 && !m.stated[predicate] {
			err = fmt.Errorf("match: the label is to be %s, but the sources only have values of %s: correct the name, or add it to value_columns",
				table.Quote(predicate), table.List(slices.Sorted(maps.Keys(m.stated))))
		}
		return predicate, err
	}
	for _, predicate := range m.by {
		description, err := m.options.Basis.Description(ctx, predicate)
		if err != nil {
			return "", err
		}
		if holdsTexts(predicate, description, records) {
			return predicate, nil
		}
	}
	return "", nil
}

// holdsTexts goes by the type of a predicate if it is described with one, and otherwise by most of its values.
func holdsTexts(predicate string, description *assertion.Schema, records []*record) bool {
	if description != nil && description.Type != "" {
		return description.Type == assertion.TypeText || description.Type == assertion.TypeEntity
	}
	var values []string
	for _, r := range records {
		values = append(values, r.texts[predicate]...)
	}
	var readers []*measure.Reader
	for _, other := range []assertion.ValueType{assertion.TypeNumber, assertion.TypeDate, assertion.TypeBoolean} {
		readers = append(readers, measure.NewReader(&assertion.Schema{Type: other}))
	}
	texts, sampled := 0, 0
	for i := 0; i < len(values); i += len(values)/labelSample + 1 {
		sampled++
		isOther := func(r *measure.Reader) bool { return r.Read(assertion.Text(values[i])).Type != "" }
		if hasLetters(values[i]) && !slices.ContainsFunc(readers, isOther) {
			texts++
		}
	}
	return 2*texts > sampled
}

// hasLetters reports whether a value is more than a phone number or a pair of coordinates.
func hasLetters(value string) bool {
	return strings.ContainsFunc(strings.TrimPrefix(strings.ToLower(value), "point"), unicode.IsLetter)
}

// labelIn returns the predicate that the metadata of a note names, or "".
func labelIn(metadata []byte) string {
	if !bytes.Contains(metadata, []byte(v1.MetaRowLabel)) {
		return ""
	}
	var fields map[string]any
	if json.Unmarshal(metadata, &fields) != nil {
		return ""
	}
	predicate, _ := fields[v1.MetaRowLabel].(string)
	return predicate
}

// addLabel names a predicate in the metadata of a note's claim, unless it is "".
func addLabel(claim *assertion.Assertion, predicate string) {
	if predicate == "" {
		return
	}
	fields := map[string]any{}
	_ = json.Unmarshal(claim.SourceMetadata, &fields) // the importer has written it, if there is any
	fields[v1.MetaRowLabel] = predicate
	claim.SourceMetadata, _ = json.Marshal(fields) // what was JSON, and a text
	_ = claim.Normalize()                          // the node refuses what this would
}
