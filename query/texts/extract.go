package texts

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/internal/prose"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

// extraction is one call of Extract.
type extraction struct {
	query.Reader
	agent assertion.AgentID
	// passages are the visible ones of the request, and text is their words.
	passages []*assertion.Claim
	text     []string
	out      *v1.ExtractResponse
}

// Extract is the node's part in extracting claims from stored passages. Without a reply it says what
// to ask a model, and with one it returns the claims for the agent to sign.
func Extract(r query.Reader, req v1.ExtractRequest) (*v1.ExtractResponse, error) {
	x := extraction{Reader: r, agent: req.AgentID, out: &v1.ExtractResponse{Claims: []v1.ExtractedClaim{}, Index: r.Index()}}
	if err := x.readPassages(req.Passages); err != nil || len(x.passages) == 0 {
		return x.out, err
	}
	var again []v1.ModelMessage
	if req.Reply != nil {
		items, err := prose.ReadReply(*req.Reply)
		if err == nil {
			return x.out, x.draft(items, req.Exact)
		}
		x.out.Malformed = err.Error()
		again = []v1.ModelMessage{{Role: "assistant", Content: *req.Reply}, {Role: "user", Content: prose.AskAgain(err)}}
	}
	material, err := x.material()
	x.out.Messages = append([]v1.ModelMessage{{Role: "system", Content: prose.Instructions}, {Role: "user", Content: material.String()}}, again...)
	return x.out, err
}

// readPassages keeps quarantined and withdrawn passages from the model.
func (x *extraction) readPassages(hashes []assertion.Hash) error {
	for _, h := range hashes {
		claim, err := records.ClaimUntil(x.Reader, h, query.Forever)
		if err != nil {
			return err
		}
		text, isText := claim.Object.Text()
		if !isText || !assertion.IsPassage(claim.Predicate) || len(x.passages) > 0 && claim.SourceHash != x.passages[0].SourceHash {
			return &fault.Error{Code: v1.CodeAssertionNotFound, Field: "passages",
				Detail: h.Short() + " is no passage, or one of another text", Fix: "send one of the parts that /v1/texts/prepare returned"}
		}
		if claim.Visible() && !claim.SourceRetracted {
			x.passages, x.text = append(x.passages, claim), append(x.text, text)
		}
	}
	return nil
}

func (x *extraction) note(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(x.out.Notes, note) {
		x.out.Notes = append(x.out.Notes, note)
	}
}

// draft turns the items of a reply into claims, and notes those that it leaves out.
func (x *extraction) draft(items []prose.Item, exact bool) error {
	names := v1.SpellingsRequest{Exact: exact}
	for _, item := range items {
		names.Subjects, names.Predicates = append(names.Subjects, x.Scope+item.Subject), append(names.Predicates, item.Predicate)
	}
	inUse, err := x.Spellings(names)
	if err != nil {
		return err
	}
	text := prose.NewText(x.text)
	for i, item := range items {
		quoted := text.Locate(item.Quote)
		switch {
		case item.Fault != nil:
		case !prose.Substantial(item.Quote):
			item.Fault = fmt.Errorf("its quotation %q says too little; quote the words that support the claim", fault.Excerpt(item.Quote))
		case quoted == nil:
			item.Fault = fmt.Errorf("its quotation %q is not in the text, or in a hidden passage; quote whole words", fault.Excerpt(item.Quote))
		case assertion.IsPassage(inUse.Predicates[i].Use) || assertion.IsPassageSubject(item.Subject) || strings.HasSuffix(item.Subject, "*"):
			item.Fault = errors.New("its subject or predicate is reserved")
		default:
			item.Subject, item.Predicate = inUse.Subjects[i].Use, inUse.Predicates[i].Use
			err := x.draftItem(item, paging.First(quoted, assertion.MaxDerivedFrom))
			if invalid, ok := errors.AsType[*assertion.Error](err); ok {
				item.Fault = fmt.Errorf("%s: %s", invalid.Field, invalid.Detail)
			} else if err != nil {
				return err
			}
		}
		if item.Fault != nil {
			x.note("claim %d was left out: %v", i+1, item.Fault)
		}
	}
	return nil
}

// draftItem adds a claim for each value of an item, whose quotation is in the passages at some places.
func (x *extraction) draftItem(item prose.Item, quoted []int) error {
	passage := x.passages[quoted[0]]
	metadata := textMetadata(v1.SourceName(passage.SourceHash, passage.SourceMetadata, func() string { return "" }), passage.SourceHash, x.agent)
	metadata[assertion.MetaQuote] = item.Quote
	if item.Denies {
		metadata[assertion.MetaDenies] = true
	} else { // what one text says holds together; only an update withdraws some of it
		metadata[assertion.MetaList] = assertion.TextID(passage.SourceHash)
	}
	claim := assertion.Assertion{Subject: item.Subject, Predicate: item.Predicate, SourceHash: passage.SourceHash,
		Confidence: min(passage.Confidence, defaultConfidence(x.Reader)), SourceClass: passage.SourceClass, Timestamp: passage.Timestamp, Signatures: []assertion.Signature{}}
	for _, place := range quoted {
		claim.DerivedFrom = append(claim.DerivedFrom, x.passages[place].Hash)
	}
	var drafts []v1.ExtractedClaim
	for _, claim.Object = range item.Values {
		if err := complete(x.Reader, &claim, metadata); err != nil {
			return err
		}
		drafts = append(drafts, v1.ExtractedClaim{Action: item.Action, Assertion: claim})
	}
	if item.Action == prose.Update {
		if err := x.update(item, drafts); err != nil {
			return err
		}
	}
	x.out.Claims = append(x.out.Claims, drafts...)
	return nil
}

// update makes the first of an item's drafts replace the agent's outdated claims. Those include the
// updated values that came earlier in the same reply.
func (x *extraction) update(item prose.Item, drafts []v1.ExtractedClaim) error {
	first := &drafts[0]
	q := assertion.Question{Subject: first.Assertion.Subject, Predicate: first.Assertion.Predicate}
	rules, claims, err := claimsOn(x.Reader, q)
	if err != nil {
		return err
	}
	var own []*assertion.Assertion
	for _, claim := range claims {
		if claim.Owner(x.agent) {
			own = append(own, &claim.Assertion)
		}
	}
	for i := range x.out.Claims {
		if earlier := &x.out.Claims[i].Assertion; earlier.Subject == q.Subject && earlier.Predicate == q.Predicate && earlier.Timestamp <= first.Assertion.Timestamp {
			own = append(own, earlier)
		}
	}
	named, updated := item.Replaces, false
	if item.Denies && named == nil { // "no longer X" leaves the other values alone
		named = item.Values
	}
	for _, old := range own {
		among := func(values []assertion.ObjectValue) bool {
			return slices.ContainsFunc(values, func(v assertion.ObjectValue) bool { return sameValue(rules, v, old.Object) })
		}
		if old.Qualifiers().Denies == item.Denies && among(item.Values) {
			updated = true // it agrees
		} else if h := old.ContentHash(); (named == nil || among(named)) && !slices.Contains(first.Replaces, h) {
			first.Replaces, updated = append(first.Replaces, h), true
		}
	}
	if !updated {
		x.note("the update of %q %q replaced nothing: this agent has no such claim, and those of others stay", strings.TrimPrefix(q.Subject, x.Scope), q.Predicate)
	}
	return nil
}
