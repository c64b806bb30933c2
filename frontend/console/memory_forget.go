package console

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/memory/memories"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
	"github.com/stemedb/stemedb/internal/text/series"
)

const (
	// forgetParam names the passage whose form to forget it is open.
	forgetParam = "forget"
	// effectsField is the hidden field with the digest of a forgetPreview.
	effectsField = "effects"
)

// forgetPreview says in sentences which facts would go with a passage, and which would return.
type forgetPreview struct{ Dropped, Restored, Digest string }

// offerToForget gives a passage a link to its form, or that form's preview. Each preview reads a whole text, so a page has at most one.
func (v *visit) offerToForget(row *memoryRow) error {
	if !row.Passage || row.Back == "" || v.Leaderless {
		return nil
	}

	refused := v.Refused()
	isOpen := v.Param(forgetParam) == row.Hash.String() || refused.isAbout(row.Hash) && refused.action == "/console/forget"
	if !isOpen {
		row.AskToForget = v.With(forgetParam, row.Hash.String()) + "#m-" + row.Hash.String()
		return nil
	}

	editor, err := memories.Edit(v.ctx, v.api, row.Hash, v.editorName(), uint64(v.now.Unix()))
	if err != nil {
		return err
	}
	dropped, restored, err := editor.Foresee(v.ctx)
	if err != nil {
		return err
	}

	row.Forgetting = &forgetPreview{v.nameFacts("Would go with it", dropped), v.nameFacts("Would count again", restored), digestOfClaims(dropped, restored)}
	return nil
}

func digestOfClaims(lists ...[]assertion.Hash) string {
	var hashes []string
	for _, hash := range slices.Concat(lists...) {
		hashes = append(hashes, hash.String())
	}
	slices.Sort(hashes)
	return digest(hashes...)
}

// checkForgetPreview refuses to forget a passage if other claims would go or return than its form has said.
func checkForgetPreview(ctx context.Context, e *memories.Editor, form url.Values) error {
	if !form.Has(effectsField) || e.Memory.Superseded { // as after a first click
		return nil
	}

	dropped, restored, err := e.Foresee(ctx)
	if err != nil {
		return err
	}
	if digestOfClaims(dropped, restored) != form.Get(effectsField) {
		return stale("forgetting this text would affect other facts by now")
	}
	return nil
}

func forgetMemory(ctx context.Context, v *visit, e *memories.Editor, form url.Values) (string, error) {
	if err := checkForgetPreview(ctx, e, form); err != nil {
		return "", err
	}

	done, err := e.Forget(ctx, form.Has("earlier"))
	if err != nil {
		return "", err
	}

	notice := "forget"
	if done.SaidElsewhere {
		notice = "forget-elsewhere"
	}
	return withDetail(withDetail(notice, v.nameFacts("Forgotten with it", done.Dropped)), v.nameFacts("Counting again", done.Restored)), nil
}

// nameFacts lists the first of some claims after a heading, in few enough bytes for a notice. It is empty if there are none.
func (v *visit) nameFacts(heading string, claims []assertion.Hash) string {
	const mostReads, mostBytes = 10, 700

	var named []string
	more, size := max(len(claims)-mostReads, 0), 0
	for _, hash := range first(mostReads, claims) {
		claim, err := v.api.Get(v.ctx, hash, v.consistency())
		if err != nil { // the change is stored all the same
			more++
			continue
		}

		subject := strings.TrimPrefix(claim.Subject, memories.ScopeOf(claim.Subject))
		fact := fmt.Sprintf("%s · %s “%s”", clip(30, subject), clip(30, words(claim.Predicate)), clip(50, eventtext.ClaimValue(&claim.Assertion)))
		switch {
		case assertion.IsPassage(claim.Predicate) || slices.Contains(named, fact):
		case size+len(fact) > mostBytes:
			more++
		default:
			named, size = append(named, fact), size+len(fact)
		}
	}

	if more > 0 {
		named = append(named, count(more, "other claim"))
	}
	if len(named) == 0 {
		return ""
	}
	return heading + ": " + series.Join(named, "and") + "."
}
