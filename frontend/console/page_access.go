package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/keyquota"
	"github.com/stemedb/stemedb/frontend/console/openid"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/internal/text/unixtime"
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
	// Unlisted says that they cannot be read now.
	Unlisted bool
	Roles    map[assertion.Role]string
	Order    []assertion.Role
	// RefusesKeys says that the node would not store a new one.
	RefusesKeys bool
	// Rules give roles to those who sign in with a company account.
	Rules []openid.Rule
	// Now tells a form that is sent again from a new one.
	Now int64
	// Created is the key that was just made, and SignIn the address at which it can be used.
	Created *v1.KeySecret
	SignIn  string
	// Repeated is the key that the same form has made before, whose secret cannot be shown again.
	Repeated *v1.Key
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
	view := accessView{RefusesKeys: c.config.RefusesKeys}
	listed, err := v.api.APIKeys(v.ctx)
	if err != nil && v.Refused() != nil && explain(err).Status == http.StatusServiceUnavailable { // the form must stay
		listed, err, view.Unlisted = new(v1.KeysResponse), nil, true
	}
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
	return &page{Template: "access", Title: "Access", Data: view}, nil
}

// createKey makes a key, or gives the one in the field "rotate" a new secret. It answers with the secret itself. A
// redirect would have to carry it in an address or a cookie, and a second request to the API could fail and lose it.
func createKey(v *visit, form url.Values) (*page, error) {
	issue := v.newKey
	if form.Has("rotate") {
		issue = v.newSecret
	}
	created, earlier, err := issue(form)
	if err != nil {
		return nil, err
	}

	if earlier != nil {
		return &page{Template: "access", Title: "The API key is created", Data: accessView{Repeated: earlier}}, nil
	}
	view := accessView{Created: created, Roles: roleTexts, SignIn: v.origin() + "/"}
	return &page{Template: "access", Title: "The new API key", Status: http.StatusCreated, Data: view}, nil
}

// findKey returns the first API key that passes a test, or nil.
func (v *visit) findKey(test func(v1.Key) bool) (*v1.Key, error) {
	listed, err := v.api.APIKeys(v.ctx)
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(listed.Keys, test); at >= 0 {
		return &listed.Keys[at], nil
	}
	return nil, nil
}

// newSecret rotates a key, unless that has changed since the form was shown. A reload would otherwise end the secret
// that was just copied.
func (v *visit) newSecret(form url.Values) (_ *v1.KeySecret, earlier *v1.Key, _ error) {
	id := form.Get("rotate")
	earlier, err := v.findKey(func(k v1.Key) bool {
		return k.ID == id && !k.Revoked && strconv.FormatUint(k.Revision, 10) != form.Get("shown")
	})
	if err != nil || earlier != nil {
		return nil, earlier, err
	}

	rotated, err := v.api.RotateAPIKey(v.ctx, id, 0)
	return rotated, nil, err
}

// newKey creates a key, unless such a one was created since the form was shown, as when the page with its secret is reloaded.
func (v *visit) newKey(form url.Values) (_ *v1.KeySecret, earlier *v1.Key, _ error) {
	want, err := v.wantedKey(form)
	if err != nil {
		return nil, nil, err
	}

	if shown, err := strconv.ParseUint(form.Get("shown"), 10, 64); err == nil {
		earlier, err := v.findKey(func(k v1.Key) bool { return k.CreatedAt >= shown && !k.Revoked && madeFor(k, want) })
		if err != nil {
			return nil, nil, err
		}
		if earlier != nil {
			return nil, earlier, v.checkCreator(earlier)
		}
	}

	created, err := v.api.CreateAPIKey(v.ctx, *want)
	return created, nil, err
}

