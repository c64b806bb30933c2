package job_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestALoadThatTheAPIKeyCannotStoreWholeIsRefusedBeforehand(t *testing.T) {
	const (
		mayNot     = "the API key may not store all of the job: "
		importing  = "importing its sources needs the role write"
		joining    = "changing its aliases needs the role reviewer"
		describing = "describing its predicates needs the role reviewer without a scope"
		bothRoles  = "use a key with both roles: stemectl keys create --role write,reviewer"
		askAdmin   = `descriptions hold for all teams, so have an administrator load a job with only the "predicates" of this one, once; then load this job again as it is`
		restricted = `the API key is restricted to subjects that begin with "t/", and `
		addPrefix  = `to give every subject that prefix, add this line to the job: subject_prefix: "t/"`
		predicates = "predicates: {depth: {}}\n"
	)
	s := newSite(t)
	s.setAlias("t/held", "t/1")
	s.setAlias("t/held", "t/2")
	inside := "sources:\n" + s.source("survey", "t/1,41", "")
	outside := s.source("atlas", "t/1,40 W-2,17", "")
	for name, c := range map[string]struct {
		role        assertion.Role
		prefix, job string
		code        string
		detail, fix string
	}{
		"a reviewer imports":         {assertion.RoleReviewer, "", inside + predicates, v1.CodeForbidden, mayNot + importing, bothRoles},
		"a writer adds an alias":     {assertion.RoleWrite, "", inside + aliasJob("t/a>t/1"), v1.CodeForbidden, mayNot + joining, bothRoles},
		"a writer removes an alias":  {assertion.RoleWrite, "", aliasJob("t/held>t/1"), v1.CodeForbidden, mayNot + joining, bothRoles},
		"a reader does all":          {assertion.RoleReadOnly, "", inside + predicates + aliasJob("t/a>t/1"), v1.CodeForbidden, mayNot + importing + ", and " + joining + ", and " + describing, bothRoles},
		"a team's reviewer imports":  {assertion.RoleReviewer, "t/", inside, v1.CodeForbidden, mayNot + importing, bothRoles + " --subjects 't/*'"},
		"a team describes":           {assertion.RoleWriteAndReviewer, "t/", inside + predicates + aliasJob("t/a>t/1"), v1.CodeForbidden, mayNot + describing, askAdmin},
		"a prefix has a quote":       {assertion.RoleWrite, "o'b/", predicates + aliasJob("t/a>t/1"), v1.CodeForbidden, mayNot + joining + ", and " + describing, bothRoles + ` --subjects 'o'\''b/*'; ` + askAdmin},
		"an alias lies outside":      {assertion.RoleWriteAndReviewer, "t/", inside + aliasJob("a>t/1"), v1.CodeOutOfScope, restricted + `an alias has "a"`, addPrefix},
		"its canonical name does":    {assertion.RoleWriteAndReviewer, "t/", inside + aliasJob("t/a>W-1"), v1.CodeOutOfScope, restricted + `an alias has "W-1"`, addPrefix},
		"a subject of a source does": {assertion.RoleWriteAndReviewer, "t/", inside + outside, v1.CodeOutOfScope, restricted + `the source atlas has "W-2"`, addPrefix},
	} {
		s.loadAs(c.role, c.prefix)
		_, err := s.writingNothing(c.job, false)
		refusal, _ := errors.AsType[*client.Error](err)
		if refusal == nil || !strings.HasPrefix(err.Error(), "nothing was stored: ") {
			t.Errorf("%s: got %v", name, err)
			continue
		}
		s.equal(name, refusal.Problem, v1.Problem{Status: http.StatusForbidden, Code: c.code, Detail: c.detail, Fix: c.fix})
		s.equal(name+" in a dry run", s.dryRun(c.job).Warnings, []string{"the load would be refused: " + c.detail + "; " + c.fix})
	}
}

func TestAKeyNeedsOnlyTheRightsForWhatDiffers(t *testing.T) {
	s := newSite(t)
	s.load("name: shared\npredicates: {depth: {}}\n" + aliasJob("t/a>t/1"))
	text := "sources:\n" + s.source("survey", "t/1,41", "") + "predicates: {depth: {}}\n" + aliasJob("t/a>t/1")
	s.loadAs(assertion.RoleWrite, "t/")
	s.equal("the warnings", s.load(text).Warnings, []string{})
	s.equal("the claims", s.values(), []string{"t/1=41"})
	s.loadAs(assertion.RoleReadOnly, "t/")
	s.loadAgain(text)
}

func TestANodeWithoutAuthenticationAllowsEverything(t *testing.T) {
	s := newSite(t)
	s.serve(httpapi.AuthConfig{})
	s.equal("the warnings", s.load("sources:\n"+s.source("survey", "W-1,41", "")+describedAndJoined).Warnings, []string{})
	s.equal("the claims", s.values(), []string{"W-1=41"})
}

func TestPruningASourceNeedsTheRoleWrite(t *testing.T) {
	s := newSite(t)
	s.load("name: wells\nsources:\n" + s.source("survey", "W-1,41", ""))
	s.loadAs(assertion.RoleReviewer, "")
	s.options.Prune = true
	s.loadAgain("name: another")
	_, err := s.writingNothing("name: wells", false)
	s.refused(err, "importing its sources needs the role write")
}

func TestAReviewerLoadsDescriptionsAndAliasesAllAtOnce(t *testing.T) {
	s := newSite(t)
	sources := "sources:\n" + s.source("survey", "W-1,Deep", "")
	s.load(sources)
	s.loadAs(assertion.RoleReviewer, "")
	changed := sources + "predicates: {level: {type: number}}\naliases: [{alias: Old Well, canonical: W-1}]\n"
	for path, want := range map[string]string{"/v1/concepts/aliases": "nothing was changed", "/v1/imports/": "either all of it counts or none"} {
		s.fails = func(r *http.Request) bool { return r.Method != http.MethodGet && strings.HasPrefix(r.URL.Path, path) }
		_, err := s.tryLoad(changed)
		s.refused(err, want)
	}

	s.fails = nil
	report := s.load(changed)
	s.equal("the warnings", report.Warnings, []string{})
	s.equal("the id for an undo, which such a key cannot record", report.Import == nil, true)
	s.equal("the descriptions that were left to store", len(report.Predicates), 1)
	s.equal("the stored aliases", s.aliases(), []string{"Old Well>W-1"})
	s.options.AllowRemovals = true
	s.equal("what the job owns", s.load(sources).Leftovers.Count(), 2)
}
