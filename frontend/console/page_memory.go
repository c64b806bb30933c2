package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/memory/memories"
	"github.com/stemedb/stemedb/internal/text/display"
)

const (
	factsPerPage    = 50
	passagesPerPage = 50
)

type memoryView struct {
	Scope  memoryScope
	Scopes []memoryScope
	// Texts says that the conversations are shown, and Everywhere that a search has covered all scopes.
	Texts, Everywhere           bool
	ScopesLeftOut, TextsLeftOut bool

	Rows          []memoryRow
	Conversations []conversationView
	Next          string
}

// conversationView is the part of a text that is on this page.
type conversationView struct {
	memories.Conversation
	Title string
	Rows  []memoryRow
	// Whole is the address of all of it, if only its beginning is shown.
	Whole string
}

// memoryRow is a passage or a value that an agent has stored.
type memoryRow struct {
	claimRow
	Passage     bool
	CorrectedBy string
	// Subject is shown without the scope of the page, and InScope says that the page has one.
	Subject string
	InScope bool
	// InText says that it stands under the heading of its text, which names the source.
	InText bool
	// Word is what has become of it, if that needs saying, and Now the answer that has outdated it.
	Word verdict
	Now  string
	// Previously is the value that held before this one, if there was one.
	Previously string
	// Shown stands for the answer that its forms rest on.
	Shown string
	// Back is where its forms return to, or empty if the visitor may not change it.
	Back string
	// AskToForget is the address that shows the form to forget a passage. Forgetting is set on that page instead.
	AskToForget string
	Forgetting  *forgetPreview
}

func (v *visit) memoryList(limit int) *memories.List {
	return &memories.List{API: v.api, Query: v.queryInProcess, Limit: limit, Consistency: v.consistency, Unmarked: !v.Leaderless}
}

func memoryPage(v *visit) (*page, error) {
	words := strings.TrimSpace(v.Param("find"))
	view := &memoryView{Texts: words == "" && v.Param("only") == "texts", Everywhere: words != "" && v.Param("scope") == ""}
	list := v.memoryList(factsPerPage)
	list.Cursor = v.Param("cursor")
	err := view.chooseScope(v, list)
	if err != nil {
		return nil, err
	}
	scope := new(string(view.Scope))
	if view.Everywhere {
		view.Scope, scope = "", nil
	} else {
		// Forms and further pages stay with this scope, even if another one is written to meanwhile.
		v.params.Set("scope", view.Scope.Param())
	}
	var claims []v1.Assertion
	var cursor string
	switch {
	case words != "":
		list.Limit = hitsPerPage
		v.caughtUp = false // only a search that is not local waits for the search index
		claims, cursor, err = list.Find(v.ctx, words, scope)
	case view.Texts:
		list.Limit = passagesPerPage
		cursor, err = view.addConversations(v, list)
	default:
		claims, cursor, err = list.Facts(v.ctx, *scope, uint64(v.now.Unix()))
	}
	if err != nil {
		return nil, err
	}
	view.Next = v.next(cursor)
	view.Rows, err = v.memoryRows(claims, scope)
	return &page{Template: "memory", Title: "Memory", Poll: livePoll, Data: view}, err
}

// addConversations returns the cursor of the next page.
func (view *memoryView) addConversations(v *visit, list *memories.List) (string, error) {
	scope, id := string(view.Scope), v.Param("text")
	found, next, complete, err := list.Conversations(v.ctx, scope, id)
	if errors.Is(err, memories.ErrBadCursor) {
		return "", badRequest("%s", sentence(err.Error()))
	}
	if err != nil {
		return "", err
	}
	view.TextsLeftOut = !complete
	for _, text := range found {
		rows, err := v.memoryRows(text.Passages, &scope)
		if err != nil {
			return "", err
		}
		for i := range rows {
			rows[i].InText = true
		}
		shown := conversationView{Conversation: text, Title: cmp.Or(rows[0].SourceName(), "A text"), Rows: rows}
		if id == "" && len(rows) < text.Total {
			shown.Whole = view.Scope.Texts(text.ID)
		}
		view.Conversations = append(view.Conversations, shown)
	}
	return next, nil
}

// latestMemories are those for the front page.
func (v *visit) latestMemories() ([]memoryRow, error) {
	claims, err := v.memoryList(frontMemories).Newest(v.ctx, strings.TrimSuffix(v.scope(), "*"))
	if err != nil {
		return nil, err
	}
	return v.memoryRows(claims, nil)
}

