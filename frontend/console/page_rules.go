package console

import (
	"errors"
	"net/http"
	"net/url"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// rulesPage shows how lenses and sources would have done on the decisions, and previews the rules on offer.
func rulesPage(v *visit) (*page, error) {
	report, err := v.api.DecisionReport(v.ctx, client.DecisionReportQuery{Consistency: v.consistency()})
	return &page{Template: "rules", Title: "Standing rules", Data: report}, err
}

func acceptRule(v *visit, form url.Values) error {
	_, err := v.api.AcceptRule(v.ctx, form.Get("offer"), client.DecisionReportQuery{NoPreview: true})
	if errors.Is(err, client.ErrNotOnOffer) {
		return &refusal{http.StatusConflict, "That rule is not on offer any more, so nothing was stored."}
	}
	return err
}

// bestOffer is the rule that the review desk points to, or nil. The desk also works if the report fails.
func (v *visit) bestOffer() *v1.RuleOffer {
	if !v.Describer() {
		return nil
	}
	offer, _ := v.api.BestOffer(v.ctx, v.consistency())
	return offer
}
