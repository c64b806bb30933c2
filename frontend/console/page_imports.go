package console

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
)

const (
	importsPerPage = 25
	// importedExamples is how many of an import's claims its page shows, of those added and those withdrawn.
	importedExamples = 10
	// importedAnswers is how many of the answers that an edition has changed it shows.
	importedAnswers = 100
)

// importRow is an import with the words for it.
type importRow struct{ *v1.Import }

// Name is that of the file, if it has one.
func (r importRow) Name() string { return cmp.Or(r.File, "Import "+r.ID.Short()) }

// Unfinished reports whether the import or its undoing was not completed.
func (r importRow) Unfinished() bool {
	return r.State != v1.ImportComplete && r.State != v1.ImportUndone
}

type importsView struct {
	Imports []importRow
	Next    string
}

func importsPage(v *visit) (*page, error) {
	made, err := v.imports(v.Param("cursor"), importsPerPage)
	if err != nil {
		return nil, err
	}
	view := importsView{Next: v.next(made.NextCursor)}
	for i := range made.Imports {
		view.Imports = append(view.Imports, importRow{&made.Imports[i]})
	}
	return &page{Template: "imports", Title: "Imports", Data: view}, nil
}

type importedView struct {
	importRow
	// Undo is the latest step that undid a part of it.
	Undo *v1.ImportStep
	// Signer is one of the keys that have made it, or nil.
	Signer *assertion.AgentID
	// Claims counts what it added, by source.
	Claims                   map[assertion.Hash]int
	FirstAdded, FirstRemoved []claimRow
	// Answers is nil unless it has made an edition.
	Answers *importer.ChangedAnswers
	Changed []changedAnswer
	// AllChanges says that the page is one of the list of all changed answers. It then has those From one position To
	// another, and NextChanges is the address of its next.
	AllChanges  bool
	From, To    int
	NextChanges string
}

// valueChanges are the counts of an edition as its preview gives them.
type valueChanges struct{ Added, Changed, Removed uint64 }

// Changes sums the editions that an import has made. It is nil unless all of its sources are listed with one, and some have counts.
func (r importRow) Changes() *valueChanges {
	if len(r.Sources) == 0 || len(r.Sources) < r.SourceCount {
		return nil
	}

	var sum valueChanges
	for _, source := range r.Sources {
		if source.Edition == nil {
			return nil
		}
		sum.Added += source.Edition.Added
		sum.Changed += source.Edition.Changed
		sum.Removed += source.Edition.Removed
	}

	if sum == (valueChanges{}) { // a program need not record them
		return nil
	}
	return &sum
}

type changedAnswer struct {
	Question      question
	Before, After answer
}

func importedPage(v *visit) (*page, error) {
	digits := v.r.PathValue("hash")
	if len(digits) < importer.MinIDDigits {
		return nil, badRequest("Give at least %d digits of the import's id.", importer.MinIDDigits)
	}
	made, err := importer.Find(v.ctx, v.api, digits)
	if errors.Is(err, importer.ErrNoImport) {
		return nil, &refusal{http.StatusNotFound, "There is no import with this id."}
	} else if err != nil {
		return nil, err
	}
	internal := map[assertion.Hash]bool{}
	for _, source := range made.Sources {
		internal[source.SourceHash] = bookkeeping.IsSource(source.Name)
	}
	made = new(bookkeeping.ShownImport(*made))
	view := importedView{importRow: importRow{made}, Claims: map[assertion.Hash]int{}}
	var added, gone []assertion.Hash
	edited, listed := false, map[assertion.Hash]bool{}
	for step, err := range v.api.ImportSteps(v.ctx, made.ID) {
		if errors.Is(err, client.Code(v1.CodeNotFound)) { // it is staged, or was interrupted before its first step
			break
		} else if err != nil {
			return nil, err
		}
		view.Signer = cmp.Or(view.Signer, new(step.AgentID))
		if made.State == v1.ImportInterrupted {
			for _, h := range step.Hashes {
				listed[h] = true
			}
		}
		if internal[step.Source] && step.Action != assertion.ImportUndo && step.Action != assertion.ImportEdition {
			continue
		}
		switch step.Action {
		case assertion.ImportAdded, assertion.ImportRestored:
			view.Claims[step.Source] += len(step.Hashes)
			added = append(added, first(importedExamples-len(added), step.Hashes)...)
		case assertion.ImportGone:
			gone = append(gone, first(importedExamples-len(gone), step.Hashes)...)
		case assertion.ImportUndo:
			view.Undo = step
		case assertion.ImportEdition:
			edited = true
		}
	}
	if made.State == v1.ImportInterrupted {
		if err := view.addUnlisted(v, listed); err != nil {
			return nil, err
		}
	}
	if edited {
		if err := view.addChangedAnswers(v); err != nil {
			return nil, err
		}
	}
	if view.FirstAdded, err = v.claimsByHash(added); err == nil && made.Withdrawn > 0 {
		view.FirstRemoved, err = v.claimsByHash(gone)
	}
	return &page{Template: "imported", Title: view.Name(), Data: view}, err
}

// addUnlisted counts the claims that an interrupted import has stored, and that its steps do not list. They count in
// answers, and an undo removes them too.
func (view *importedView) addUnlisted(v *visit, listed map[assertion.Hash]bool) error {
	for record, err := range v.api.ImportRecords(v.ctx, view.ID) {
		if err != nil {
			return err
		}
		if !record.Claim.IsZero() && !listed[record.Claim] {
			view.Claims[record.Source.SourceHash]++
			view.Added++
		}
	}
	return nil
}

// countLimits bound the count of the answers that an edition has changed, for which each question is resolved twice.
type countLimits struct {
	changed, compared int
	time              time.Duration
}

// The page of an import is opened to undo it too, so it waits less than the list does.
var (
	summaryLimits = countLimits{changed: 2000, compared: 20_000, time: pageTimeout / 4}
	listLimits    = countLimits{changed: 10_000, compared: maxImportClaims, time: pageTimeout / 2}
)

// addChangedAnswers counts the answers that an edition has changed, and lists the first, or else a page of all.
// The API's pages may be empty or repeat a question, so each page here is cut from the whole list.
func (view *importedView) addChangedAnswers(v *visit) (err error) {
	view.AllChanges = v.Param("changes") == "all"
	limits, kept := summaryLimits, importedAnswers
	if view.AllChanges {
		limits, kept = listLimits, listLimits.changed+v1.MaxLimit
	}

	deadline := time.Now().Add(limits.time)
	view.Answers, err = importer.ListChangedAnswers(v.ctx, v.api, view.ID, kept, v1.MaxLimit, func(changed, compared int) bool {
		return changed >= limits.changed || compared >= limits.compared || time.Now().After(deadline)
	})
	if err != nil {
		return err
	}

	listed := view.Answers.First
	slices.SortFunc(listed, func(a, b v1.QuestionDiff) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Predicate, b.Predicate))
	})
	if pages := slices.Collect(slices.Chunk(listed, v1.MaxLimit)); view.AllChanges && len(pages) > 0 {
		current := v.pageNumber(len(pages))
		listed, view.From = pages[current-1], (current-1)*v1.MaxLimit+1
		view.To = view.From + len(listed) - 1
		if current < len(pages) {
			view.NextChanges = v.With("page", strconv.Itoa(current+1))
		}
	}

	for _, d := range listed {
		v.noteLabel(d.Subject, d.Label)
		view.Changed = append(view.Changed, changedAnswer{question{d.Subject, d.Predicate}, answer{d.Before.Answer}, answer{d.After.Answer}})
	}
	return nil
}
