package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/keyquota"
	"github.com/stemedb/stemedb/frontend/openid"
	"github.com/stemedb/stemedb/guard/auth"
)

// roleTexts say what each role may do.
var roleTexts = map[assertion.Role]string{
	assertion.RoleReadOnly:         "Searches and reads answers.",
	assertion.RoleWrite:            "Reads, states claims and imports files.",
	assertion.RoleReviewer:         "Reads, settles disputes, reviews the quarantine, joins names and edits schemas.",
	assertion.RoleWriteAndReviewer: "Does what the roles write and reviewer do. For a job that loads sources, aliases and schemas.",
	assertion.RoleAuditor:          "Reads answers and the audit log. Changes nothing.",
	assertion.RoleBackup:           "Only takes backups. For a timer, not for a person.",
	assertion.RoleAdmin:            "Does everything, including erasing data and creating keys.",
}

type accessView struct {
	// Valid and Ended are the API keys, the newest first.
	Valid, Ended []v1.Key
	Roles        map[assertion.Role]string
	Order        []assertion.Role
	// Rules give roles to those who sign in with a company account.
	Rules []openid.Rule
	// Form is what the form holds, and Problem why it was refused.
	Form    url.Values
	Problem *problemView
	// Now tells a form that is sent again from a new one.
	Now int64
	// Created is the key that was just made, and SignIn the address at which it can be used.
	Created *v1.KeySecret
	SignIn  string
}

// Quota says what the quota of a key allows, and how to change it.
func (accessView) Quota(k v1.Key) []string { return keyquota.Explain(k) }

// Cites says which sources and classes a key may cite, and is empty for one that stores no claims.
func (accessView) Cites(k v1.Key) string {
	if !auth.Write.Permits(k.Role) {
		return ""
	}

	cites := "It " + auth.DescribeSourceLimits(&k.APIKey) + "."
	if k.WriteOnly {
		cites += " It is write-only, so it reads nothing that other sources say."
	}
	return cites
}

func (c *Console) accessPage(v *visit) (*page, error) {
	return c.listKeys(v, accessView{Form: url.Values{"role": {assertion.RoleReadOnly.String()}}})
}

func (c *Console) listKeys(v *visit, view accessView) (*page, error) {
	listed, err := v.api.APIKeys(v.ctx)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(listed.Keys, func(a, b v1.Key) int { return cmp.Compare(b.CreatedAt, a.CreatedAt) })
	for _, k := range listed.Keys {
		if k.Revoked || k.Expired(uint64(v.now.Unix())) {
			view.Ended = append(view.Ended, k)
		} else {
			view.Valid = append(view.Valid, k)
		}
	}
	view.Roles, view.Order, view.Now = roleTexts, assertion.Roles(), v.now.Unix()
	view.Order = slices.Insert(view.Order, slices.Index(view.Order, assertion.RoleReviewer)+1, assertion.RoleWriteAndReviewer)
	if c.config.OpenID != nil {
		view.Rules = c.config.OpenID.Rules
	}
	p := &page{Template: "access", Title: "Access", Data: view}
	if view.Problem != nil {
		p.Status = view.Problem.Status
	}
	return p, nil
}

// createKey answers with the secret itself. A redirect would have to carry it in an address or a
// cookie, and a second request to the API could fail and lose it.
func (c *Console) createKey(v *visit) (*page, error) {
	form, err := v.readForm()
	if err != nil {
		return nil, err
	}
	created, err := v.newKey(form)
	if err != nil {
		return c.listKeys(v, accessView{Form: form, Problem: new(explain(err))})
	}
	view := accessView{Created: created, Roles: roleTexts, SignIn: v.origin() + "/"}
	return &page{Template: "access", Title: "The new API key", Status: http.StatusCreated, Data: view}, nil
}

func (v *visit) newKey(form url.Values) (*v1.KeySecret, error) {
	const day = 24 * 60 * 60
	want := v1.KeyRequest{Name: strings.TrimSpace(form.Get("name")), SubjectPrefix: strings.TrimSpace(form.Get("prefix"))}
	if want.Name == "" {
		return nil, badRequest("Say who the key is for. Their decisions will show that name.")
	}
	if err := want.Role.UnmarshalText([]byte(form.Get("role"))); err != nil {
		return nil, err
	}
	if text := form.Get("days"); text != "" {
		days, err := strconv.ParseUint(text, 10, 16)
		if err != nil || days == 0 {
			return nil, badRequest("Choose from the list when the key expires.")
		}
		want.ExpiresAt = uint64(v.now.Unix()) + days*day
	}

	if err := readLimits(form, &want); err != nil {
		return nil, err
	}

	want.QuotaPerHour = keyquota.Default(want)
	if text := form.Get("quota"); text != "" {
		quota, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, badRequest("Give the quota as a whole number of units, or leave it empty.")
		}
		want.QuotaPerHour = quota
	}

	if shown, err := strconv.ParseUint(form.Get("shown"), 10, 64); err == nil {
		if err := v.refuseRepeatedKey(want, shown); err != nil {
			return nil, err
		}
	}
	return v.api.CreateAPIKey(v.ctx, want)
}

// readLimits reads the sources of a new key, one on each line, whether it may read others, and its class.
func readLimits(form url.Values, want *v1.KeyRequest) error {
	var sources []string
	for line := range strings.Lines(form.Get("sources")) {
		if name := strings.TrimSpace(line); name != "" {
			sources = append(sources, name)
		}
	}
	if sources != nil {
		want.Sources = &sources
	}
	if form.Has("allow_reads") {
		want.WriteOnly = new(false)
	}

	if form.Get("max_class") == "" {
		return nil
	}
	want.MaxClass = new(assertion.SourceClass)
	return want.MaxClass.UnmarshalText([]byte(form.Get("max_class")))
}

// refuseRepeatedKey fails if such a key was created since the form was shown, as when the page with
// its secret is reloaded.
func (v *visit) refuseRepeatedKey(want v1.KeyRequest, shown uint64) error {
	listed, err := v.api.APIKeys(v.ctx)
	if err == nil && slices.ContainsFunc(listed.Keys, func(k v1.Key) bool {
		return k.CreatedAt >= shown && k.Name == want.Name && k.Roles() == want.Role && k.SubjectPrefix == strings.TrimSuffix(want.SubjectPrefix, "*")
	}) {
		return &refusal{http.StatusConflict, "This form has created its key already, and a secret is shown only once. If it is lost, revoke that key and create another."}
	}
	return err
}

func revokeKey(v *visit, form url.Values) error {
	_, err := v.api.RevokeAPIKey(v.ctx, form.Get("id"))
	return err
}

// signOutPerson is an action whose notice depends on whether the person is known to have signed in.
func signOutPerson(v *visit) (*page, error) {
	form, err := v.readForm()
	if err != nil {
		return nil, err
	}
	ended, err := v.api.SignOutPerson(v.ctx, form.Get("person"))
	if err != nil {
		return nil, err
	}
	notice := "sign-out-person"
	if ended.LastSignInAt == 0 {
		notice = "sign-out-unknown"
	}
	v.setCookie(noticeCookie, notice, time.Minute)
	return v.redirect(v.Here())
}
