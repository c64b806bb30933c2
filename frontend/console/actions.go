package console

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

const (
	maxFormBytes = 256 << 10
	noticeCookie = "stemedb_notice"
	// maxWarning is how many characters of a warning fit into that cookie.
	maxWarning = 600
)

// notices confirm an action, by the last element of its path, on the page that follows it.
var notices = map[string]string{
	"settle":           "The question is settled.",
	"keep":             "The decision stands.",
	"reopen":           "The question is open again.",
	"approve":          "The claim is approved.",
	"reject":           "The claim is rejected and stays out of answers. You can still approve it, under Rejected claims.",
	"join":             "The names are joined.",
	"separate":         "The names are separate again.",
	"part":             "The record has a row of its own now, and later loads keep it apart.",
	"demo":             "The example table is loaded. Its towns are made up. To remove it, open its import from the front page and undo that.",
	"demo-not-empty":   "The database has answers by now, so nothing more was loaded.",
	"correct":          "The memory is corrected.",
	"correct-quoted":   "The memory is corrected. The message that it came from still has the old words, which agents can recall. Correct or forget that under Conversations.",
	"correct-same":     "That is what the memory says already, so nothing was changed.",
	"forget":           "The memory is forgotten. Agents no longer recall it, but it stays in the history.",
	"forget-elsewhere": "The memory is forgotten, but another claim or a text still says the same. Search for it here to forget that too.",
	"describe":         "The schema is saved.",
	"prefer-always":    "The rule is saved. You can take it back on the page of the predicate.",
	"accept-rule":      "The rule is accepted. You can take it back on the page of each predicate.",
	"retract-source":   "The source is retracted. Its claims no longer count.",
	"reinstate-source": "The source is reinstated.",
	"revoke-key":       "The API key is revoked, and its sessions have ended.",
	"sign-out-person":  "All sign-ins of that person have ended.",
	"sign-out-unknown": "Any sign-in under that address has ended, but the audit log shows none from the last 12 hours. Check the spelling.",
	"undo-import":      "The import is undone.",
	"dismiss":          "This browser will not suggest those names again.",
	"seen":             "Marked as seen.",
}

// action serves a form that needs no signature, and returns to the page that it was on.
func (c *Console) action(do func(*visit, url.Values) error) http.Handler {
	return c.form(func(v *visit, form url.Values) (*page, error) {
		if err := do(v, form); err != nil {
			return nil, err
		}
		v.setNotice(path.Base(v.r.URL.Path))
		return v.redirect(v.Here())
	})
}

func (v *visit) readForm() (url.Values, error) { return v.readFormWithin(maxFormBytes) }

// readFormWithin reads a form of at most limit bytes, which holds its part of the budget for bodies until the visit ends.
func (v *visit) readFormWithin(limit int64) (form url.Values, err error) {
	sender := "console"
	if v.Key != nil {
		sender += " " + v.Key.ID
	}
	body := new(bytes.Buffer)
	v.memory, err = v.bodies.Read(v.ctx, body, bodies.Of(v.w, v.r, limit, bodies.Named(sender)))
	if overloaded, ok := errors.AsType[*fault.Error](err); ok {
		return nil, v.busy(sentence(overloaded.Detail))
	}
	if err == nil {
		v.r.Body = http.MaxBytesReader(v.w, io.NopCloser(body), limit) // lifts the limit that ParseForm has of its own
		err = v.r.ParseForm()
	}
	if err != nil {
		return nil, badRequest("The form cannot be read: %v", err)
	}
	return v.r.PostForm, nil
}

// busy refuses a request for which the node has no memory now.
func (v *visit) busy(why string) error {
	v.w.Header().Set("Retry-After", "1")
	return &refusal{http.StatusServiceUnavailable, why + " Try again in a moment."}
}

// setNotice shows a notice on the next page, followed by the warnings of this visit.
func (v *visit) setNotice(name string) {
	if len(v.warnings) > 0 {
		name = withDetail(name, clip(maxWarning, sentence(strings.Join(v.warnings, ". "))))
	}
	v.setCookie(noticeCookie, name, time.Minute)
}

func (v *visit) takeNotice() string {
	name := cookie(v.r, noticeCookie)
	if name == "" || v.r.Header.Get("Sec-Fetch-Dest") == "empty" { // a live update would swallow it
		return ""
	}
	v.deleteCookie(noticeCookie)

	parts := strings.Split(name, ":")
	notice := notices[parts[0]]
	for _, encoded := range parts[1:] {
		detail, err := base64.RawURLEncoding.DecodeString(encoded)
		if err == nil && len(detail) > 0 && notice != "" {
			notice += " " + string(detail)
		}
	}
	return notice
}

// withDetail adds a sentence to the name of a notice. It must be short enough for a cookie.
func withDetail(name, detail string) string {
	return name + ":" + base64.RawURLEncoding.EncodeToString([]byte(detail))
}

// reason is the one given in a form. The review desk does not insist on one.
func reason(form url.Values) string {
	return cmp.Or(strings.TrimSpace(form.Get("reason")), "Reviewed in the console")
}

func approve(v *visit, form url.Values) error {
	hash, err := assertion.ParseHash(form.Get("hash"))
	if err == nil {
		_, err = v.api.ApproveClaim(v.asSeen(), hash, reason(form))
	}
	if err != nil {
		return err
	}

	v.finishApproval(hash)
	return nil
}

