package query

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
)

// Expiry thins the past of a question, and what is left of it must not pass for the whole. Reader.Input therefore
// refuses to read a question at a time before its horizon. A read of one question passes that refusal on. A read of
// many gets an empty input in its place, which is marked as unanswered and truncated, as old clients understand too.

// ExpiryView tells what expiry has removed; package index documents the methods.
type ExpiryView interface {
	Expiry() expiry.State
	CountWithExpired() uint64
	Thinned(subject, predicate string) (expiry.Past, error)
	LacksPast(questions []assertion.Question, asOf uint64) (horizon expiry.Past, lacks bool, err error)
	WalkLackedPasts(prefix string, asOf uint64, step func() error, visit func(assertion.Question) bool) error
}

// WhyExpired ends a sentence that names a question as unanswered.
const WhyExpired = "because its history at that time has expired"

// requirePast refuses a read of some pairs of names at a time before the horizon of one of them.
func (r Reader) requirePast(a Ask, questions []assertion.Question) error {
	asOf := Until(a.Filter.AsOf)
	past, lacks, err := r.View.LacksPast(questions, asOf)
	if err != nil || !lacks {
		return err
	}

	field, from := "known_at", past.KnownAt
	if asOf < past.AsOf {
		field, from = "as_of", past.AsOf
	}
	return &fault.Error{
		Code: v1.CodeHistoryExpired, Field: field, Horizon: horizonOf(past),
		Detail: fmt.Sprintf("the history of %.80q of %.80q before %s has expired", a.Filter.Predicate, a.Filter.Subject, moment(from)),
		Fix:    fmt.Sprintf("ask about %s or later; a cluster that is restored from an older backup may still have the earlier claims", moment(from)),
	}
}

func horizonOf(past expiry.Past) *v1.QuestionHorizon {
	return &v1.QuestionHorizon{AsOf: past.AsOf, KnownAt: past.KnownAt}
}

func moment(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }

// expiredRefusal returns the error of requirePast, or nil for any other.
func expiredRefusal(err error) *fault.Error {
	if refusal, ok := errors.AsType[*fault.Error](err); ok && refusal.Code == v1.CodeHistoryExpired {
		return refusal
	}
	return nil
}

// unanswered is the input of a question that could not be read. expired is the refusal, if that was the cause.
func (r Reader) unanswered(a Ask, expired *fault.Error) QuestionInput {
	q := QuestionInput{Input: lens.Weigh(a.Filter.Subject, a.Filter.Predicate, nil, r.At, lens.Grouping{}, lens.Rules{}), Lens: plainLens, Unanswered: true}
	q.Truncated = true
	if expired != nil {
		q.Expired, q.expiredReason = expired.Horizon, "This question is unanswered, because "+expired.Detail+"."
	}
	return q
}

// WhyNot ends a sentence that names a question as unanswered. Its horizon is nil unless its past has expired.
func WhyNot(expired *v1.QuestionHorizon) string {
	if expired != nil {
		return WhyExpired
	}
	return WhyUnanswered
}

// EachExpired visits the questions under the prefix of an Ask that cannot be asked at its time, until visit returns
// false. A read that finds its questions by their claims needs this, since just those claims may have expired. A
// question comes under the names of its thinned claims, which may be aliases without the prefix.
func (r Reader) EachExpired(a Ask, visit func(assertion.Question) bool) error {
	asOf := Until(a.Filter.AsOf)
	if !r.View.Expiry().HasThinned() || r.KnownAt == nil && asOf == Forever {
		return nil
	}

	prefixes, err := r.prefixesWithAliases(a)
	if err != nil {
		return err
	}

	more := true
	for i := 0; i < len(prefixes) && more && err == nil; i++ {
		err = r.View.WalkLackedPasts(prefixes[i], asOf, r.Step, func(q assertion.Question) bool {
			more = !r.Sees(q.Subject) || visit(q)
			return more
		})
	}
	return err
}

// prefixesWithAliases returns the prefix of an Ask, and one for each name outside it that is an alias of one inside.
func (r Reader) prefixesWithAliases(a Ask) ([]string, error) {
	prefix := a.Filter.Subject
	if strings.HasPrefix(r.Scope, prefix) {
		prefix = r.Scope
	}
	prefixes := []string{prefix}
	if !a.Aliases || prefix == r.Scope {
		return prefixes, nil
	}

	joined, err := r.View.AliasedOutside(prefix)
	if err != nil {
		return nil, err
	}
	for _, subject := range joined {
		names, _, err := r.SubjectNames(a.About(subject, ""))
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if !strings.HasPrefix(name, prefix) {
				prefixes = append(prefixes, name+"\x00")
			}
		}
	}
	return Union(nil, prefixes), nil
}

// markThinned names the questions on a page of claims whose lists lack expired ones.
func (r Reader) markThinned(page *v1.QueryResponse) error {
	if !r.View.Expiry().HasThinned() {
		return nil
	}

	questions := make([]assertion.Question, len(page.Assertions))
	for i := range page.Assertions {
		questions[i] = assertion.Question{Subject: page.Assertions[i].Subject, Predicate: page.Assertions[i].Predicate}
	}
	slices.SortFunc(questions, assertion.Question.Compare)

	for _, q := range slices.Compact(questions) {
		past, err := r.View.Thinned(q.Subject, q.Predicate)
		if err != nil {
			return err
		}
		if past != (expiry.Past{}) {
			page.Thinned = append(page.Thinned, v1.ThinnedQuestion{Subject: q.Subject, Predicate: q.Predicate, Horizon: *horizonOf(past)})
		}
	}
	return nil
}

// CompleteFrom is the position after which the feed has every event. It is "" if no claim has ever expired.
func CompleteFrom(view ExpiryView) string {
	state := view.Expiry()
	if state.Expired == 0 {
		return ""
	}
	return v1.FormatPosition(state.Last)
}
