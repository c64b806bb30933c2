package forgetting

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// ErrFaultyPlan means that the node has proposed a record that the request does not call for.
var ErrFaultyPlan = errors.New("the node's plan for forgetting is faulty, so nothing was signed")

// maxClockDifference is how far the time of a record may be from the client's clock, in seconds.
const maxClockDifference = 24 * 60 * 60

// checker compares the records of a plan with the request.
type checker struct {
	scope string
	req   v1.ForgetRequest
	names *client.QuestionNames
}

func newChecker(api *client.Client, scope string, req v1.ForgetRequest) *checker {
	req.Subject, req.Predicate = unicode15.NFC(req.Subject), unicode15.NFC(req.Predicate)
	return &checker{scope: scope, req: req, names: api.QuestionNames()}
}

// page checks each record, and that the page retracts exactly the claims that it lists.
func (c *checker) page(ctx context.Context, page *v1.ForgetResponse) error {
	retracted, listed := map[assertion.Hash]bool{}, map[assertion.Hash]bool{}
	for i := range page.Records {
		r := &page.Records[i]
		problem, err := c.problem(ctx, r)
		if err != nil {
			return fmt.Errorf("check the plan for forgetting: %w", err)
		}
		if problem != "" {
			return fmt.Errorf("%w: the record for claim %s %s", ErrFaultyPlan, r.Superseded.Short(), problem)
		}
		if r.Type == assertion.Retracts {
			retracted[r.Superseded] = true
		}
	}
	for _, h := range page.Claims {
		listed[h] = true
	}
	if !reflect.DeepEqual(retracted, listed) {
		return fmt.Errorf("%w: its records do not retract the claims that it lists", ErrFaultyPlan)
	}
	return nil
}

// problem says why a record must not be signed, or is "".
func (c *checker) problem(ctx context.Context, r *v1.ForgetRecord) (string, error) {
	now := uint64(time.Now().Unix())
	switch {
	case !isValid(&r.Claim) || r.Claim.ContentHash() != r.Superseded:
		return "shows another claim", nil
	case r.Timestamp > now+maxClockDifference || r.Timestamp < now-maxClockDifference:
		return "is dated more than a day from now; check the clocks of this machine and of the node", nil
	case !strings.HasPrefix(r.Claim.Subject, c.scope):
		return "is outside the scope", nil
	case r.Type != assertion.Retracts && r.Type != assertion.Restores && r.Type != assertion.Replaces:
		return "has an unexpected type", nil
	case (r.Replacement != nil) != (r.Type == assertion.Replaces), r.Replacement != nil && !onlyLacksPeriod(r.Replacement, &r.Claim):
		return "has an unexpected replacement", nil
	}
	asked, err := c.isAskedFor(ctx, r)
	if err != nil || asked {
		return "", err
	}
	return "is not about what was to be forgotten", nil
}

// isAskedFor reports whether a record retracts a claim that the request names, or brings one back on a
// question that the forgotten text is about.
func (c *checker) isAskedFor(ctx context.Context, r *v1.ForgetRecord) (bool, error) {
	switch {
	case r.Type != assertion.Retracts:
		if r.Cause == nil || !isValid(r.Cause) || !c.isOfText(r.Cause) {
			return false, nil
		}
		return c.names.IsOn(ctx, &r.Claim, r.Cause.Subject, r.Cause.Predicate)
	case c.req.Subject != "" && !c.isOfMessage(&r.Claim):
		return c.names.IsOn(ctx, &r.Claim, c.req.Subject, c.req.Predicate)
	case c.req.All:
		return c.scope != "", nil
	default:
		return c.isOfText(&r.Claim), nil
	}
}

// isOfText reports whether a claim belongs to the text, the passage or the message that the request names.
func (c *checker) isOfText(claim *assertion.Assertion) bool {
	if passage := c.req.Passage; passage != nil {
		return claim.ContentHash() == *passage || slices.Contains(claim.DerivedFrom, *passage)
	}
	return assertion.TextID(claim.SourceHash) == c.req.Text || c.isOfMessage(claim)
}

// isOfMessage reports whether the request names the question of a passage, and a claim is a passage of
// the same message or was drawn from the same text.
func (c *checker) isOfMessage(claim *assertion.Assertion) bool {
	text, _, ok := chat.PlaceOf(c.req.Subject)
	switch {
	case !ok || !assertion.IsPassage(c.req.Predicate):
		return false
	case assertion.IsPassage(claim.Predicate):
		return chat.InMessageAt(claim, c.req.Subject)
	default:
		return assertion.TextID(claim.SourceHash) == text && len(claim.DerivedFrom) > 0
	}
}

// isValid normalises a claim, and reports whether it has a hash.
func isValid(claim *assertion.Assertion) bool {
	return claim.Normalize() == nil && claim.Validate() == nil
}

// onlyLacksPeriod reports whether a replacement is the old claim without its period of validity. It may
// also have another count in the metadata "again", which tells it from an equal claim that was withdrawn.
func onlyLacksPeriod(replacement, old *assertion.Assertion) bool {
	var got, want map[string]any
	if !isValid(replacement) || json.Unmarshal(replacement.SourceMetadata, &got) != nil || json.Unmarshal(old.SourceMetadata, &want) != nil {
		return false
	}
	if _, counts := got["again"].(float64); counts {
		delete(got, "again")
	}
	for _, name := range []string{assertion.MetaValidFrom, assertion.MetaValidUntil, "again"} {
		delete(want, name)
	}
	rest := *replacement
	rest.SourceMetadata = old.SourceMetadata
	return len(replacement.Signatures) == 0 && reflect.DeepEqual(got, want) && rest.ContentHash() == old.ContentHash()
}