// checkCreator refuses the form for a key that another administrator has just created. It must not be offered for rotation.
func (v *visit) checkCreator(k *v1.Key) error {
	if v.Key == nil { // all visitors are the same operator
		return nil
	}

	found, err := v.api.Acts(v.ctx, client.ActsQuery{Kind: assertion.ActAPIKey, Subject: k.ID, Since: unixtime.Parameter(k.CreatedAt - min(k.CreatedAt, 60))})
	if err != nil {
		return err
	}

	for _, act := range found.Acts {
		if act.Action == "create" && act.By.ID != v.Key.ID {
			return stale("%s has just created a key for “%s” with the same rights", clip(60, keyName(act.By.ID, act.By.Name)), clip(60, k.Name))
		}
	}
	return nil
}

// madeFor reports whether a key is what a request asks for. The choices for its expiry are weeks apart.
func madeFor(k v1.Key, want *v1.KeyRequest) bool {
	const week = 7 * 24 * 60 * 60
	asked := k.APIKey
	asked.SetSources(want.Sources)
	asked.MaxClass = want.MaxClass

	return k.Name == want.Name && k.Roles() == want.Role && k.SubjectPrefix == strings.TrimSuffix(want.SubjectPrefix, "*") &&
		k.QuotaPerHour == want.QuotaPerHour && max(k.ExpiresAt, want.ExpiresAt)-min(k.ExpiresAt, want.ExpiresAt) < week &&
		(want.WriteOnly == nil || *want.WriteOnly == k.WriteOnly) &&
		unicode15.NFC(auth.DescribeSourceLimits(&asked)) == auth.DescribeSourceLimits(&k.APIKey)
}

func (v *visit) wantedKey(form url.Values) (*v1.KeyRequest, error) {
	const day = 24 * 60 * 60
	want := v1.KeyRequest{Name: strings.TrimSpace(form.Get("name")), SubjectPrefix: strings.TrimSpace(form.Get("prefix"))}
	if want.Name == "" {
		return nil, badRequest("Say who the key is for. Their decisions will show that name.")
	}
	if strings.EqualFold(want.Name, auth.RootID) {
		return nil, badRequest("“%s” is what the cluster's first key is called. Choose another name.", auth.RootID)
	}
	if last, _ := utf8.DecodeLastRuneInString(want.SubjectPrefix); unicode.IsLetter(last) || unicode.IsDigit(last) {
		return nil, badRequest("“%s” would also open other subjects, such as “%[1]s2/plan”. End it with the mark that follows it in your subjects, "+
			"as in “%[1]s/”. If you mean all that begin so, write “%[1]s*”.", clip(60, want.SubjectPrefix))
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
	return &want, nil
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

func revokeKey(v *visit, form url.Values) error {
	done, err := v.findKey(func(k v1.Key) bool { return k.ID == form.Get("id") && k.Revoked })
	if err != nil || done != nil {
		return err
	}

	_, err = v.api.RevokeAPIKey(v.ctx, form.Get("id"))
	return err
}

// signOutPerson is an action whose notice depends on whether the person is known to have signed in.
func signOutPerson(v *visit, form url.Values) (*page, error) {
	known, err := v.endSignIns(strings.TrimSpace(form.Get("person")), form.Get("shown"))
	if err != nil {
		return nil, err
	}

	notice := "sign-out-person"
	if !known {
		notice = "sign-out-unknown"
	}
	v.setNotice(notice)
	return v.redirect(v.Here())
}

// endSignIns ends those of a person, unless that was done after the form was shown and they have not signed in again.
// It reports false if it has ended them although none is known.
func (v *visit) endSignIns(person, shown string) (known bool, _ error) {
	if shown != "" {
		recent, err := v.api.Acts(v.ctx, client.ActsQuery{Kind: assertion.ActSignIn, Since: shown})
		if err != nil {
			return false, err
		}

		newest := slices.IndexFunc(recent.Acts, func(a v1.Act) bool { return strings.EqualFold(a.Target, person) || strings.EqualFold(a.By.ID, person) })
		if newest >= 0 && recent.Acts[newest].Action == assertion.ActionEndAll {
			return true, nil
		}
	}

	ended, err := v.api.SignOutPerson(v.ctx, person)
	if err != nil {
		return false, err
	}
	return ended.LastSignInAt != 0, nil
}
