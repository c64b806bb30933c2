package job

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/table"
)

// checkRights refuses a load of which the API key may not store every part. A dry run only warns.
func (l *load) checkRights(ctx context.Context) (err error) {
	if l.rights == nil {
		return nil
	}
	problem := l.missingRights(l.rights)
	if problem == nil && l.rights.SubjectPrefix != "" {
		if problem, err = l.outsideScope(ctx, l.rights.SubjectPrefix); err != nil {
			return err
		}
	}
	switch {
	case problem != nil && l.report.DryRun:
		l.report.Warnings = append(l.report.Warnings, "the load would be refused: "+problem.Detail+"; "+problem.Fix)
	case problem != nil:
		return &client.Error{Problem: *problem}
	}
	return nil
}

// missingRights names the changes that the key's roles do not allow, or returns nil.
func (l *load) missingRights(may *v1.KeyRights) *v1.Problem {
	r := &l.report
	imports := slices.ContainsFunc(r.Sources, func(s SourceReport) bool { return s.Edition.Editions > 0 }) || l.options.Prune && len(l.owned) > 0
	joins := len(r.Aliases.Added)+len(r.Aliases.Removed) > 0
	if m := r.Matches; m != nil && m.Changed {
		imports, joins = true, joins || m.ChangesAliases()
	}
	var missing []string
	need := func(needed, allowed bool, what string) {
		if needed && !allowed {
			missing = append(missing, what)
		}
	}
	need(imports, may.Write, "importing its sources needs the role write")
	need(joins, may.Review, "changing its aliases needs the role reviewer")
	need(len(r.Predicates) > 0, may.Describe, "describing its predicates needs the role reviewer without a scope")
	if missing == nil {
		return nil
	}
	return &v1.Problem{Status: http.StatusForbidden, Code: v1.CodeForbidden, Detail: "the API key may not store all of the job: " + strings.Join(missing, ", and "),
		Fix: rightsAdvice(may, imports && !may.Write || joins && !may.Review, len(r.Predicates) > 0)}
}

// rightsAdvice never sends the holder of a restricted key to an unrestricted one.
func rightsAdvice(may *v1.KeyRights, lacksRole, describes bool) string {
	const bothRoles = "use a key with both roles: stemectl keys create --role write,reviewer"
	if may.SubjectPrefix == "" {
		return bothRoles
	}
	var steps []string
	if lacksRole {
		steps = append(steps, bothRoles+" --subjects '"+strings.ReplaceAll(may.SubjectPrefix, "'", `'\''`)+"*'")
	}
	if describes {
		steps = append(steps, `descriptions hold for all teams, so have an administrator load a job with only the "predicates" of this one, once; then load this job again as it is`)
	}
	return strings.Join(steps, "; ")
}

// outsideScope names the first subject that the load would store and that lacks a prefix, or returns nil.
func (l *load) outsideScope(ctx context.Context, prefix string) (problem *v1.Problem, err error) {
	for _, a := range slices.Concat(l.report.Aliases.Added, l.report.Aliases.Removed) {
		problem = cmp.Or(problem, importer.OutsideScope(prefix, "an alias", a.Name), importer.OutsideScope(prefix, "an alias", a.Canonical))
	}
	for i, s := range l.sources {
		if problem == nil && err == nil && l.report.Sources[i].Edition.Editions > 0 {
			problem, err = importer.FirstOutsideScope(ctx, s.Plan, prefix, "the source "+table.Name(s.Name))
		}
	}
	if problem != nil && l.prefix == "" {
		problem.Fix = "to give every subject that prefix, add this line to the job: subject_prefix: " + strconv.Quote(prefix)
	}
	return problem, err
}
