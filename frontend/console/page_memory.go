package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/memories"
)

type memoryView struct {
	Rows []memoryRow
	Next string
}

// memoryRow is a passage or a value that an agent has stored.
type memoryRow struct {
	claimRow
	Passage     bool
	CorrectedBy string
	// Word is what has become of it, if that needs saying, and Now the answer that has outdated it.
	Word verdict
	Now  string
	// Back is where its forms return to, or empty if the visitor may not change it.
	Back string
}

func memoryPage(v *visit) (_ *page, err error) {
	view, list := new(memoryView), memories.List{API: v.api, Limit: hitsPerPage, Cursor: v.Param("cursor"), Consistency: v.consistency, Unmarked: !v.Leaderless}
	var claims []v1.Assertion
	var cursor string
	switch text := strings.TrimSpace(v.Param("find")); {
	case text != "":
		claims, cursor, err = list.Find(v.ctx, text)
	case v.Param("only") == "texts":
		claims, cursor, err = list.Texts(v.ctx, "")
	default:
		claims, cursor, err = list.Newest(v.ctx)
	}
	view.Next = v.next(cursor)
	if err == nil {
		view.Rows, err = v.memoryRows(claims)
	}
	return &page{Template: "memory", Title: "Memory", Poll: livePoll, Data: view}, err
}

// latestMemories are those for the front page. It asks for texts by themselves if an import has pushed all else out of sight.
func (v *visit) latestMemories() ([]memoryRow, error) {
	list := memories.List{API: v.api, Limit: frontMemories, Consistency: v.consistency}
	claims, further, err := list.Newest(v.ctx)
	if err == nil && len(claims) == 0 && further != "" {
		claims, _, err = list.Texts(v.ctx, strings.TrimSuffix(v.scope(), "*"))
	}
	if err != nil {
		return nil, err
	}
	return v.memoryRows(claims)
}

func (v *visit) memoryRows(claims []v1.Assertion) (rows []memoryRow, _ error) {
	for i := range claims {
		c := &claims[i]
		a, err := v.answer(question{c.Subject, c.Predicate})
		if err != nil {
			return nil, err
		}
		v.units[c.Predicate] = a.Unit
		row := memoryRow{claimRow: v.claimRow(c), Passage: assertion.IsPassage(c.Predicate), CorrectedBy: memories.CorrectedBy(c)}
		switch {
		case row.Passage || memories.Among(a.Shown, c):
			if a.Verdict != v1.VerdictQuotation && a.Verdict != v1.VerdictSingleSource {
				row.Word = a.Word()
			}
		case memories.Among(a.Against, c):
			row.Word, row.Now = v1.VerdictDisputed, a.Text()
		case !memories.Among(a.Compatible, c):
			row.Word, row.Now = v1.VerdictOutdated, a.Text()
		}
		if v.Admin() && !v.Leaderless {
			row.Back = v.Here()
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// Editable is the memory's value as its form offers it.
func (row memoryRow) Editable() string {
	if n, ok := row.Object.Number(); ok {
		return number(n)
	}
	name, isReference := row.Object.Reference()
	if isReference {
		return visible(name)
	}
	return visible(row.Object.String())
}

// editMemory serves a form about a memory. change returns the name of the notice.
func (c *Console) editMemory(change func(context.Context, *memories.Editor, url.Values) (string, error)) http.Handler {
	return c.page(func(v *visit) (*page, error) {
		form, err := v.readForm()
		if err != nil {
			return nil, err
		}
		if !v.Admin() {
			return nil, &refusal{http.StatusForbidden, "Changing what an agent has signed takes the role admin."}
		}
		hash, err := assertion.ParseHash(form.Get("hash"))
		if err != nil {
			return nil, err
		}
		// The change takes several writes, which closing the tab must not cut short.
		ctx, cancel := context.WithTimeout(c.config.Overruling(context.WithoutCancel(v.ctx)), pageTimeout)
		defer cancel()
		notice := ""
		editor, err := memories.Edit(ctx, v.api, hash, v.editorName(), uint64(v.now.Unix()))
		if err == nil {
			notice, err = change(ctx, editor, form)
		}
		if errors.Is(err, memories.ErrGone) || errors.Is(err, memories.ErrQuarantined) {
			return nil, &refusal{http.StatusConflict, sentence(err.Error())}
		} else if err != nil {
			return nil, err
		}
		v.setCookie(noticeCookie, notice, time.Minute)
		return v.redirect(v.Here())
	})
}

// editorName says who corrects. The API key of a private node is not named after a person.
func (v *visit) editorName() string {
	if v.Private || v.Key == nil {
		return "the owner"
	}
	return cmp.Or(v.Key.Name, v.Key.ID)
}

func forgetMemory(ctx context.Context, e *memories.Editor, _ url.Values) (string, error) {
	saidElsewhere, err := e.Forget(ctx)
	if saidElsewhere {
		return "forget-elsewhere", err
	}
	return "forget", err
}

func correctMemory(ctx context.Context, e *memories.Editor, form url.Values) (string, error) {
	value, err := memories.Typed(form.Get("value"), e.Memory.Object)
	if err != nil {
		return "", badRequest("Nothing was changed, because %v.", err)
	}
	if value == e.Memory.Object && !qualifiers(e.Memory).Denies {
		return "correct-same", nil
	}
	return "correct", e.Correct(ctx, value)
}
