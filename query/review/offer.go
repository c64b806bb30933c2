package review

import (
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
)

const (
	maxOffers   = 10
	maxExamples = 10
	// maxLensPredicates bounds the predicates that the offer of a lens describes.
	maxLensPredicates = 1000
	// maxPreviewed bounds the questions that the previews of one report look at. Each may take half of what is left.
	maxPreviewed = 40_000
	// MaxAsked bounds the predicates that a request may ask for, and maxAskedExamples the answers that their previews share.
	MaxAsked         = 100
	maxAskedExamples = 1000

	noOfferInScope = "No rule is offered to a key with a prefix, because a rule holds for all subjects."
)

// offer adds the offers of some rules to a report. A lens is offered for the predicates on which it has won a decision.
func offer(t *disputes.Tracker, b *scoreboard, worthy []v1.RuleScore, preview bool, out *v1.DecisionReport) error {
	disputes, err := t.Disputes(b.r)
	if err != nil {
		return err
	}
	room := maxPreviewed
	for _, s := range paging.First(worthy, maxOffers) {
		x, predicates := ruleOf(s), []string{s.Predicate}
		if x.lens != "" {
			predicates = slices.Sorted(slices.Values(b.wonOn[x]))
			if len(predicates) > maxLensPredicates {
				note(out, "The offer of %s covers only the first %d of %d predicates.", s.Rule(), maxLensPredicates, len(predicates))
			}
		}
		o := v1.RuleOffer{RuleScore: s, ID: x.id()}
		for _, name := range paging.First(predicates, maxLensPredicates) {
			_, described, err := b.r.PredicateNames(name)
			if err != nil {
				return err
			}
			o.Descriptions = append(o.Descriptions, *x.addTo(name, described, s.SourceName))
		}
		if err := o.Descriptions[0].Validate(); err != nil {
			note(out, "The rule %q cannot be offered: %v.", s.Rule(), err)
			continue
		}
		if preview {
			examined, err := addPreview(b.r, &o, disputes, room/2, maxExamples)
			room -= examined
			if err != nil {
				return err
			}
		}
		if err := publish(b.r, o, out); err != nil {
			return err
		}
	}
	return nil
}

// offerAsked adds the offers that a request names, each with its preview, however their source has done.
func offerAsked(t *disputes.Tracker, r query.Reader, req Request, out *v1.DecisionReport) error {
	if r.Scope != "" {
		note(out, noOfferInScope)
		return nil
	}

	disputes, err := t.Disputes(r)
	if err != nil {
		return err
	}

	room := maxPreviewed
	for i, predicate := range req.Predicates {
		names, described, err := r.PredicateNames(predicate)
		if err != nil {
			return err
		}

		x := rule{predicate: names[0], source: *req.Prefer}
		o := v1.RuleOffer{RuleScore: v1.RuleScore{Predicate: x.predicate, Source: req.Prefer}, ID: x.id()}
		o.Descriptions = []assertion.Schema{*x.addTo(x.predicate, described, "")}
		examined, err := addPreview(r, &o, disputes, room/(len(req.Predicates)-i), maxAskedExamples/len(req.Predicates))
		if err != nil {
			return err
		}

		room -= examined
		if err := publish(r, o, out); err != nil {
			return err
		}
	}
	return nil
}

// publish adds an offer to a report. A rule that a write leaves out stays, so the offer names only its own
// kind of rule, and accepting it undoes no other offer.
func publish(r query.Reader, o v1.RuleOffer, out *v1.DecisionReport) error {
	for i := range o.Descriptions {
		d := &o.Descriptions[i]
		if err := r.DropInheritedAliases(d); err != nil {
			return err
		}
		if o.Lens != "" {
			d.Prefer = nil
		} else {
			d.Lens = ""
		}
	}
	out.Offers = append(out.Offers, o)
	return nil
}

// addPreview answers up to most questions with and without an offer, and returns how many it took.
func addPreview(r query.Reader, o *v1.RuleOffer, disputes []assertion.Question, most, examples int) (examined int, err error) {
	described := map[string]*assertion.Schema{}
	for i := range o.Descriptions {
		described[o.Descriptions[i].Name] = &o.Descriptions[i]
	}
	questions, complete := slices.DeleteFunc(slices.Clone(disputes), func(q assertion.Question) bool { return described[q.Predicate] == nil }), true
	if o.Source != nil { // it also gives its spelling, or a range, where nobody contradicts it
		if questions, complete, err = withStated(r, questions, *o.Source, o.Descriptions[0].Names(), most); err != nil {
			return 0, err
		}
	}
	p := &v1.RulePreview{Truncated: !complete || len(questions) > most}
	var changed, others []v1.RuleExample
	var digest rowsDigest
	for _, q := range paging.First(questions, most) {
		before, after, err := beforeAndAfter(r, q, described[q.Predicate])
		if err != nil {
			return 0, err
		}
		e := exampleOf(q, before, after)
		switch {
		case changesValue(before, after):
			p.Changes, changed = p.Changes+1, paging.First(append(changed, e), examples)
		case before.Verdict == lens.Tied && after.Verdict != lens.Tied:
			p.Ties, others = p.Ties+1, paging.First(append(others, e), examples)
		case after.Verdict != lens.Tied && e.Before != e.After:
			p.Respelt, others = p.Respelt+1, paging.First(append(others, e), examples)
		default:
			continue
		}
		digest.add(e)
	}

	p.Digest = hex.EncodeToString(digest[:])
	p.Examples, o.Preview = paging.First(append(append([]v1.RuleExample{}, changed...), others...), examples), p
	return min(len(questions), most), nil
}

// rowsDigest stands for the rows of a preview. Their order does not matter, since it depends on which are in dispute.
type rowsDigest [16]byte

func (d *rowsDigest) add(e v1.RuleExample) {
	row := blake3.Sum256(fmt.Appendf(nil, "%q %q %q %q", e.Subject, e.Predicate, e.Before, e.After))
	subtle.XORBytes(d[:], d[:], row[:len(d)])
}

// withStated adds the questions on which a source has a claim, as long as there are no more than most.
func withStated(r query.Reader, questions []assertion.Question, source assertion.Hash, predicates []string, most int) (_ []assertion.Question, complete bool, err error) {
	var stated []assertion.Question
	complete = true
	for _, predicate := range predicates {
		all, err := r.Walk(assertion.Filter{Predicate: predicate, Source: &source}, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
			stated = append(stated, assertion.Question{Subject: c.Subject, Predicate: c.Predicate})
			return len(stated) <= most
		})
		complete = complete && all
		if err != nil {
			return nil, false, err
		}
	}
	listed := map[assertion.Question]bool{}
	for _, q := range questions {
		listed[q] = true
	}
	slices.SortFunc(stated, assertion.Question.Compare)
	for _, q := range stated {
		names, err := namesOf(r, q)
		if err != nil {
			return nil, false, err
		}
		if !listed[names[0]] {
			listed[names[0]], questions = true, append(questions, names[0])
		}
	}
	return questions, complete, nil
}