// memoryRows are for a page that shows one scope, or several if that is nil.
func (v *visit) memoryRows(claims []v1.Assertion, scope *string) (rows []memoryRow, _ error) {
	for i := range claims {
		c := &claims[i]
		a, err := v.answer(question{c.Subject, c.Predicate})
		if err != nil {
			return nil, err
		}
		v.units[c.Predicate] = a.Unit
		row := memoryRow{claimRow: v.claimRow(c), Passage: assertion.IsPassage(c.Predicate), CorrectedBy: memories.CorrectedBy(c), Subject: c.Subject}
		if scope != nil {
			row.Subject, row.InScope = strings.TrimPrefix(c.Subject, memories.ScopeOf(*scope)), true
		}
		switch {
		case row.Passage || memories.Among(a.Shown, c):
			if a.Verdict != v1.VerdictQuotation && a.Verdict != v1.VerdictSingleSource {
				row.Word = a.Word()
			}
			if len(a.Previously) > 0 {
				row.Previously = a.Previously[0].Text
			}
		case memories.Among(a.Against, c):
			row.Word, row.Now = v1.VerdictDisputed, a.Text
		case memories.Outdated(a.Answer, c, uint64(v.now.Unix())):
			row.Word, row.Now = v1.VerdictOutdated, a.Text
		}
		// A form that has just failed for want of a leader stays, with what was typed.
		if v.Admin() && (!v.Leaderless || v.Refused().isAbout(c.Hash)) {
			row.Back, row.Shown = v.With(forgetParam, ""), shownAnswer(a.Answer)
		}
		if err := v.offerToForget(&row); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// SourceName is empty if nothing but a hash names the memory's source.
func (row memoryRow) SourceName() string {
	if row.Source == "text "+assertion.TextID(row.SourceHash) || row.Source == row.SourceHash.Short() {
		return ""
	}
	return row.Source
}

// Editable is the memory's value as its form offers it.
func (row memoryRow) Editable() string {
	name, isReference := row.Object.Reference()
	if isReference {
		return visible(name)
	}
	return visible(display.Value(row.Object))
}

// shownAnswer changes with all that the row of a memory says of its answer. The verdict on a passage follows other questions.
func shownAnswer(a *v1.Answer) string {
	switch {
	case assertion.IsPassage(a.Predicate):
		return ""
	case len(a.Previously) > 0:
		return digest(a.Gist(), a.Previously[0].Text)
	}
	return digest(a.Gist())
}

// memoryChange changes a memory, and returns the name of the notice.
type memoryChange func(context.Context, *visit, *memories.Editor, url.Values) (string, error)

// editMemory serves a form about a memory.
func (c *Console) editMemory(change memoryChange) http.Handler {
	return c.form(func(v *visit, form url.Values) (*page, error) {
		if !v.Admin() {
			return nil, &refusal{http.StatusForbidden, "Changing what an agent has signed takes the role admin."}
		}

		ctx, cancel := context.WithTimeout(c.config.Overruling(v.ctx), pageTimeout)
		defer cancel()
		editor, err := v.memoryEditor(ctx, form)
		if err != nil {
			return nil, err
		}

		notice, err := change(ctx, v, editor, form)
		switch {
		case errors.Is(err, memories.ErrGone):
			return nil, stale("%v", err)
		case errors.Is(err, memories.ErrQuarantined) || errors.Is(err, memories.ErrNotCounting):
			return nil, &refusal{http.StatusConflict, sentence(err.Error())}
		case err != nil:
			return nil, err
		}
		v.setNotice(notice)
		return v.redirect(v.Here())
	})
}

// memoryEditor begins to change the memory of a form, unless its question has got another answer since the form was shown.
func (v *visit) memoryEditor(ctx context.Context, form url.Values) (*memories.Editor, error) {
	hash, err := assertion.ParseHash(form.Get("hash"))
	if err != nil {
		return nil, err
	}
	editor, err := memories.Edit(ctx, v.api, hash, v.editorName(), uint64(v.now.Unix()))
	if err != nil || editor.Memory.Superseded || form.Get("shown") == "" {
		return editor, err
	}

	now, err := v.answer(question{editor.Memory.Subject, editor.Memory.Predicate})
	if err != nil {
		return nil, err
	}
	if shownAnswer(now.Answer) != form.Get("shown") {
		return nil, staleAnswer(now.Answer)
	}
	return editor, nil
}

// editorName says who corrects. The API key of an embedded node is not named after a person.
func (v *visit) editorName() string {
	if v.Private || v.Key == nil {
		return "the owner"
	}
	return cmp.Or(v.Key.Name, v.Key.ID)
}

func correctMemory(ctx context.Context, _ *visit, e *memories.Editor, form url.Values) (string, error) {
	value, err := memories.Typed(withHidden(form.Get("value"), e.Memory.Object.String()), e.Memory.Object)
	if err != nil {
		return "", badRequest("Nothing was changed, because %v.", err)
	}
	affirms := form.Has("holds")
	if value == e.Memory.Object && !e.Memory.Superseded && (!affirms || !qualifiers(e.Memory).Denies) {
		return "correct-same", nil
	}

	notice := "correct"
	if memories.FromText(e.Memory) {
		notice = "correct-quoted"
	}
	done, err := e.Correct(ctx, value, affirms)
	return withDetail(notice, done.String()), err
}
