package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/advice"
	"github.com/stemedb/stemedb/importer/table"
)

// This file gives the import form the columns of a file, and the same guess at their uses as stemectl makes.

// importGuess is what was proposed for a file. It stays while its premises do, since the visitor may have agreed with it.
type importGuess struct {
	Premises guessPremises
	advice.Proposal
	// Codes are the columns that are proposed as texts.
	Codes []string
}

// guessPremises are a digest of the header, and the visitor's choices that a guess depends on.
type guessPremises struct {
	Header, SourceColumn   string
	SourceGiven, TimeGiven bool
}

func (f *importForm) premises() guessPremises {
	column := f.chosen.Get("source_column")
	return guessPremises{
		Header: digest(f.Columns...), SourceColumn: column, SourceGiven: column != "" || f.Get("source") != "",
		TimeGiven: f.Get("timestamp") != "" && f.chosen.Get("timestamp_column") == "",
	}
}

// adoptColumns gives a form the names in a table's header, and proposes a mapping.
func (v *visit) adoptColumns(f *importForm, t *table.Table) error {
	names, taken := make([]string, len(t.Columns)), map[string]bool{"": true}
	for i, name := range t.Columns {
		name = formName(name)
		if len(name) > assertion.MaxNameBytes {
			return fmt.Errorf("a name in the header has more than %d bytes: check the separator and the header row", assertion.MaxNameBytes)
		}
		if !taken[name] && !t.IsSplit(i) {
			names[i], taken[name], f.Columns = name, true, append(f.Columns, name)
		}
	}
	if len(f.Columns) == 0 {
		return errors.New("the table is empty")
	}

	var guess importGuess
	premises := f.premises()
	isNew := json.Unmarshal([]byte(f.Get(guessField)), &guess) != nil || guess.Premises != premises
	if f.proposes && isNew || len(f.Columns) > maxImportColumns {
		survey, err := advice.NewSurvey(v.ctx, t, names)
		if err != nil {
			f.Columns = nil
			return err
		}

		f.Columns, f.Unlisted = survey.Fullest(maxImportColumns), max(len(f.Columns)-maxImportColumns, 0)
		if f.proposes && isNew {
			guess = v.guessUses(survey, f.Columns, premises)
			kept, _ := json.Marshal(guess) // it has only texts and booleans
			f.Set(guessField, string(kept))
		}
	}

	f.takeGuess(guess)
	return nil
}

func (v *visit) guessUses(survey *advice.Survey, columns []string, given guessPremises) importGuess {
	survey.SourceGiven, survey.TimeGiven = given.SourceGiven, given.TimeGiven
	free := slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return name == given.SourceColumn })

	return importGuess{
		Premises: given, Proposal: survey.Propose(free, v.isSubject),
		Codes: survey.CodeColumns(v.scanning(), free, v.api, client.Query{Subject: v.scope(), Consistency: v.consistency()}),
	}
}

// takeGuess is like take, but proposes no column in place of a value that was given for all rows.
func (f *importForm) takeGuess(guess importGuess) {
	f.take(guess.Proposal)
	for role := range columnRoles(guess.Proposal) {
		if name, ok := strings.CutSuffix(role, "_column"); ok && f.Get(name) != "" {
			f.propose(role, "")
		}
	}

	for _, column := range guess.Codes {
		if f.Get("predicate_column") == "" && !slices.Contains(guess.Skipped, column) {
			f.propose("type:"+column, string(table.Text))
		}
	}
}
