package importer

import (
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
)

// sourcesWithSettings bounds the sources of one file whose settings are stored. A file that cites thousands
// would otherwise store its mapping thousands of times.
const sourcesWithSettings = 100

// settingsRecorder makes the settings that an import stores for its sources. A nil one stores none.
type settingsRecorder struct {
	adopter *adopter
	common  settings.Settings
}

// storesSettings is false for a file of refused rows too, whose layout is not that of the source's own files.
func storesSettings(plan *mapping.Plan, o *Options) bool {
	return !o.NoSettings && !slices.ContainsFunc(plan.Table().Columns, table.IsRejectColumn)
}

// newSettingsRecorder takes the settings from the adopter's plan. mayHaveErased says that the file may have something
// that was erased. It returns nil unless the import stores settings.
func newSettingsRecorder(ctx context.Context, a *adopter, team string, mayHaveErased bool) (*settingsRecorder, error) {
	if !storesSettings(a.plan, &a.options) {
		return nil, nil
	}
	r := &settingsRecorder{adopter: a, common: settings.Of(a.plan)}
	r.common.Job = a.options.Job
	r.common.DateOrders = a.plan.DateOrders(table.CleanName(a.plan.Mapping().Source))
	if !mayHaveErased && !r.common.QuotesValues() {
		return r, nil
	}
	// The mapping must not bring a name back that an erasure has removed from the last one.
	var request v1.BlockCheckRequest
	for _, part := range r.common.Parts() {
		request.Claims = append(request.Claims, v1.CheckedClaim{Subject: team + "stemedb:settings", Predicate: "stemedb:settings", Object: new(assertion.Text(part))})
	}
	screen := delivery.Screen{Node: a.options.Node}
	blocked, err := screen.Blocked(ctx, request)
	if len(blocked) > 0 {
		r.common = r.common.Without(settings.Erased)
	}
	return r, err
}

// parts returns the settings of a source in their stored form, with the class and the confidence that its claims got.
func (r *settingsRecorder) parts(source string) []string {
	if r == nil {
		return nil
	}
	a, s := r.adopter, r.common
	m := a.plan.Mapping()
	used := sourceSettings{a.plan.Class(), m.Confidence}
	if kept, known := a.settings[source]; known && a.keepsClass() {
		used.class = kept.class
	}
	if kept, known := a.settings[source]; known && a.keepsConfidence() {
		used.confidence = kept.confidence
	}
	severalSources := m.SourceColumn != ""
	if m.SourceClassColumn == "" && (!severalSources || !a.keepsClass()) {
		s.Class = used.class.String()
	}
	if m.ConfidenceColumn == "" && (!severalSources || !a.keepsConfidence()) {
		s.Confidence = &used.confidence
	}
	if severalSources && s.Withheld != settings.Erased {
		s.DateOrders = a.plan.DateOrders(source)
	}
	return s.Parts()
}

// signSettings signs the steps that hold the settings of a source. They must not be its first steps in the
// import, since the first one gives the name of the file. If they would be, opens puts an empty step before them.
func (r *stepWriter) signSettings(source assertion.Hash, parts []string, by signer, opens bool) (signed []assertion.ImportStep) {
	if opens && len(parts) > 0 {
		signed = append(signed, r.sign(assertion.ImportStep{Source: source, Action: assertion.ImportAdded}, by))
	}
	for _, step := range stepsettings.Steps(parts, uint64(r.opened.Unix())) {
		step.Import, step.Source = r.ID, source
		signed = append(signed, by.step(step))
	}
	return signed
}