func reject(v *visit, form url.Values) error {
	hash, err := assertion.ParseHash(form.Get("hash"))
	if err == nil {
		_, err = v.api.RejectClaim(v.asSeen(), hash, reason(form))
	}
	return err
}

func retractSource(v *visit, form url.Values) error { return setSourceStatus(v, form, true) }

func reinstateSource(v *visit, form url.Values) error { return setSourceStatus(v, form, false) }

func setSourceStatus(v *visit, form url.Values, retracted bool) error {
	hash, err := assertion.ParseHash(form.Get("hash"))
	if err != nil {
		return err
	}
	status := &assertion.SourceStatus{Source: hash, Retracted: retracted, Reason: reason(form)}

	now, err := v.api.Source(v.ctx, hash, client.Query{})
	if err != nil && !errors.Is(err, client.Code(v1.CodeNotFound)) { // a source that is only cited has no status yet
		return err
	}
	if err == nil && len(now.Changes) > 0 {
		last := now.Changes[len(now.Changes)-1]
		switch isRetracted := last.Status == "retracted"; {
		case !v.unseen(last.LogIndex):
		case isRetracted == retracted && last.Reason == status.Reason:
			return nil
		case isRetracted:
			return stale("the source was retracted on %s: %s", moment(last.CommittedAt), last.Reason)
		default:
			return stale("the source was reinstated on %s: %s", moment(last.CommittedAt), last.Reason)
		}
	}

	_, err = v.api.SetSourceStatus(v.ctx, status)
	return err
}

// checkAliases refuses to join names if one of them has been joined otherwise since the form's page was made.
// makes reports whether the form itself makes an alias.
func (v *visit) checkAliases(aliases []v1.Alias, makes func(assertion.Alias) bool) error {
	for _, a := range aliases {
		if v.unseen(a.LogIndex) && !makes(a.Alias) {
			return stale("%q has become another name for %q", clip(100, a.Name), clip(100, a.Canonical))
		}
	}
	return nil
}

// joinSubjects makes names of subjects aliases of the first one.
func joinSubjects(v *visit, names []string) error {
	for _, name := range names {
		concept, err := v.api.Concept(v.ctx, name, client.Query{Consistency: v.consistency()})
		if errors.Is(err, client.Code(v1.CodeNotFound)) { // the name is new
			continue
		}
		if err != nil {
			return err
		}

		err = v.checkAliases(concept.Aliases, func(a assertion.Alias) bool { return slices.Contains(names[1:], a.Name) && a.Canonical == names[0] })
		if err != nil {
			return err
		}
	}
	return v.api.JoinNames(v.ctx, v1.LintFinding{Kind: v1.LintNearSubjects, Names: names})
}

// joinTypedName makes a name that a visitor has typed, in its spelling in use, an alias of a subject.
func joinTypedName(v *visit, subject, typed string) error {
	other := &client.Names{Subject: strings.TrimSpace(typed)}
	if other.Subject == "" {
		return badRequest("Type the name to join.")
	}

	notes, err := v.api.AdoptSpellings(v.ctx, client.Spelling{Labels: v1.LabelsForWrite}, other)
	if err != nil {
		return err
	}
	if other.Subject == subject {
		return badRequest("“%s” is read as the name of this subject. Type another name that it goes by.", clip(100, typed))
	}

	query := v.about(question{Subject: other.Subject}, 1)
	query.NoAliases = true
	own, err := v.api.Query(v.scanning(), query)
	if err != nil {
		return err
	}

	for _, note := range notes {
		v.warnings = append(v.warnings, strings.TrimSuffix(sentence(note), "."))
	}
	if len(own.Assertions) == 0 {
		v.warnings = append(v.warnings, "No claim is about “"+clip(100, other.Subject)+"” yet")
	}
	return joinSubjects(v, []string{subject, other.Subject})
}

// joinNames makes the names in a form aliases of the first one.
func joinNames(v *visit, form url.Values) error {
	const maxNames = 64
	names := form["name"]
	if len(names) < 2 || len(names) > maxNames {
		return badRequest("Give between 2 and %d names to join.", maxNames)
	}
	if !form.Has("kind") && len(names) == 2 { // the desk's names are in use as they are written
		return joinTypedName(v, names[0], names[1])
	}
	if form.Get("kind") != v1.LintNearPredicates {
		return joinSubjects(v, names)
	}
	kept, err := v.api.Predicate(v.ctx, names[0], v.consistency())
	if err != nil {
		return err
	}
	d, err := v.editable(kept)
	if err != nil {
		return err
	}

	d.Aliases = slices.DeleteFunc(append(d.Aliases, names...), func(name string) bool { return name == d.Name })
	return v.changeSchema(d.Name, map[string]any{"aliases": d.Aliases})
}

func separateNames(v *visit, form url.Values) error {
	answer, err := v.api.SetAlias(v.ctx, &assertion.Alias{Name: form.Get("alias"), Canonical: form.Get("canonical"), Predicate: form.Get("predicate"), Removed: true})
	if err == nil && len(answer.Warnings) > 0 {
		return &refusal{http.StatusConflict, "The alias is removed, but " + answer.Warnings[0].Message + "."}
	}
	return err
}
